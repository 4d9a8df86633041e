/** A store of one node, whose consumer has a deadline for each event. */
import { command, event, openStore } from '@quorate/store'
import { readTask, reportFailure, serve } from '@quorate/testkit'
import { z } from 'zod'

const { path } = readTask() as { readonly path: string }
const Armed = event(1, { dueMs: z.int() })
/** `times` has the deadline of each of `offsets`. */
const Fired = event(2, { offsets: z.array(z.int()), times: z.array(z.int()) })
const definition = {
  Armed,
  Fired,
  arm: command({ Armed }, { times: z.array(z.int()) }, (tx, { times }) => {
    for (const dueMs of times) tx.Armed({ dueMs })
  }),
  fire: command({ Fired }, Fired.fields, (tx, input) => tx.Fired(input)),
}
const store = await openStore(definition, {
  path,
  history: 'permanent',
  shed: true,
  commandTimeoutMs: 60_000,
})
const consumer = await store.consume(
  'deadlines',
  { types: ['Armed'] },
  (events, { execute }) =>
    execute.fire({
      offsets: events.map(({ offset }) => offset),
      times: events.map(({ data }) => data.dueMs),
    }),
  { dueAt: ({ data }) => data.dueMs, batch: 500 },
)
for (const { failed } of [store, consumer]) void failed.then(reportFailure)

const operations = {
  arm: (times: number[]) => store.execute.arm({ times }),
  pending: async () => (await store.consumers.list())[0]!.pending,
  heapMib: async () => (globalThis.gc!(), Math.round(process.memoryUsage().heapUsed / 2 ** 20)),
  /** Reads every event. The lateness counts for the deadlines before `untilMs`. */
  async tally(untilMs: number) {
    const counts = new Uint8Array(store.offset + 1)
    const found = { missed: 0, repeated: 0, early: 0, latestMs: 0 }
    for await (const { timeMs, data } of store.events({ types: ['Fired'] }))
      for (const [index, dueMs] of data.times.entries()) {
        found.repeated += Number(counts[data.offsets[index]!]!++ > 0)
        found.early += Number(timeMs < dueMs)
        if (dueMs < untilMs) found.latestMs = Math.max(found.latestMs, timeMs - dueMs)
      }
    for await (const { offset } of store.events({ types: ['Armed'] }))
      found.missed += Number(counts[offset] === 0)
    return found
  },
}

/** What the process can be asked to do. */
export type Operations = typeof operations

serve(operations)
