/* What other stores need of a lineage. No stored id tells a copy from its original, so each running store says how long it retains. */
import { sleep } from '@quorate/base'
import { type Claim, claimSchema } from '../format/documents.ts'
import { folderOf } from '../format/names.ts'
import { ifUnusable } from '../objects.ts'
import { exitsIn } from '../read/lineages.ts'
import type { WriterPorts } from './ports.ts'

/** A store renews its claim at least hourly. After this many milliseconds without that, it counts as stopped. */
const claimLastsMs = 3 * 3_600_000
/** After a jump of the clocks, every claim looks old until its store has renewed it, which takes about a second. */
const renewalSeconds = 10

/** What the claims on a lineage and its exits demand. */
export interface Demands {
  /** The longest retention of a store that still needs the lineage, or 0. */
  readonly retainMs: number
  /** When a store last ran in it, or began from it. */
  readonly usedAtMs: number
  /** The objects of logs that have left it. */
  readonly hidden: ReadonlySet<string>
}

export function isCurrent({ atMs }: Claim, nowMs: number): boolean {
  return nowMs - atMs < claimLastsMs
}

/** @param matters - whether retention would delete less if this claim were new */
export async function demandsOn(
  lineage: string,
  { objects, clock, signal }: Pick<WriterPorts, 'objects' | 'clock' | 'signal'>,
  matters: (claim: Claim) => boolean,
): Promise<Demands> {
  const claims: Claim[] = []
  for await (const name of objects.list(folderOf('claims', lineage))) {
    // A damaged claim counts as absent. A running store replaces it.
    const read = (): Promise<Claim | undefined> =>
      objects.findJson(name, claimSchema).catch(ifUnusable(() => undefined))
    let claim = await read()
    for (let left = renewalSeconds; left > 0 && claim !== undefined && matters(claim); left--)
      claim = await sleep(clock, 1_000, signal).then(read)
    if (claim !== undefined) claims.push(claim)
  }
  const exits = [...((await exitsIn(objects, lineage)).get(lineage)?.values() ?? [])]
  const nowMs = clock.wallTime()
  const needing = [
    ...claims.filter((claim) => isCurrent(claim, nowMs)),
    // The points of a log before its fork stay in the lineage that it has left.
    ...exits.filter(({ atMs, retainMs, fork }) => fork !== undefined && nowMs - atMs < retainMs),
  ]
  return {
    retainMs: Math.max(0, ...needing.map(({ retainMs }) => retainMs)),
    usedAtMs: [...claims, ...exits].reduce((newest, { atMs }) => Math.max(newest, atMs), 0),
    hidden: new Set(exits.flatMap(({ fork }) => fork?.objects ?? [])),
  }
}
