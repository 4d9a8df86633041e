import { sleep } from '@quorate/base'
import { StoreError } from '../errors.ts'
import { writeReplicated } from '../node/replica/snapshot.ts'
import type { Store } from '../assembly/store.ts'
import { recordedSchemaId } from '../protocol/announcements.ts'
import type { Complete, Definition } from '../schema/definition/parts.ts'
import { engineOf } from '../state-machine/engine.ts'
import type { RejectedRow } from '../state-machine/migrations/dry-run.ts'
import { eventFindings, replayProblem } from './dry-run-records.ts'
import { nodeOf } from './node-of.ts'
import { recordsInSnapshot } from './offline/snapshot-records.ts'

/** Options of {@link dryRunUpgrade}. */
export interface DryRunOptions {
  /** The most rows, and the most events, that the report lists. All are counted. @default 100 */
  readonly maxListed?: number
  /** Cancels the run. */
  readonly signal?: AbortSignal
}

/** What an upgrade would find. */
export interface DryRunReport {
  /** Whether there are no `problems`, and no rejected rows or events. */
  readonly ok: boolean
  /** The offset of the image that was checked. */
  readonly offset: number
  /** Why the definition cannot read the stored layout, or a record that a start would replay. In the first case, no row is checked. */
  readonly problems: readonly string[]
  /** How many rows and values were checked. */
  readonly checked: number
  /** How many of them fail a migration, a changed rule or a new unique index, or lack their changed type. */
  readonly rejected: number
  /** The first of those. */
  readonly rows: readonly RejectedRow[]
  /**
   * How many events were read, and those that cannot be decoded, break a rule or lack their changed type. Without permanent history,
   * only changed types are checked, among the events that the log still has, and this is present only if one of them fails.
   */
  readonly events?: {
    readonly checked: number
    readonly rejected: number
    /** The first of those. */
    readonly listed: readonly { readonly offset: number; readonly type: string; readonly message: string }[]
  }
}

/**
 * Reports the rows and the stored events of a running store that `next` would reject. It runs the migrations and the changed rules of `next` on this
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
  const upgraded = engineOf<Next>(next)
  const { schema, events: catalog } = upgraded
  await node.confirm(signal && { signal })
  const replicated = { ...node.replicated(), unfinished: [] }
  const { state, memberSchemas } = replicated
  const stored = memberSchemas.get(recordedSchemaId)
  const recorded = stored ?? engine.schema.update(undefined, state, true) ?? '{}'
  const report = { offset: state.offset, problems: [], checked: 0, rejected: 0, rows: [] as RejectedRow[] }
  try {
    schema.assertCompatible(recorded)
    schema.assertDeclared(recorded)
  } catch (error) {
    if (!(error instanceof StoreError) || error.code !== 'STORE_DEFINITION_CHANGED') throw error
    return { ok: false, ...report, problems: error.details['problems'] as string[] }
  }
  const run = schema.dryRun(recorded)
  for await (const records of recordsInSnapshot(writeReplicated(engine, replicated))) {
    for (const row of run.check(records)) if (++report.rejected <= maxListed) report.rows.push(row)
    await sleep(clock, 0)
    signal?.throwIfAborted()
  }
  const events = await eventFindings(node, catalog, run, { until: state.offset, maxListed, signal })
  const ok = report.rejected === 0 && !events?.rejected
  const unreadable = ok && run.isNarrower ? await replayProblem(node, run, state.offset, signal) : undefined
  const problems = unreadable === undefined ? [] : [unreadable]
  return {
    ok: ok && unreadable === undefined,
    ...report,
    problems,
    checked: run.checked,
    ...(events && { events }),
  }
}
