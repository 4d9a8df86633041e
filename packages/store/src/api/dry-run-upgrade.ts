import { sleep } from '@quorate/base'
import { StoreError } from '../errors.ts'
import { writeReplicated } from '../node/replica/snapshot.ts'
import type { Store } from '../node/store.ts'
import { recordedSchemaId } from '../protocol/announcements.ts'
import type { Complete, Definition } from '../schema/definition/parts.ts'
import { engineOf } from '../state-machine/engine.ts'
import type { RejectedRow } from '../state-machine/migrations/dry-run.ts'
import { nodeOf } from './node-of.ts'
import { recordsInSnapshot } from './offline/snapshot-records.ts'

/** Options of {@link dryRunUpgrade}. */
export interface DryRunOptions {
  /** The most rows that the report lists. All are counted. @default 100 */
  readonly maxListed?: number
  /** Cancels the run. */
  readonly signal?: AbortSignal
}

/** What an upgrade would find. */
export interface DryRunReport {
  /** Whether there are no `problems` and no rejected rows. */
  readonly ok: boolean
  /** The offset of the image that was checked. */
  readonly offset: number
  /** Why the definition cannot read the stored layout. If there are any, no row is checked. */
  readonly problems: readonly string[]
  /** How many rows and values were checked. */
  readonly checked: number
  /** How many of them fail a migration, a changed rule or a new unique index. */
  readonly rejected: number
  /** The first of those. */
  readonly rows: readonly RejectedRow[]
}

/**
 * Reports the rows of a running store that `next` would reject. It runs the migrations and the changed rules of `next` on this
 * node's image, in steps. It writes nothing, and retains only the values of unique indexes.
 *
 *     const { ok, rows } = await dryRunUpgrade(store, nextDefinition)
 *
 * @throws STORE_DEFINITION_INVALID, STORE_NO_LEADER, STORE_CLOSED, STORE_FAILED, STORE_UPGRADE_PENDING (this node has provisional
 *   rows), the signal's reason; TypeError for invalid options
 */
export async function dryRunUpgrade<D extends Definition, Next extends Definition>(
  store: Store<D>,
  next: Next & Complete<Next>,
  { maxListed = 100, signal }: DryRunOptions = {},
): Promise<DryRunReport> {
  if (!Number.isInteger(maxListed) || maxListed < 0)
    throw new TypeError(`dryRunUpgrade: maxListed must be an integer from 0, not ${String(maxListed)}`)
  const node = nodeOf(store, 'dryRunUpgrade')
  const { engine, clock } = node.parts
  const { schema } = engineOf<Next>(next)
  await node.barrier(signal && { signal })
  const replicated = { ...node.replicated(), unfinished: [] }
  const { state, memberSchemas } = replicated
  const stored = memberSchemas.get(recordedSchemaId)
  const recorded = stored ?? engine.schema.update(undefined, state, true) ?? '{}'
  const report = { offset: state.offset, problems: [], checked: 0, rejected: 0, rows: [] as RejectedRow[] }
  try {
    schema.assertCompatible(recorded)
  } catch (error) {
    if (!(error instanceof StoreError)) throw error
    return { ok: false, ...report, problems: error.details['problems'] as string[] }
  }
  const run = schema.dryRun(recorded)
  for await (const records of recordsInSnapshot(writeReplicated(engine, replicated))) {
    for (const row of run.check(records)) if (++report.rejected <= maxListed) report.rows.push(row)
    await sleep(clock, 0)
    signal?.throwIfAborted()
  }
  return { ok: report.rejected === 0, ...report, checked: run.checked }
}
