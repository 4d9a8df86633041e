// Virtual time.
// Own process: it measures memory.
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { sleep, systemClock } from '@quorate/base'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { nodeOf } from '../../../src/api/node-of.ts'
import { again, command, memory, openStore, table } from '../../../src/index.ts'
import { decodeReplies, encodeRequests } from '../../../src/protocol/messages/command-messages.ts'
import type { ReturnPath } from '../../../src/protocol/return-path.ts'
import { range } from '../../support/ledger.ts'

const rows = table(1, { id: z.int() }, { key: 'id' })
const tickets = memory({}, () => ({ count: 0 }))
const large = new Uint8Array(1_000_000)

/** A leader, and the messages of callers that acknowledge nothing unless they are told to. */
async function setUp(
  t: Test,
  { maxPendingCommands = 1_000, inputBytes = 0, name = 'get', hasGate = true, roomBytes = Infinity } = {},
) {
  const path = { gate: { isOpen: true, roomBytes, count() {} } } as unknown as ReturnPath
  const executed: number[] = []
  const writing = new Set<number>()
  const get = command({ rows }, { id: z.int(), text: z.string() }, (tx, { id }) => {
    executed.push(id)
    if (writing.has(id)) tx.rows.set({ id })
    return large
  })
  const take = command({ tickets }, { id: z.int(), text: z.string() }, (tx) => {
    executed.push(tx.tickets.count++)
    return large
  })
  const fill = command({ rows }, { id: z.int(), text: z.string() }, (tx) => {
    tx.rows.set({ id: tx.rows.size })
    return tx.rows.size < 10 ? again : undefined
  })
  const text = 'x'.repeat(inputBytes)
  const gauges: Record<string, number> = {}
  const metrics = {
    set: (gauge: string, value: number) => void (gauges[gauge] = value),
    add() {},
    record() {},
  }
  const store = await openStore(
    { rows, tickets, get, take, fill },
    { path: t.testdir(), maxPendingCommands, metrics },
  )
  t.teardown(() => store.close())
  await store.execute.get({ id: -1, text })
  executed.length = 0
  const node = nodeOf(store, 'test')
  const ask = async (session: number, ids: readonly number[], acknowledged = 0, given = {}) => {
    const requests = ids.map((id) => ({
      term: node.leadership!.term,
      session: { id: session, bornAt: 0 },
      sequence: id,
      acknowledged,
      command: name,
      input: node.parts.engine.encodeInput(name, { id, text }),
      ...given,
    }))
    const replies = decodeReplies(
      await node.answer(encodeRequests(requests), undefined, hasGate ? path : undefined),
    )
    return replies.map((reply) => (reply.kind === 'failed' ? reply.code : reply.kind))
  }
  const collect = async (session: number, ids: readonly number[], acknowledges = false): Promise<void> => {
    for (let left = ids; left.length > 0;) {
      const kinds = await ask(session, left, acknowledges ? left[0] : 0)
      left = left.filter((_, index) => kinds[index] === 'pending')
    }
  }
  return { store, node, executed, writing, gauges, ask, collect }
}

t.test('callers that collect nothing take limited room, and lock out no other', async (t) => {
  const { executed, ask } = await setUp(t, { maxPendingCommands: 200 })
  for (const session of [1, 2, 3]) await ask(session, range(0, 200))
  await sleep(systemClock, 1_000)
  t.ok(executed.length < 450, `${executed.length} of 600 were executed`)
  await ask(1, range(200, 400))
  t.same(await ask(4, [0]), ['answered'])
})

t.test('a gauge shows the commands that wait for room', async (t) => {
  const { executed, gauges, ask, collect } = await setUp(t)
  t.equal(gauges['store_deferred_commands'], 0)
  await ask(1, range(0, 150))
  await sleep(systemClock, 1_000)
  t.ok(executed.length < 150)
  t.equal(gauges['store_deferred_commands'], 150 - executed.length)
  await collect(1, range(0, 150))
  t.equal(gauges['store_deferred_commands'], 0)
})

t.test('the gauges count a repeated command once, and clear when its caller has gone', async (t) => {
  const { gauges, ask } = await setUp(t)
  await ask(1, range(0, 150))
  await sleep(systemClock, 1_000)
  await ask(1, range(140, 150))
  t.equal(gauges['store_pending_commands'], gauges['store_deferred_commands'])
  await sleep(systemClock, 76_000)
  t.same([gauges['store_pending_commands'], gauges['store_deferred_commands']], [0, 0])
})

t.test('a deferred command returns to its caller, but not in a hot loop', async (t) => {
  const { ask } = await setUp(t)
  await ask(1, range(0, 150))
  await sleep(systemClock, 1_000)
  const startMs = systemClock.now()
  t.same(await ask(1, [150, 150]), ['pending', 'pending'])
  t.ok(systemClock.now() - startMs < 10, 'the results have long stood still')
  for (const _ of range(0, 20)) t.same(await ask(1, [150]), ['pending'])
  t.ok(systemClock.now() - startMs >= 1_000)
})

for (const how of ['acknowledges them', 'is silent for a minute'])
  t.test(`the deferred commands of a caller that ${how} are not executed`, async (t) => {
    const { executed, ask } = await setUp(t)
    await ask(1, range(0, 200))
    await sleep(systemClock, how === 'acknowledges them' ? 1_000 : 76_000)
    executed.length = 0
    t.same(await ask(1, [200], how === 'acknowledges them' ? 200 : 0), ['answered'])
    t.same(new Set(executed), new Set([200]))
  })

