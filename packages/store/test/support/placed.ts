import { silentLogger } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { freeAddress } from '@quorate/base/testing'
import type { Test } from 'tap'
import { z } from 'zod'
import {
  command,
  connectStore,
  openStore,
  scope,
  type Store,
  type StoreClient,
  table,
} from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import type { Complete, Definition } from '../../src/schema/definition/parts.ts'

const shards = table(1, { id: z.int(), owner: z.string() }, { key: 'id' })
const fields = { worker: z.string(), unit: z.int(), note: z.string() }
const assignments = table(1, fields, { key: ['worker', 'unit'] })
const workers = scope(2, { assignments })
const stored = table(3, fields, { key: ['worker', 'unit'], storage: 'disk' })

const place = command({ shards }, { id: z.int(), owner: z.string().optional() }, (tx, { id, owner }) =>
  owner === undefined ? tx.shards.delete(id) : tx.shards.set({ id, owner }),
)
/** Sets `count` units of a worker in both tables, or deletes them if there is no note. */
const assign = command(
  { workers, stored },
  { worker: z.string(), unit: z.int().default(0), count: z.int().default(1), note: z.string().optional() },
  (tx, { worker, unit: first, count, note }) => {
    for (let unit = first; unit < first + count; unit++)
      for (const rows of [tx.workers.assignments, tx.stored])
        if (note === undefined) rows.delete([worker, unit])
        else rows.set({ worker, unit, note })
  },
)

/** A plain table, one in a scope, and one on disk. */
export const placed = { shards, workers, stored, place, assign }

/** The next value of an iteration that must not end. */
export function reading<Value>(values: AsyncIterable<Value>): () => Promise<Value> {
  const iterator = values[Symbol.asyncIterator]()
  return async () => {
    const next = await iterator.next()
    if (next.done === true) throw new Error('the iteration has ended')
    return next.value
  }
}

/** Opens a single node with a listener, and a client of it. */
export async function served<D extends Definition>(
  t: Test,
  definition: D & Complete<D>,
  options: object = {},
) {
  // Registered first, so that they close before their directory is removed.
  t.teardown(() => opened.closeAll())
  const opened = closers()
  const path = t.testdir()
  const listen = await freeAddress()
  const open = async (current: Any, more: object = {}): Promise<Any> => {
    const common = { path: `${path}/store`, clientListeners: [{ listen }], logger: silentLogger }
    return opened.add(await openStore(current, { ...common, ...options, ...more }))
  }
  const connect = <C extends Definition>(own: C & Complete<C>, more: object = {}): StoreClient<C> =>
    opened.add(connectStore<C>(own, { peers: [listen], logger: silentLogger, ...more }))
  const store: Store<D> = await open(definition)
  return { path, listen, store, open, connect, client: connect<D>(definition) }
}
