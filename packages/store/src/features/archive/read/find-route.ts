import { assertInvariant } from '@quorate/base/internal'
import { StoreError } from '../../../errors.ts'
import type { Spool } from '../../../client/events/spool.ts'
import type { PurgeStart } from '../../../protocol/history/purge-state.ts'
import {
  type ArchivedBatch,
  decodeChunk,
  encodeChunk,
  type Manifest,
  type Point,
} from '../format/documents.ts'
import { damaged } from '../format/envelope.ts'
import type { ArchiveObjects } from '../objects.ts'
import { assertLastBefore } from '../overlaps.ts'
import { basesFor, isBeyond, type Until } from '../planner.ts'
import { Chain, missingBases } from './chain.ts'
import { checkDescent } from './descent.ts'
import { rivalsAt } from './fork-detector.ts'
import { otherLogError, rivalsError } from './forks.ts'
import { Jumps, type JumpWarning } from './jumps.ts'
import type { End, StoredLineage } from './lineages.ts'

/** What a restore is to reach. */
export interface Destination {
  readonly lineage: StoredLineage
  /** The lineage that was asked for, if the point precedes the fork at which that one has begun. */
  readonly heir: StoredLineage | undefined
  /** Every readable lineage of the archive. */
  readonly all: readonly StoredLineage[]
  readonly until: Until
  readonly end: End
}

/** The batches from a base to a point. */
export interface Route {
  readonly point: Pick<Point, 'offset' | 'hash' | 'timeMs'>
  /** Each step reads the batches of some complete transactions. */
  readonly steps: readonly (() => Promise<readonly ArchivedBatch[]>)[]
  /** The last purge on the way. */
  readonly purge: PurgeStart | undefined
  /** The offset of a later gap or fork, across which nothing shows that the log has had the point. */
  readonly unlinkedAt: number | undefined
  readonly warnings: readonly JumpWarning[]
}

const stepBytes = 2_097_152

/** Reads and verifies the chunks from `base` to the destination, and keeps their batches in `spool`. @throws STORE_ARCHIVE_GAP, STORE_ARCHIVE_DAMAGED, STORE_ARCHIVE_LINEAGES, STORE_ARCHIVE_TIME_AMBIGUOUS */
export async function findRoute(
  objects: ArchiveObjects,
  base: Manifest,
  destination: Destination,
  spool: Spool,
  onRead: (bytes: number) => void,
): Promise<Route> {
  const { lineage, heir, all, until, end } = destination
  if ((until.offset ?? 0) > end.offset)
    throw new StoreError('STORE_ARCHIVE_GAP', `the archive ends at offset ${end.offset}`, {
      offset: end.offset,
    })
  // The log that wrote last may be behind the base of another.
  const headOffset = lineage.head?.last.offset ?? Infinity
  const rivals =
    headOffset < base.point.offset ? await rivalsAt(objects, lineage, headOffset, until) : undefined
  if (rivals !== undefined) throw await rivalsError(objects, lineage, base, rivals)
  const steps: Route['steps'][number][] = []
  let point: Route['point'] = base.point
  let reachedBy = base.point.id
  let purge: Route['purge']
  let step: ArchivedBatch[] = []
  let bytes = 0
  const endStep = async (): Promise<void> => {
    const read = await spool.add(encodeChunk({ last: base.point, batches: step }))
    steps.push(async () => decodeChunk(await read()).batches)
    step = []
    bytes = 0
  }
  const chain = new Chain(objects, lineage, base)
  const jumps = new Jumps(lineage, all, base)
  for await (const { batches, ...after } of chain.transactions(until, onRead)) {
    // A batch without records may be of one log alone, although both have the rows at its offset.
    if (after.offset > point.offset) {
      reachedBy = batches.at(-1)!.decoded.id
      jumps.passed({ id: reachedBy, offset: after.offset })
    }
    point = after
    if (batches[0]!.decoded.history?.mark?.kind === 'purge') purge = { ...after, position: 0 }
    step.push(...batches)
    for (const batch of batches) bytes += batch.bytes.length
    if (bytes >= stepBytes) await endStep()
  }
  // Unless the chain has passed `until`, it must reach the requested offset, the next base or the end.
  // Otherwise writes may be missing.
  const target = until.offset ?? basesFor(lineage.bases, until).next?.offset ?? end.offset
  const isComplete = chain.hasPassed || point.offset >= target
  // Beyond the base, the chain has compared the chunks of the two logs.
  const crossing = point.offset === base.point.offset ? chain.crossing : undefined
  if (!isComplete)
    throw await (crossing === undefined
      ? chain.whyEnded(target)
      : otherLogError(objects, lineage, base, point.offset, crossing))
  const reached = { base, point: { id: reachedBy, offset: point.offset }, crossing }
  const unlinkedAt = await checkDescent(objects, destination, reached)
  if (until.timeMs !== undefined) assertLastBefore(until.timeMs, point, lineage.head, [...lineage.bases, end])
  if (step.length > 0) await endStep()
  assertInvariant(
    point.offset >= base.point.offset && !isBeyond(point, until),
    'a route ends between its base and `until`',
  )
  // A caller who has named an heir wants the log of that store, whatever other stores have had.
  const warnings = heir === undefined ? await jumps.warnings(objects, point, destination) : []
  return { point, steps, purge, unlinkedAt, warnings }
}

/** Why no base lies before the destination. */
export async function whyNoBase(objects: ArchiveObjects, { lineage }: Destination): Promise<StoreError> {
  const [first] = lineage.bases
  const missing = (await missingBases(objects, lineage)).toSorted()[0]
  if (first === undefined) return damaged(missing!, 'is missing')
  const { offset, timeMs } = first
  const earlier = missing === undefined ? '' : `; the base ${missing} has expired or is missing`
  const message = `the archive begins at offset ${offset}, at ${new Date(timeMs).toISOString()}${earlier}`
  return new StoreError('STORE_ARCHIVE_GAP', message, { resumesAt: offset })
}
