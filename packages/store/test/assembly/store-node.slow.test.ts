// Virtual time.
import { manualClock } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { again, command, openStore, table } from '../../src/index.ts'
import { localOrdering } from '../../src/backends/local/local-ordering.ts'
import { MemoryQuorum } from '../support/memory-quorum.ts'
import { openTally } from '../support/open-tally.ts'
import { sharedOrdering } from '../../src/backends/shared/shared-ordering.ts'
import { SharedTable } from '../support/shared-table.ts'

t.test('a command is answered when its caller can see what it wrote', async (t) => {
  await using store = await openTally(localOrdering({ log: await openMemoryLog() }))
  t.equal(await store.execute.add({ name: 'a', by: 2 }), 2)
  t.same(store.image, { a: 2 })
  t.equal(await store.execute.read({ name: 'a' }), 2)
})

t.test('commands that are called together see each other in order', async (t) => {
  await using store = await openTally(localOrdering({ log: await openMemoryLog() }))
  const answers = await Promise.all(Array.from({ length: 100 }, () => store.execute.add({ name: 'a' })))
  t.same(
    answers,
    Array.from({ length: 100 }, (_, index) => index + 1),
  )
})

t.test('what a command throws comes under its code, and nothing is written', async (t) => {
  await using store = await openTally(localOrdering({ log: await openMemoryLog() }))
  await t.rejects(store.execute.fail({ name: 'eve' }), {
    code: 'STORE_RECORD_INVALID',
    message: /eve is not welcome/,
  })
  t.equal(store.offset, 0)
})

t.test('a multi-step command lets other commands run between its steps', async (t) => {
  await using store = await openTally(localOrdering({ log: await openMemoryLog() }))
  const counting = store.execute.count({ name: 'a', to: 20 })
  await store.execute.add({ name: 'b' })
  t.ok((store.image['a'] ?? 0) < 20, 'the other one came in between')
  t.equal(await counting, 20)
})

t.test('a change that is larger than a batch is seen whole or not at all', async (t) => {
  const log = await openMemoryLog()
  const name = 'n'.repeat(1_000)
  const store = await openTally(localOrdering({ log }), { maxBatchBytes: 64 })
  await store.execute.add({ name })
  await store.close()
  t.ok(log.endOffset > 10, 'it took many batches')
  await using again = await openTally(localOrdering({ log }))
  t.same(again.image, { [name]: 1 })
})

t.test('a command is executed although the backend refuses batches at first', async (t) => {
  const ordering = localOrdering({ log: await openMemoryLog() })
  const append = ordering.append.bind(ordering)
  let refusals = 3
  ordering.append = (bytes) => refusals-- <= 0 && append(bytes)
  // So small that a command is sent while it is decided.
  await using store = await openTally(ordering, { maxBatchBytes: 1 })
  t.equal(await store.execute.add({ name: 'a' }), 1)
  t.same(store.image, { a: 1 })
})

t.test('answers that the log could not take are refused, and those that it can are shared out', async (t) => {
  const notes = table(1, { id: z.int() }, { key: 'id' })
  const note = command({ notes }, { id: z.int(), bytes: z.int() }, (tx, { id, bytes }) => {
    tx.notes.set({ id })
    return 'x'.repeat(bytes)
  })
  const log = localOrdering({ log: await openMemoryLog() })
  const append = log.append.bind(log)
  let largest = 0
  log.append = (batch) => {
    largest = Math.max(largest, batch.length)
    return append(batch)
  }
  await using store = await openStore({ notes, note }, { log })
  await t.rejects(store.execute.note({ id: 1, bytes: 2 * 2 ** 20 }), { code: 'STORE_ANSWER_INVALID' })
  t.equal(store.image.notes.size, 0)
  const answers = await Promise.all(
    Array.from({ length: 20 }, (_, id) => store.execute.note({ id, bytes: 500_000 })),
  )
  t.ok(answers.every(({ length }) => length === 500_000))
  t.ok(largest < 2 * 2 ** 20, 'no batch is much larger than it may be')
})

t.test('a multi-step call has the same unique id in all its steps', async (t) => {
  const slices = table(1, { id: z.int(), callId: z.string() }, { key: 'id' })
  const callTwice = command({ slices }, {}, (tx, _, { callId }) => {
    tx.slices.set({ id: tx.slices.size, callId })
    return tx.slices.size % 2 === 1 ? again : callId
  })
  await using store = await openStore(
    { slices, callTwice },
    { log: localOrdering({ log: await openMemoryLog() }) },
  )
  const calls = [await store.execute.callTwice(), await store.execute.callTwice()]
  t.not(calls[0], calls[1])
  t.same(
    Array.from(store.image.slices, ({ callId }) => callId),
    calls.flatMap((callId) => [callId, callId]),
  )
})

