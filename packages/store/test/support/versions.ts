import {
  createMemorySnapshotDirectory,
  createMemoryStorage,
  openMemoryLog,
  openMemorySnapshots,
} from '@quorate/log/memory'
import type { Test } from 'tap'
import { z } from 'zod'
import { command, type Migration, sharedOrdering, type StoreOptions, table } from '../../src/index.ts'
import { localOrdering } from '../../src/backends/local/local-ordering.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { SharedTable } from './shared-table.ts'

/** A table `r` with a string key `id` and these other fields. */
export function version(
  fields: Readonly<Record<string, z.ZodType>>,
  options: {
    readonly migrations?: readonly Migration[]
    readonly unique?: readonly Any[]
    readonly writes?: 'output'
  } = {},
) {
  const r = table(1, { id: z.string(), ...fields }, { key: 'id', ...options })
  // Typed as anything, since each version has other rows.
  const input = { rows: z.array(z.object(r.fields)) as unknown as z.ZodAny }
  const put = command({ r }, input, (tx, { rows }) => {
    for (const row of rows) tx.r.set(row)
  })
  return { r, put }
}

/** Gives the options that open the same store again and again. */
export type Reopen = () => Promise<StoreOptions>

/** A log in memory that outlives the stores that are opened on it. */
export function inMemory(): Reopen {
  const [storage, directory] = [createMemoryStorage(), createMemorySnapshotDirectory()]
  let opened: readonly { close(): Promise<void> }[] = []
  return async () => {
    for (const part of opened) await part.close()
    const [log, snapshots] = [await openMemoryLog({ storage }), await openMemorySnapshots({ directory })]
    opened = [log, snapshots]
    return { log: localOrdering({ log, snapshots }) }
  }
}

/** One of each kind of backend. */
export const backends: Readonly<Record<string, (t: Test) => Reopen>> = {
  'on a disk'(t) {
    const path = t.testdir()
    return async () => ({ path })
  },
  'on a local log': inMemory,
  'on a shared log'() {
    const shared = new SharedTable(() => 0.5)
    return async () => ({ log: sharedOrdering(shared.log(), { listen: '127.0.0.1:0' }) })
  },
}
