import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import { manualClock, seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { migration, table } from '../../../src/index.ts'
import { ChangeServer } from '../../../src/features/changes/node/change-server.ts'
import type { ChangeLimits } from '../../../src/features/changes/node/change-sessions.ts'
import { finalBatch } from '../../../src/protocol/batch-codec.ts'
import {
  type ChangesRequest,
  decodeChangePage,
  decodeChangesRequest,
  encodeChangePage,
  encodeChangesRequest,
} from '../../../src/features/changes/change-messages.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { engineOf } from '../../../src/state-machine/engine.ts'
import { RowMap } from '../../../src/state-machine/image/row-map.ts'

const fields = { worker: z.string(), unit: z.int(), note: z.string() }
const key = ['worker', 'unit'] as const
const plain = { units: table(1, fields, { key }) }
const set = (worker: string, unit = 0, note = ''): Any => ({ type: 'units', set: { worker, unit, note } })
const many = (worker: string, count: number, note = ''): Any[] =>
  Array.from({ length: count }, (_, unit) => set(worker, unit, note))

/** A server on a state that the test advances, with a manual clock. */
function setUp(changeLimits: Partial<ChangeLimits> = {}, definition: Any = plain) {
  const engine = engineOf<Any>(definition)
  const clock = manualClock()
  const replica: Any = { folded: { state: engine.empty, last: { id: 1 } } }
  const server = new ChangeServer({
    engine,
    replica,
    clock,
    changeLimits,
    published: { stateAt: () => undefined },
    barrier: async () => undefined,
    ended: () => undefined,
    random: seededRandom(1),
    logger: silentLogger,
  })
  const send = async (request: ChangesRequest, principal = 'ann'): Promise<Any> => {
    const input = encodeChangesRequest(request)
    const reply: Any = await server.serve({ input, principal, pageBytes: Infinity, refusal: () => undefined })
    if (reply.kind === 'failed') return reply
    const page = decodeChangePage(reply.answer)
    return { ...page, rows: engine.recordsOf(page.records) }
  }
  const publish = (state: Any): number => {
    replica.folded.state = state
    server.changed(state)
    return state.offset
  }
  const commit = (records: Any[]): number =>
    publish(engine.fold(replica.folded.state, engineOf(plain).encodeRecords(records), { now: 0 }))
  const open = async (prefix: string[], after?: number) => {
    const first = await send({ session: 0, waitMs: 0, after, selections: [['1', prefix]] })
    let polls = 0
    const poll = (): Promise<Any> => send({ session: first.session, waitMs: 12_000, poll: ++polls })
    return { first, poll }
  }
  return { engine, clock, replica, server, send, publish, commit, open }
}

t.test(
  'a commit wakes only the clients that it concerns, and an idle poll advances its client',
  async (t) => {
    const { clock, commit, open } = setUp({ maxTableBytes: 2_000 })
    const answered: Any[] = []
    for (let index = 0; index < 1_000; index++)
      void (await open([`w${index}`])).poll().then((page) => answered.push(page))
    commit(many('other', 500))
    const offset = commit([set('w1'), set('w2')])
    await clock.advance(11_999)
    t.same(
      answered.map(({ rows }) => rows),
      [[set('w1')], [set('w2')]],
    )
    await clock.advance(1)
    while (answered.length < 1_000) await afterOthers()
    t.match(answered.at(-1), { offset, isReset: false, rows: { length: 0 } })
  },
)

t.test('a commit is compared only while a table is followed, and for a minute after that', async (t) => {
  const { clock, commit, open } = setUp()
  const compared = t.capture(RowMap.prototype, 'since', (RowMap.prototype as Any).since)
  const comparisons = async (note: string, waitMs: number): Promise<number> => {
    await clock.advance(waitMs)
    commit([set('a', 0, note)])
    await afterOthers()
    return compared().length
  }
  t.equal(await comparisons('before', 0), 0)
  const { poll } = await open([])
  await open([])
  t.equal(await comparisons('during', 0), 1)
  t.equal(await comparisons('lingering', 60_000), 1)
  t.match(await poll(), { session: 0 }, 'the session has expired')
  t.equal(await comparisons('after', 60_000), 0)
})

t.test('a client resumes at any recent transaction, and gets a reset beyond the limit', async (t) => {
  const { commit, open } = setUp({ maxTableBytes: 2_000 })
  commit([set('a', 0, 'one')])
  await open(['none'])
  const after = commit([set('a', 0, 'two')])
  commit([set('a', 0, 'one'), set('b')])
  t.match((await open(['a'], after)).first, { isReset: false, rows: { length: 1, 0: set('a', 0, 'one') } })
  commit(many('b', 20, 'more'))
  t.match((await open(['a'], after)).first, { isReset: true })
})

t.test(
  'more commits at once than a node queues reach a session, and reset a client in between',
  async (t) => {
    const { commit, open } = setUp()
    const { poll } = await open([])
    const offsets = Array.from({ length: 4_200 }, (_, index) => commit([set('a', 0, `${index}`)]))
    t.match(await poll(), { offset: 4_200, isReset: false, rows: [set('a', 0, '4199')] })
    t.match((await open([], offsets[10])).first, { isReset: true })
  },
)

t.test('a poll does not wait until a backlog of large commits is compared', async (t) => {
  const { commit, open } = setUp()
  const { poll } = await open(['a'])
  const waiting = poll()
  const offset = commit([set('a')])
  for (const note of ['x', 'y', 'z']) commit(many('other', 5_000, note))
  const page = await waiting
  t.same(page.rows, [set('a')])
  t.ok(page.offset <= offset + 5_000, `at offset ${page.offset}`)
})

t.test('all pages of a change come from one state', async (t) => {
  const { commit, open } = setUp()
  const offset = commit(many('a', 3_000, 'old'))
  const { first, poll } = await open([])
  commit(many('a', 3_000, 'new'))
  const last = await poll()
  t.match(
    [first, last],
    [
      { offset, hasMore: true },
      { offset, hasMore: false, isReset: true },
    ],
  )
  t.same([...first.rows, ...last.rows], many('a', 3_000, 'old'))
  t.match(await poll(), { offset: 6_000, isReset: false, hasMore: true })
})

t.test('pins are limited in number and in time, and a stalled one gives way', async (t) => {
  const { clock, commit, open } = setUp({ maxPins: 1, maxPinMs: 10_000 })
  commit([...many('a', 5_000), set('b')])
  const stalled = await open(['a'])
  t.match((await open(['a'])).first, { code: 'STORE_OVERLOADED' })
  t.match((await open(['b'])).first, { rows: [set('b')] }, 'one page needs no pin')
  await clock.advance(5_000)
  const slow = await open(['a'])
  t.match(await stalled.poll(), { session: 0 })
  await clock.advance(9_000)
  t.match(await slow.poll(), { hasMore: true })
  await clock.advance(9_000)
  t.match(await slow.poll(), { session: 0 })
})

t.test('a pinned state is not served after an erasure that may have changed its rows', async (t) => {
  const { replica, commit, open } = setUp()
  commit([...many('a', 3_000), ...many('b', 3_000)])
  const erased = await open(['a'])
  const other = await open(['b'])
  replica.history = { erasure: { offset: commit([{ type: 'units', delete: ['a', 2_999] }]) } }
  await afterOthers()
  t.match(await erased.poll(), { session: 0, rows: { length: 0 } })
  t.match(await other.poll(), { session: other.first.session })
})

t.test(
  'a client that does not read gets a reset, and the least recently polled session ends first',
  async (t) => {
    const { commit, open } = setUp({ maxPendingBytes: 2_000, maxSessionsBytes: 12_000 })
    const oldest = await open(['a'])
    const slow = await open(['b'])
    commit(many('b', 20))
    t.match(await slow.poll(), { isReset: true, rows: { length: 20 } })
    for (let count = 0; count < 3; count++) await open(['c'])
    commit([set('a'), set('b', 0, 'new')])
    t.match(await oldest.poll(), { session: 0 })
    t.match(await slow.poll(), { isReset: false, rows: { length: 1 } })
    const burst = await Promise.all([open(['c']), open(['c'])])
    t.match(burst[1].first, { code: 'STORE_OVERLOADED' }, 'waiting requests count too')
  },
)

t.test('a session belongs to its principal, and ends at a poll out of order', async (t) => {
  const { send, commit, open } = setUp()
  const { first, poll } = await open([])
  const { session } = first
  commit([set('a')])
  t.match(await send({ session, waitMs: 0, poll: 1 }, 'bob'), { session: 0, rows: { length: 0 } })
  t.match(await poll(), { session, rows: { length: 1 } })
  const waiting = poll()
  await send({ session, waitMs: 0, poll: 0 })
  t.match(await waiting, { session: 0 })
})

t.test('a store that has moved says so after its last change', async (t) => {
  const { replica, commit, open } = setUp()
  const { poll } = await open([])
  commit([set('a')])
  replica.folded.last.id = finalBatch
  t.match(await poll(), { rows: [set('a')] })
  t.match(await poll(), { code: 'STORE_MOVED' })
})

t.test(
  'custom rows are asked only for the prefix, and a failure to compare them ends the session',
  async (t) => {
    const asked: unknown[] = []
    const rows: Any = {
      where: (wanted: unknown) => (asked.push(wanted), [set('a').set, set('b').set]),
      set: () => ({ ...rows }),
      since: () => [undefined],
    }
    const { commit, open } = setUp({}, { units: table(1, fields, { key, rows }) })
    const { first, poll } = await open(['a'])
    t.same([asked, first.rows], [[{ worker: 'a' }], [set('a')]])
    commit([set('a')])
    t.match(await poll(), { session: 0 })
  },
)

t.test('during a migration, rows are sent as they are stored', async (t) => {
  const upper = migration(fields, (row) => (row.unit === 1 ? null : { ...row, note: row.note.toUpperCase() }))
  const { engine, replica, publish, commit, open } = setUp(
    {},
    { units: table(1, fields, { key, migrations: [upper] }) },
  )
  const stored = ({ records }: Any): unknown => engineOf(plain).recordsOf(records)
  commit([...many('a', 3, 'x'), set('b')])
  const { first, poll } = await open(['a'])
  t.same(stored(first), many('a', 3, 'x'))
  commit([set('a', 0, 'y'), { type: 'units', delete: ['a', 2] }])
  t.same(stored(await poll()), [set('a', 0, 'y'), { type: 'units', delete: ['a', 2] }])
  publish(engine.migrated(replica.folded.state))
  t.same((await poll()).rows, [set('a', 0, 'Y'), { type: 'units', delete: ['a', 1] }])
})

t.test('the messages of version 1 keep their bytes, and malformed ones are refused', async (t) => {
  const fixture = (name: string) =>
    new Uint8Array(readFileSync(join(import.meta.dirname, '../../fixtures/changes-1', name)))
  const requests = {
    open: { session: 0, waitMs: 2_000, after: 300, selections: [['2.1', ['a', 7]]] },
    poll: { session: 9, waitMs: 12_000, poll: 2 },
  } as const
  for (const [name, request] of Object.entries(requests)) {
    t.same([...encodeChangesRequest(request)], [...fixture(name)])
    t.same(decodeChangesRequest(fixture(name)), request)
    t.throws(() => decodeChangesRequest(fixture(name).subarray(0, -1)), { code: 'STORE_QUERY_INVALID' })
  }
  const records = new Uint8Array(engineOf(plain).encodeRecords([set('a', 7, 'x')]))
  const page = { session: 9, origin: 5, offset: 300, isReset: true, hasMore: true, records }
  t.same([...encodeChangePage(page)], [...fixture('page')])
  t.same(decodeChangePage(fixture('page')), page)
  t.throws(() => decodeChangePage(Uint8Array.of(1, 9, 0, 0, 4)), { code: 'STORE_ANSWER_INVALID' })
  t.throws(() => decodeChangesRequest(Uint8Array.of(3)), { code: 'STORE_UPGRADE_PENDING' })
  t.match((await setUp().open(['a', 'b', 'c'])).first, { code: 'STORE_QUERY_INVALID' })
})

t.test('a where waits for a migration, and gets no delta across it', async (t) => {
  const upper = migration(fields, (row) => ({ ...row, note: row.note.toUpperCase() }))
  const units = table(1, fields, { key, index: ['note'], migrations: [upper] })
  const { engine, replica, send, publish, commit, open } = setUp({}, { units })
  const where = (note: string, after: number): Promise<Any> =>
    send({ session: 0, waitMs: 0, after, selections: [['1', [], ['note', note], 1]] })
  // This client makes the node keep the table's keys.
  await open([])
  const after = commit([set('a', 0, 'x')])
  t.match(await where('x', after), { code: 'STORE_INDEX_PENDING' })
  const migratedAt = publish(engine.migrated(replica.folded.state))
  t.match(await where('x', after), { isReset: true, rows: { length: 0 } })
  t.match(await where('X', migratedAt), { isReset: false, rows: { length: 0 } })
})

t.test('a where needs as many migrations in the client as in the node, which version 2 counts', async (t) => {
  const units = table(1, fields, { key, index: ['note'], migrations: [migration(fields, (row) => row)] })
  const { send } = setUp({}, { units })
  const open = (...migrations: number[]): Any => ({
    session: 0,
    waitMs: 0,
    after: undefined,
    selections: [['1', [], ['note', 'x'], ...migrations]],
  })
  t.match(await send(open()), { code: 'STORE_QUERY_INVALID' })
  t.match(await send(open(2)), { code: 'STORE_INDEX_PENDING', message: /client has 2/ })
  const fixture = readFileSync(join(import.meta.dirname, '../../fixtures/changes-2/open'))
  t.same([...encodeChangesRequest(open(1))], [...fixture])
  t.same(decodeChangesRequest(fixture), open(1))
  t.equal(encodeChangesRequest(open())[0], 1)
})

t.test('a change that ends with a large row needs no further page, and so no pin', async (t) => {
  const { commit, open } = setUp({ maxPins: 1 })
  const note = 'x'.repeat(300_000)
  commit([set('a', 0, note), ...many('b', 2, note)])
  const pinned = await open(['b'])
  t.match(pinned.first, { hasMore: true, rows: { length: 1 } })
  t.equal((await open(['a'])).first.hasMore, false)
  t.match(await pinned.poll(), { hasMore: false, rows: [set('b', 1, note)] })
})
