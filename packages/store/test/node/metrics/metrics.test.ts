// Virtual time.
import { silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { command, openStore, refuse, table } from '../../../src/index.ts'
import { localOrdering } from '../../../src/backends/local/local-ordering.ts'
import { MemoryQuorum } from '../../support/memory-quorum.ts'
import { openTally } from '../../support/open-tally.ts'
import { collect } from './collect.ts'

const accounts = table(1, { name: z.string(), balance: z.int() }, { key: 'name' })
const add = command({ accounts }, { name: z.string(), by: z.int() }, (tx, { name, by }) => {
  const balance = (tx.accounts.get(name)?.balance ?? 0) + by
  if (balance < 0) return refuse('too-little')
  if (balance > 1_000) throw new Error('too much')
  tx.accounts.set({ name, balance })
  return balance
})
const definition = { accounts, add }

t.test('commands are timed and counted by what came of them', async (t) => {
  const { metrics, gauges, totals, values } = collect()
  const clock = manualClock()
  const log = await openMemoryLog({ scheduleSync: (sync) => clock.setTimer(7, sync) })
  await using store = await openStore(definition, { log: localOrdering({ log, clock }), clock, metrics })
  // Which program it runs, a node says in a command too.
  await clock.advance(7)
  const { add } = store.execute
  const calls = [add({ name: 'a', by: 5 }), add({ name: 'b', by: 5 })]
  await clock.advance(0)
  t.match(gauges, { store_waiting_commands: 2, store_pending_commands: 2, store_offset: 0 })
  await clock.advance(7)
  await Promise.all(calls)
  t.match(gauges, { store_waiting_commands: 0, store_pending_commands: 0, store_offset: 2 })
  t.same(values.store_command_latency_ms, [7, 7])

  await t.rejects(add({ name: 'a', by: -9 }), { code: 'too-little' })
  t.match(await store.attempt.add({ name: 'a', by: -9 }), { code: 'too-little' })
  await t.rejects(add({ name: 'a', by: 1_000 }), { code: 'STORE_COMMAND_FAILED' })
  await t.rejects(add({ name: 1 as never, by: 1 }), { code: 'STORE_INPUT_INVALID' })
  await clock.advance(0)
  t.match(totals, { store_refused_commands: 2, store_failed_commands: 2, store_folded_records: 2 })
  t.equal(values.store_command_latency_ms?.length, 4, 'what failed has no latency')
  t.ok((totals.store_folded_bytes ?? 0) > 2)
  t.equal(gauges.store_waiting_commands, 0)
})

t.test('a forwarded command is counted where it is called, and where it is folded', async (t) => {
  const quorum = new MemoryQuorum()
  const collected = [collect(), collect(), collect()]
  const orderings = [await quorum.open(1), await quorum.open(2), await quorum.open(3)]
  const nodes = await Promise.all(
    orderings.map((log, index) => openStore(definition, { log, metrics: collected[index]!.metrics })),
  )
  await nodes[0]!.barrier()
  const { leaderId } = orderings[0]!.raft.leadership
  const follower = leaderId === 1 ? 1 : 0
  await nodes[follower]!.execute.add({ name: 'a', by: 1 })
  await until(() => collected[follower]!.totals.store_folded_records === 1)
  t.ok((collected[follower]!.totals.store_forwarded_commands ?? 0) >= 1)
  t.equal(typeof collected[follower]!.totals.store_fold_ms, 'number')
  t.equal(collected[leaderId! - 1]!.totals.store_forwarded_commands, undefined)
  for (const node of nodes) await node.close()
})

t.test('snapshots are measured, and a loaded one too', async (t) => {
  const path = t.testdir()
  const first = collect()
  // The command can share its batch, and that batch's time, with the store's own first command.
  const before = Date.now()
  const store = await openStore(definition, { path, metrics: first.metrics })
  await store.execute.add({ name: 'a', by: 1 })
  t.equal(first.gauges.store_snapshot_offset, undefined)
  await store.snapshot()
  await until(() => first.gauges.store_snapshot_offset === 1)
  t.ok((first.gauges.store_snapshot_time_ms ?? 0) >= before)
  t.equal(first.values.store_snapshot_duration_ms?.length, 1)
  await store.close()
  const second = collect()
  await using _again = await openStore(definition, { path, metrics: second.metrics })
  await until(() => second.gauges.store_snapshot_offset === 1)
  t.equal(second.gauges.store_snapshot_time_ms, first.gauges.store_snapshot_time_ms)
  t.equal(second.values.store_snapshot_duration_ms, undefined)
})

t.test(
  'a metrics port that throws does not get that metric again, and the store keeps running',
  async (t) => {
    const names: string[] = []
    const throws = (name: string): never => {
      names.push(name)
      throw new Error('no room')
    }
    const errors: string[] = []
    const logger = { ...silentLogger, error: (_: object, message: string) => errors.push(message) }
    await using store = await openStore(definition, {
      log: localOrdering({ log: await openMemoryLog() }),
      metrics: { set: throws, add: throws, record: throws },
      logger,
    })
    for (let count = 1; count <= 10; count++) t.equal(await store.execute.add({ name: 'a', by: 1 }), count)
    t.same(names, [...new Set(names)])
    t.match(errors, { length: names.length, 0: /the metrics sink threw/ })
    await t.rejects(
      openStore(definition, { log: localOrdering({ log: await openMemoryLog() }), metrics: {} as never }),
      TypeError,
    )
  },
)

t.test('metrics may use the store that they measure', async (t) => {
  const { metrics, totals } = collect()
  let closing: Promise<void> | undefined
  const store = await openTally(localOrdering({ log: await openMemoryLog() }), {
    metrics: { ...metrics, record: () => void (closing ??= store.close()) },
  })
  await store.execute.add({ name: 'a' })
  await closing
  await t.rejects(store.execute.add({ name: 'a' }), { code: 'STORE_CLOSED' })
  await until(() => totals.store_failed_commands === 1)
})
