// Virtual time.
import { systemClock } from '@quorate/base'
import t from 'tap'
import { Backlog } from '../../../src/features/archive/write/backlog.ts'
import { ChunkWriter } from '../../../src/features/archive/write/chunk-writer.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { archived, archiving } from '../../support/archiving.ts'

const after = (id: number): Any => ({
  folded: { state: { offset: id, hash: 0 }, last: { id, now: id * 1_000 } },
})

t.test('a restarted node does not count its old writes as lag before it has read the archive', async (t) => {
  const { open, skip } = archiving(t)
  {
    await using store = await open()
    await store.execute.describe({ user: 'ann', text: 'hello' })
    await archived(store)
  }
  skip(120_000)
  await using store = await open()
  t.ok(store.offset > 0)
  t.ok((await store.status()).archive.lagMs < 10_000)
})

t.test('writes that the archive had before a node applied them do not count as lag', async (t) => {
  const backlog = new Backlog(systemClock, Infinity, () => false)
  backlog.reset(after(1))
  for (const id of [2, 3, 4])
    backlog.add({ id, previous: id - 1 } as Any, { position: id, bytes: new Uint8Array() }, after(id))
  t.same(
    [0, 1, 3].map((offset) => backlog.oldestMsAfter(offset)),
    [2_000, 2_000, 4_000],
  )
})

t.test('a follower that lags behind the first base reports no offset before that base', async (t) => {
  const backlog = new Backlog(systemClock, Infinity, () => false)
  const stored: Any = { head: undefined, bases: [] }
  const objects = { head: async () => stored.head, bases: async () => stored.bases }
  const writer = new ChunkWriter({ backlog, objects } as Any, 'lineage')
  const offsetAt = async (id: number) => {
    stored.head = { last: { id, offset: id, position: id }, run: { id: 7, restorable: 0 } }
    await writer.refresh()
    writer.continuesHead()
    return writer.ownRestorable
  }
  const apply = (id: number) =>
    backlog.add({ id, previous: id - 1 } as Any, { position: id, bytes: new Uint8Array() }, after(id))
  backlog.reset(after(1))
  t.equal(await offsetAt(1), 0, 'there is no base')
  stored.bases = [{ name: 'base', offset: 2, run: 7 }]
  t.equal(await offsetAt(3), 0)
  for (const id of [2, 3]) apply(id)
  t.equal(await offsetAt(3), 3)
  t.equal(await offsetAt(4), 3, 'a head that it has not applied may be of another log')
})
