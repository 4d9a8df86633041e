import { z } from 'zod'
import { command } from '../commands/command.ts'
import { transactionOf } from '../commands/transaction.ts'
import type { State } from '../image/state.ts'
import { systemRowsOf } from './system-rows.ts'

/** No definition can have a command of this name. */
export const lineageCommand = '.lineage'

/** The part of an archive that a store writes to. */
export interface Lineage {
  readonly id: string
  /** The `restoredAt` of the store that began it. A restored store needs a lineage of its own. */
  readonly restoredAt: number
  /** The earlier lineages of this store, newest first. */
  readonly ancestors: readonly string[]
}

const key = 'lineage'
const maxAncestors = 32

/** The states of a test's own engine have no system rows, and so no lineage. */
export function lineageOf({ carried }: Partial<Pick<State, 'carried'>>): Lineage | undefined {
  return carried && (systemRowsOf(() => carried).get(key) as Lineage | undefined)
}

/**
 * Begins a lineage, unless the current one is no longer `replaces`. If `id` equals `replaces`, it only writes
 * the row again, which gives the archiver a complete transaction.
 */
export const beginLineage = command(
  {},
  {
    id: z.string().regex(/^[0-9a-f]{12}$/),
    restoredAt: z.int().nonnegative(),
    replaces: z.string().optional(),
  },
  (tx, { id, restoredAt, replaces }) => {
    const rows = transactionOf(tx).systemRows
    const before = rows.get(key) as Lineage | undefined
    if (before?.id !== replaces) return
    if (id === replaces) return rows.set(key, before)
    const ancestors = before === undefined ? [] : [before.id, ...before.ancestors].slice(0, maxAncestors)
    rows.set(key, { id, restoredAt, ancestors } satisfies Lineage)
  },
)
