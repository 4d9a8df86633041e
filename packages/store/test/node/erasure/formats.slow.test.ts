// Virtual time.
import { cpSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { systemClock } from '@quorate/base'
import t from 'tap'
import { openStore, restoreStore } from '../../../src/index.ts'
import { decodeErasure, encodeErasure } from '../../../src/protocol/history/erasure.ts'
import { decodeRequests, encodeRequests } from '../../../src/protocol/messages/command-messages.ts'
import { noteRows } from '../../support/erasure-fixture.ts'
import { linesOf, people } from '../../support/people.ts'

// The events of ann were erased and purged before a snapshot, and those of cy after it.
const first = join(import.meta.dirname, '../../fixtures/erasure-1')
// Three calls had keys, and the payments were masked and purged. Then what cy wrote was removed, also from a projection's files.
const second = join(import.meta.dirname, '../../fixtures/erasure-2')

// An idempotency key expires after seven days, so the fixtures are opened in the week in which they were written.
const clock = { ...systemClock, wallTime: () => Date.UTC(2026, 11, 29) }

const openers = {
  'a directory': (fixture: string, path: string) => {
    cpSync(`${fixture}/store`, path, { recursive: true })
    return openStore(people, { path, clock })
  },
  'a backup': (fixture: string, path: string) =>
    restoreStore(people, `${fixture}/sample.backup`, { path, clock }),
}

for (const [name, open] of Object.entries(openers))
  t.test(`${name} of version 1 keeps its erasures and its keys`, async (t) => {
    await using store = await open(first, t.testdir())
    t.same(await linesOf(store.events({ erasures: true })), [
      '2 bob b',
      '3 nobody 5',
      '4',
      '5 1 3',
      '7 nobody 6',
      '8',
      '9 6 7',
    ])
    await t.rejects(store.execute.note({ user: 'bob', text: 'b' }, { idempotencyKey: 'k' }), {
      code: 'STORE_RESULT_PURGED',
    })
  })

for (const [name, open] of Object.entries(openers))
  t.test(`${name} of version 2 keeps its outcomes and its removed masks`, async (t) => {
    await using store = await open(second, t.testdir())
    t.same(await linesOf(store.events({ erasures: true })), ['1 bob b', '2 nobody 5', '4  2,3', '6 3,5 '])
    const [key, { offset }] = [{ idempotencyKey: 'k' }, store]
    await t.rejects(store.execute.note({ user: 'bob', text: 'b' }, key), { code: 'STORE_RESULT_PURGED' })
    await store.execute.pay({ user: 'ann', cents: 5 }, key)
    await t.rejects(store.execute.decline({ user: 'ann', text: 'a' }, key), { code: 'declined' })
    t.equal(store.offset, offset)
  })

t.test(
  'a projection of version 2 resumes, and a purge finds the rows that its handler has deleted',
  async (t) => {
    const [path, handled] = [t.testdir(), [] as number[]]
    await using store = await openers['a directory'](second, path)
    const view = await store.project(noteRows(handled))
    t.same([[...(await view.reached(6)).rows], handled], [[{ offset: 1 }], []])
    await view.close().then(() => store.purge())
    t.same(readdirSync(`${path}/table-files`), [])
  },
)

t.test('an erasure with remove is the command .remove on the wire', async (t) => {
  const sample = Buffer.from(
    '010102030001072e72656d6f7665170665787069726501900a00090000010101610000000000',
    'hex',
  )
  const requests = decodeRequests(sample)
  t.match(requests, [{ command: 'expire', options: { erase: { removes: true, until: 9 } } }])
  t.equal(Buffer.from(encodeRequests(requests)).toString('hex'), sample.toString('hex'))
})

t.test('the sweep of version 1 follows the bytes that release 0.5 reads', async (t) => {
  const swept = { typeIds: ['3'], hash: 'ab', until: 9 }
  const erasure = { typeIds: ['3'], removed: [1], masked: [], masks: [], swept }
  const sample = Buffer.from('93cb41f000000000000000c41001010133010100000109010133026162', 'hex')
  t.same(Buffer.from(encodeErasure(erasure)).toString('hex'), sample.toString('hex'))
  t.strictSame(decodeErasure(sample), erasure)
})

t.test('the kept tags, part 2, follow the bytes that release 0.6 reads', async (t) => {
  const parts = [
    [undefined, '93cb41f000000000000000c40d01010133000203020002020302'],
    [{ typeIds: [], hash: '', until: 9 }, '93cb41f000000000000000c4110101013300020302000109000002020302'],
  ] as const
  for (const [swept, hex] of parts) {
    const erasure = { typeIds: ['3'], removed: [], masked: [3, 5], masks: [], swept, keptTags: [3, 5] }
    t.equal(Buffer.from(encodeErasure(erasure)).toString('hex'), hex)
    t.strictSame(decodeErasure(Buffer.from(hex, 'hex')), erasure)
  }
})

t.test('the overtaken consumers, part 3, follow the bytes that release 0.6 reads', async (t) => {
  const parts = [
    [{ overtaken: [] }, '93cb41f000000000000000c40a01010133010300000300'],
    [
      { keptTags: [3], overtaken: [{ name: 'm', last: 3 }] },
      '93cb41f000000000000000c41001010133010300000201030301016d03',
    ],
  ] as const
  for (const [optional, hex] of parts) {
    const erasure = { typeIds: ['3'], removed: [3], masked: [], masks: [], swept: undefined, ...optional }
    t.equal(Buffer.from(encodeErasure(erasure)).toString('hex'), hex)
    t.strictSame(decodeErasure(Buffer.from(hex, 'hex')), erasure)
  }
})
