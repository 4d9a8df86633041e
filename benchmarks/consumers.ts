/** The options of `consume` on three nodes, each beside a consumer without it. The consumer runs on a follower. */
import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import type { Consumer, Store } from '@quorate/store'
import type { accounts } from './event-store/accounts.ts'
import { inDirectory } from './report/in-directory.ts'
import { onFollower } from './event-store/stores.ts'
import { type Benchmark, median } from './table.ts'

type Bank = Store<typeof accounts>
type Start = (store: Bank, name: string, after: number) => Promise<Consumer>

const [waitMs, keys] = [20, 1_000]
const queryOf = (after: number) => ({ types: ['Booked'], tags: ['account:source'], after }) as const
const sum = (cents: number) => ({ account: 'sum', cents, note: '', count: 1 })

const single: Start = (store, name, after) =>
  store.consume(name, queryOf(after), ({ data }, { execute }) => execute.depositMany(sum(data.cents)))
const batched: Start = (store, name, after) =>
  store.consume(
    name,
    queryOf(after),
    (events, { execute }) =>
      execute.depositMany(sum(events.reduce((cents, { data }) => cents + data.cents, 0))),
    { batch: 100 },
  )
const waiting =
  (options: object): Start =>
  (store, name, after) =>
    store.consume(
      name,
      queryOf(after),
      ({ data }, { execute }) => setTimeout(waitMs).then(() => execute.depositMany(sum(data.cents))),
      options,
    )
const keyed = waiting({ key: ({ offset }: { readonly offset: number }) => offset % keys, concurrency: 64 })

export const benchmark: Benchmark = async function* ({ runs }) {
  const [batch, each, parallel, serial] = [[], [], [], []] as [number[], number[], number[], number[]]
  await inDirectory((path) =>
    onFollower(path, 'accounts', async (store, cpuOfAll) => {
      const drain = async (start: Start, count: number): Promise<{ cpu: number; rate: number }> => {
        const after = await store.barrier()
        await store.execute.depositMany({ account: 'source', cents: 1, note: '', count })
        const end = await store.barrier()
        await setTimeout(500)
        const [name, cpu, startMs] = [`from-${after}`, await cpuOfAll(), performance.now()]
        const consumer = await start(store, name, after)
        await store.consumers.reached(name, end)
        const rate = (1_000 * count) / (performance.now() - startMs)
        const result = { rate, cpu: ((await cpuOfAll()) - cpu) / count }
        await consumer.remove()
        const sums = await Array.fromAsync(store.events({ tags: ['account:sum'], after: end }))
        assert.equal(
          sums.reduce((cents, { data }) => cents + data.cents, 0),
          count,
        )
        return result
      }
      // The first round warms the processes up.
      for (let run = 0; run <= runs; run++) {
        each.push((await drain(single, 2_000)).cpu)
        batch.push((await drain(batched, 20_000)).cpu)
        serial.push((await drain(waiting({}), 100)).rate)
        parallel.push((await drain(keyed, 5_000)).rate)
      }
      return 0
    }),
  )
  const values = (ours: number[], peers: number[]) => ({
    value: median(ours.slice(1)),
    peerValue: median(peers.slice(1)),
  })
  yield {
    row: 'an event of a backlog, with batch: 100',
    unit: 'µs of CPU',
    peer: 'single events',
    ...values(batch, each),
    target: 0.1,
    promise: 'at most',
  }
  yield {
    row: `a handler that waits ${waitMs} ms, with concurrency: 64`,
    unit: 'events/s',
    peer: 'one at a time',
    ...values(parallel, serial),
    target: 20,
  }
}
