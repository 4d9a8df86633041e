/* What other stores need of a lineage. No stored id tells a copy from its original, so each running store says how long it retains. */
import { type Claim, type Doubt, type Exit, claimOrDoubtSchema } from '../format/documents.ts'
import { doubtName, folderOf } from '../format/names.ts'
import { ifUnusable } from '../objects.ts'
import { exitsIn } from '../read/lineages.ts'
import type { WriterPorts } from './ports.ts'

/** What the claims on a lineage and its exits say. */
export interface Demands {
  /** The claims of the stores that may still run. */
  readonly running: readonly Claim[]
  readonly exits: ReadonlyMap<string, Exit>
  /** When a store last ran in it, or began from it. */
  readonly usedAtMs: number
}

/** Milliseconds between two renewals of a claim. */
export function renewalMs({ retainMs }: Pick<Claim, 'retainMs'>): number {
  return Math.min(3_600_000, retainMs / 4)
}

export function isCurrent(claim: Claim, nowMs: number): boolean {
  return nowMs - claim.atMs < 3 * renewalMs(claim)
}

/**
 * Every claim looks old to a clock that is ahead. So an old claim first gets a *doubt*, and its store counts as stopped only when the
 * doubt is old too, by the same clock.
 */
export async function demandsOn(
  lineage: string,
  { objects, clock }: Pick<WriterPorts, 'objects' | 'clock'>,
): Promise<Demands> {
  const claims: Claim[] = []
  const doubts: Doubt[] = []
  for await (const name of objects.list(folderOf('claims', lineage))) {
    // A damaged claim counts as absent. A running store replaces it.
    const found = await objects.findJson(name, claimOrDoubtSchema).catch(ifUnusable(() => undefined))
    if (found === undefined) continue
    if ('doubtedAtMs' in found) doubts.push(found)
    else claims.push(found)
  }
  const running: Claim[] = []
  for (const claim of claims) {
    const nowMs = clock.wallTime()
    const doubt = doubts.find(({ atMs, retainMs }) => atMs === claim.atMs && retainMs === claim.retainMs)
    const { doubtedAtMs = nowMs } = doubt ?? {}
    if (doubt === undefined && !isCurrent(claim, nowMs))
      await objects.putJson(doubtName(lineage, claim.retainMs), { ...claim, doubtedAtMs } satisfies Doubt)
    if (isCurrent({ ...claim, atMs: doubtedAtMs }, nowMs)) running.push(claim)
  }
  const exits = (await exitsIn(objects, lineage)).get(lineage) ?? new Map<string, Exit>()
  const usedAtMs = [...claims, ...exits.values()].reduce((newest, { atMs }) => Math.max(newest, atMs), 0)
  return { running, exits, usedAtMs }
}

/** The longest retention of a store that needs the lineage at `nowMs`, or 0. */
export function longestRetention({ running, exits }: Demands, nowMs: number): number {
  // The points of a log before its fork stay in the lineage that it has left.
  const forks = [...exits.values()].filter(({ atMs, retainMs, fork }) => fork && nowMs - atMs < retainMs)
  return Math.max(0, ...[...running, ...forks].map(({ retainMs }) => retainMs))
}