t.test('a committed command keeps its result, and one whose result was released never writes', async (t) => {
  const { store, executed, writing, ask, collect } = await setUp(t)
  writing.add(0)
  await collect(1, range(0, 80))
  t.same(executed.splice(0), range(0, 80))
  writing.add(2)
  const again = [await ask(1, [0]), await ask(1, [1]), await ask(1, [2]), await ask(1, [79])]
  t.same(again.flat(), ['answered', 'answered', 'STORE_OVERLOADED', 'answered'])
  t.same(executed, [1, 2])
  t.same([...store.image.rows], [{ id: 0 }])
})

t.test('the acknowledgements during a burst of writes reach the log', async (t) => {
  const { writing, ask, collect } = await setUp(t)
  for (const id of range(0, 60)) writing.add(id)
  await collect(1, range(0, 60), true)
  t.same([await ask(1, [0]), await ask(1, [59])], [['not-leader'], ['answered']])
})

t.test('a command that has used a memory keeps its result', async (t) => {
  const { executed, ask, collect } = await setUp(t, { name: 'take' })
  await collect(1, range(0, 80))
  t.same([await ask(1, [0]), executed.length], [['answered'], 80])
})

t.test('callers that have died in a burst leave the others their share', async (t) => {
  const { ask } = await setUp(t)
  for (const session of [1, 2, 3]) await ask(session, range(0, 200))
  await sleep(systemClock, 1_000)
  t.same(new Set(await ask(4, range(0, 15))), new Set(['answered']))
})

t.test('writes that return no more than their input are not deferred', async (t) => {
  const { executed, writing, ask } = await setUp(t, { inputBytes: large.length })
  for (const id of range(0, 40)) writing.add(id)
  await ask(1, range(0, 40))
  t.equal(executed.length, 40)
})

for (const [kind, megabytes] of [
  ['commands that write nothing', 60],
  ['writes', 15],
] as const)
  t.test(`a command does not wait behind ${megabytes} MB of results of ${kind}`, async (t) => {
    const { executed, writing, ask } = await setUp(t)
    if (kind === 'writes') for (const id of range(0, megabytes)) writing.add(id)
    await ask(1, range(0, megabytes + 1))
    t.same(executed, range(0, megabytes + 1))
  })

t.test('the result of a write that the log has refused holds no room', async (t) => {
  const { store, node, writing, ask, collect } = await setUp(t)
  const ids = range(0, 70)
  for (const id of ids) writing.add(id)
  const kinds = await ask(1, ids)
  // The deferred writes run next, when no request waits for their replies.
  const refusals = t.capture(node.parts.ordering, 'append', () => false)
  await sleep(systemClock, 1_000)
  t.ok(refusals.calls.length > 0)
  refusals.restore()
  const left = ids.filter((id) => kinds[id] === 'pending')
  await Promise.race([collect(1, left), sleep(systemClock, 10_000)])
  t.equal(store.image.rows.size, ids.length)
})

t.test('a built-in command does not wait behind the results of its session', async (t) => {
  const { ask } = await setUp(t)
  await ask(1, range(0, 200))
  await sleep(systemClock, 100)
  t.same(await ask(1, [200], 0, { command: '.ofALaterRelease' }), ['STORE_UPGRADE_PENDING'])
})

t.test('without a gate, no command is deferred, which would only cost round trips', async (t) => {
  const { executed, ask } = await setUp(t, { hasGate: false })
  await ask(1, range(0, 100))
  t.equal(executed.length, 100)
})

t.test('a response has only the results for which its connection has room', async (t) => {
  const { ask } = await setUp(t, { roomBytes: 2_500_000 })
  t.same(await ask(1, range(0, 3)), ['answered', 'answered', 'pending'])
})

t.test('a later step of a command does not wait behind the results that have followed it', async (t) => {
  const { store, ask } = await setUp(t)
  await Promise.all([ask(1, [0], 0, { command: 'fill' }), ask(1, range(1, 200))])
  t.equal(store.image.rows.size, 10)
})

t.test('the deferred commands of all sessions have a limit', async (t) => {
  const { gauges, ask } = await setUp(t, { maxPendingCommands: 200 })
  for (const session of range(1, 10)) await ask(session, range(0, 200))
  await sleep(systemClock, 100)
  t.ok(gauges['store_deferred_commands']! < 820, `${gauges['store_deferred_commands']} are deferred`)
})

for (const [what, inputBytes, pauseMs] of [
  ['a deferred command keeps its request while its results move', 0, 30],
  ['so does one with a large input, on a link that takes longer for each response', 1_000_000, 200],
] as const)
  t.test(what, async (t) => {
    const { node, ask } = await setUp(t)
    let left = range(0, 250)
    const collectSome = async (): Promise<void> => {
      const kinds = await ask(1, left)
      left = left.filter((_, index) => kinds[index] === 'pending')
    }
    await collectSome()
    const input = node.parts.engine.encodeInput('get', { id: 250, text: 'x'.repeat(inputBytes) })
    const deferred = ask(1, [250], 0, { input })
    while (left.length > 0) await sleep(systemClock, pauseMs).then(collectSome)
    t.same(await deferred, ['answered'])
  })

t.test('a leader retains no acknowledged result for the sake of the commands behind it', async (t) => {
  setFlagsFromString('--expose-gc')
  const megabytes = (): number => {
    for (const _ of range(0, 2)) runInNewContext('gc')()
    return process.memoryUsage().arrayBuffers / 1e6
  }
  const { ask } = await setUp(t)
  const before = megabytes()
  for (let first = 0; first < 200;) first += (await ask(1, range(first, 700), first)).indexOf('pending')
  await sleep(systemClock, 100)
  const retained = megabytes() - before
  t.ok(retained < 290, `${retained} MB`)
})