t.test('any node of a quorum accepts commands, and each is executed once', async (t) => {
  const quorum = new MemoryQuorum()
  const nodes = [
    await openTally(await quorum.open(1)),
    await openTally(await quorum.open(2)),
    await openTally(await quorum.open(3)),
  ]
  const calls = nodes.flatMap((node) => Array.from({ length: 50 }, () => node.execute.add({ name: 'a' })))
  const answers = await Promise.all(calls)
  t.same(
    answers.toSorted((a, b) => a - b),
    Array.from({ length: 150 }, (_, index) => index + 1),
  )
  for (const node of nodes) {
    await node.barrier()
    t.same(node.image, { a: 150 })
  }
  for (const node of nodes) await node.close()
})

t.test('commands get through while leaders come and go, once each', async (t) => {
  const quorum = new MemoryQuorum()
  const orderings = [await quorum.open(1), await quorum.open(2), await quorum.open(3)]
  const nodes = await Promise.all(orderings.map((ordering) => openTally(ordering)))
  let done = 0
  const calling = Promise.all(
    nodes.map(async (node, index) => {
      for (let count = 0; count < 100; count++, done++) await node.execute.add({ name: `${index}` })
    }),
  )
  for (let changes = 0; changes < 10; changes++) {
    const before = done
    await until(() => done >= Math.min(before + 10, 300))
    for (const { raft } of orderings) raft.resign()
  }
  await calling
  for (const node of nodes) {
    await node.barrier()
    t.same(node.image, { 0: 100, 1: 100, 2: 100 })
  }
  for (const node of nodes) await node.close()
})

t.test('nodes that take turns as the leader of a shared log repeat and lose nothing', async (t) => {
  let seed = 7
  const random = (): number => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647
  const table = new SharedTable(random)
  const nodes = await Promise.all([1, 2, 3].map(() => openTally(sharedOrdering(table.log()))))
  await Promise.all(
    nodes.map(async (node, index) => {
      for (let count = 0; count < 50; count++) await node.execute.add({ name: `${index}` })
    }),
  )
  for (const node of nodes) {
    await node.barrier()
    t.same(node.image, { 0: 50, 1: 50, 2: 50 })
    await node.close()
  }
})

t.test('a command without a quorum ends in time, and says that nothing was done', async (t) => {
  const quorum = new MemoryQuorum()
  await using node = await openTally(await quorum.open(1), { commandTimeoutMs: 50 })
  await t.rejects(node.execute.add({ name: 'a' }), { code: 'STORE_NO_LEADER' })
  await t.rejects(node.barrier(), { code: 'STORE_NO_LEADER' })
})

t.test('a barrier ends in time although no node responds', async (t) => {
  const ordering = localOrdering({ log: await openMemoryLog() })
  ordering.confirm = ({ signal } = {}) =>
    new Promise((_, reject) => signal?.addEventListener('abort', () => reject(signal.reason as Error)))
  const clock = manualClock()
  await using store = await openTally(ordering, { clock, commandTimeoutMs: 50 })
  const late = t.rejects(store.barrier(), { code: 'STORE_NO_LEADER' })
  await clock.advance(50)
  await late
  const stopped = new Error('stopped')
  await t.rejects(store.barrier({ signal: AbortSignal.abort(stopped) }), stopped)
})

t.test('changes have no gaps, are merged for a slow reader, and resume where they stopped', async (t) => {
  await using store = await openTally(localOrdering({ log: await openMemoryLog() }), { maxSteps: 1_000 })
  await store.execute.add({ name: 'a' })
  const seen = []
  for await (const { offset, image, records, reset } of store.changes()) {
    seen.push({ offset, image, records, reset })
    if (seen.length === 2) break
    await store.execute.add({ name: 'b' })
    await store.execute.add({ name: 'c' })
  }
  t.same(seen, [
    { offset: 1, image: { a: 1 }, records: undefined, reset: true },
    {
      offset: 3,
      image: { a: 1, b: 1, c: 1 },
      records: [
        ['b', 1],
        ['c', 1],
      ],
      reset: false,
    },
  ])
  await store.execute.add({ name: 'd' })
  for await (const { records, reset } of store.changes({ after: 3 })) {
    t.same({ records, reset }, { records: [['d', 1]], reset: false })
    break
  }
})

t.test('closing a store rejects all pending calls', async (t) => {
  const quorum = new MemoryQuorum()
  const node = await openTally(await quorum.open(1))
  const waiting = node.execute.add({ name: 'a' })
  const refused = t.rejects(waiting, { code: 'STORE_CLOSED' })
  await node.close()
  await refused
  await t.rejects(node.execute.add({ name: 'a' }), { code: 'STORE_CLOSED' })
  await t.rejects(node.barrier(), { code: 'STORE_CLOSED' })
})
