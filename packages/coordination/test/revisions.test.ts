import { given } from '@quorate/store'
import t from 'tap'
import { coordination } from '../src/records/index.ts'
import { openService } from './support/service.ts'

const change = { path: 'a', value: 1, isDeletion: false }

t.test('a setting in the very first record is not mistaken for an absent one', async (t) => {
  const { answer, records } = given(coordination, []).when.configure({ changes: [change] })
  t.ok((answer as number) > 0)
  const { when } = given(coordination, records)
  t.match(when.configure({ changes: [{ ...change, ifRevision: 0 }] }), { answer: { code: 'changed' } })
  t.match(when.configure({ changes: [{ ...change, isDeletion: true }] }).records[0], { delete: 'a' })
})

t.test('a watch from the revision of a no-op deletion misses nothing', async (t) => {
  await using service = await openService()
  const { config } = await service.join()
  const revision = await config.delete('nothing')
  const next = await config.set('a', 1)
  t.ok(next > revision)
  const watch = config.watch('', { after: revision })[Symbol.asyncIterator]()
  t.match(await watch.next(), { value: { isReset: false, revision: next, settings: [{ path: 'a' }] } })
})
