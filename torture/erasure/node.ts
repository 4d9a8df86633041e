/** A node that fills its history, writes as fast as it can, and watches its live heap. */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { command, event, openStore, type StoreOptions, table } from '@quorate/store'
import { readTask, reportFailure, serve } from '@quorate/testkit'
import { z } from 'zod'
import type { Task } from '../events/task.ts'

const fields = { id: z.int(), text: z.string() }
const rows = table(1, fields, { key: 'id' })
const Noted = event(2, fields, { tags: ({ id }) => [`user:${id % 1_000}`], tagsVersion: 1 })
const Written = event(3, fields, { tags: ({ id }) => [`writer:${id}`], tagsVersion: 1 })
const text = 'x'.repeat(100)
const definition = {
  rows,
  Noted,
  Written,
  noteMany: command({ Noted }, { from: z.int(), to: z.int() }, (tx, { from, to }) => {
    for (let id = from; id < to; id++) tx.Noted({ id, text })
  }),
  // One write in ten is an event, so that the writers do not multiply the history that is being measured.
  write: command({ rows, Written }, { id: z.int() }, (tx, { id }, at) =>
    at.offset % 10 === 0 ? tx.Written({ id, text }) : tx.rows.set({ id, text }),
  ),
  forget: command({}, {}, () => undefined),
}
const place = (readTask() as Task).place as StoreOptions
const store = await openStore(definition, { ...place, history: 'permanent', commandTimeoutMs: 60_000 })
void store.failed.then(reportFailure).then(() => process.exit(1))

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as () => void
const callers = 100
let [writes, isWriting] = [0, false]

const operations = {
  async fill({ from, to }: { from: number; to: number }) {
    for (let id = from; id < to; id += 1_000)
      await store.execute.noteMany({ from: id, to: Math.min(to, id + 1_000) })
  },
  /** Writes until `stop` is called. */
  async write() {
    isWriting = true
    const write = async (_: unknown, id: number): Promise<void> => {
      for (;;) {
        await store.execute.write({ id })
        writes += 1
        if (!isWriting) return
      }
    }
    await Promise.all(Array.from({ length: callers }, write))
  },
  stop: async () => void (isWriting = false),
  writes: async () => writes,
  cpuSeconds: async () => (process.cpuUsage().user + process.cpuUsage().system) / 1e6,
  liveHeap: async () => (collect(), process.memoryUsage().heapUsed),
  erase: (user: number) => store.execute.forget({}, { erase: { tags: [`user:${user}`] } }),
  purge: () => store.purge(),
  /** The number of the events of `fill`, and the sum of their ids. */
  async count() {
    await store.barrier()
    const found = { count: 0, sum: 0 }
    for await (const { data } of store.events({ types: ['Noted'] })) {
      found.count += 1
      found.sum += data.id
    }
    return found
  },
}

/** What such a node can be asked to do. */
export type Operations = typeof operations

serve(operations)
