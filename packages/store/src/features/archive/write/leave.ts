import { assertInvariant } from '@quorate/base/internal'
import { holds, nextWriteMs } from '../../../protocol/ancestry.ts'
import { noBatch } from '../../../protocol/batch-codec.ts'
import type { Fork, Point } from '../format/documents.ts'
import { type ChunkName, parseChunkName } from '../format/names.ts'
import { type ArchiveObjects, ifUnusable } from '../objects.ts'
import { commonPoint } from '../read/common-point.ts'
import { evidenceIn } from '../read/fork-detector.ts'
import { chunksFrom } from '../read/lineages.ts'
import type { ChunkWriter } from './chunk-writer.ts'
import type { WriterPorts } from './ports.ts'

type Step = Pick<Point, 'id' | 'offset' | 'timeMs'>

type ForkStart = Pick<Fork, 'after' | 'sinceMs' | 'ownSinceMs' | 'isUncertain'>

/** Two running logs find each other within some dozens of chunks. */
const maxWalkedChunks = 200

/** Describes where this log has parted from the other one in its lineage. */
export async function describeFork(ports: WriterPorts, writer: ChunkWriter): Promise<Fork> {
  const { objects, backlog, clock } = ports
  const { lineage, confirmed: own, rivals = [] } = writer
  const unsent = backlog.points
  let chunks: ChunkName[] = []
  for (const rival of rivals) {
    const found = await chunksApart(objects, own?.chunk, rival)
    if (found.length > chunks.length) chunks = found
  }
  const steps: Step[] = []
  for (const { name, fromOffset } of chunks.toReversed())
    for (const { offset, decoded } of await evidenceIn(objects, name)) {
      if (steps.length === 0) steps.push({ id: decoded.previous, offset: fromOffset, timeMs: 0 })
      steps.push({ id: decoded.id, offset, timeMs: decoded.now })
    }
  const isComplete = steps.at(-1)?.id === unsent[0]!.id
  const log = [...steps, ...unsent.slice(Number(isComplete))]
  const names = chunks.map(({ name }) => name)
  const shared = await lastShared(objects, { id: lineage, hidden: new Set(names) }, log)
  const sharedOffset = log[shared.index]?.offset
  const nextOwnMs = log[shared.index + 1]?.timeMs ?? clock.wallTime()
  // After a snapshot or a full backlog, this node lacks the batches that follow its last chunk. They may be shared too.
  const found = !isComplete && shared.index === steps.length - 1 ? undefined : sharedOffset
  const start: ForkStart = (await earlierStart(ports, writer, found)) ?? {
    after: sharedOffset ?? 0,
    sinceMs: Math.min(nextOwnMs, shared.nextMs),
    ownSinceMs: sharedOffset === undefined ? 0 : nextOwnMs,
  }
  const { after } = start
  const ownIds = new Set(log.slice(shared.index + 1).map(({ id }) => id))
  for (const base of names.length > 0 ? await objects.bases(lineage) : []) {
    const manifest =
      base.offset > after && (await objects.manifest(base.name).catch(ifUnusable(() => undefined)))
    if (manifest && ownIds.has(manifest.point.id)) names.push(base.name)
  }
  const last = { offset: backlog.last.offset, timeMs: clock.wallTime() }
  assertInvariant(after <= last.offset, 'a log shares only batches that it has')
  return { ...start, last, objects: names, wasRunning: own !== undefined }
}

/**
 * Finds a fork among the batches that this node no longer has, by its spans.
 *
 * @param found - an offset after which no batch is shared. A chunk has it, which may be a chunk of this log alone
 * @returns undefined if the spans know no better
 */
async function earlierStart(
  { objects, backlog }: WriterPorts,
  { lineage, confirmed }: ChunkWriter,
  found: number | undefined,
): Promise<ForkStart | undefined> {
  const spans = structuredClone(backlog.spans)
  if (spans.length === 0) return undefined
  const common = await commonPoint(objects, lineage, { spans, end: Infinity }, found ?? backlog.last.offset)
  if (common.limit === found) return undefined
  // Every point of the fork has expired, or none was archived.
  let { point = { id: noBatch, offset: common.limit, timeMs: 0 } } = common
  let isCertain = common.point === undefined || holds(spans, point) !== undefined
  if (!isCertain && confirmed !== undefined && confirmed.last.offset <= point.offset) {
    point = confirmed.last
    isCertain = true
  }
  const { offset: after } = point
  const hasAllSince = confirmed?.last.offset === after && backlog.loadedOffset <= after
  const unsentMs = (hasAllSince ? backlog.unsentSinceMs : undefined) ?? 0
  const ownSinceMs = Math.max(point.timeMs + 1, nextWriteMs(spans, after), unsentMs)
  const sinceMs = Math.min(ownSinceMs, common.otherMs)
  return { after, sinceMs, ownSinceMs, ...(!isCertain && { isUncertain: true }) }
}

/**
 * Follows the predecessors of two chunks until they meet. The other log cannot need a chunk on the way from `own`.
 *
 * @returns those chunks, newest first; none if the two do not meet
 */
export async function chunksApart(
  objects: ArchiveObjects,
  own: string | undefined,
  rival: string,
): Promise<ChunkName[]> {
  // The first chunk of a run follows the empty name.
  const before = (name: string): Promise<string | undefined> =>
    objects.chunk(name).then(
      ({ previous = '' }) => previous,
      ifUnusable(() => undefined),
    )
  const apart: ChunkName[] = []
  const passed = new Set<string>()
  let ours: string | undefined = own ?? ''
  let theirs: string | undefined = rival
  for (let left = maxWalkedChunks; left > 0 && ours !== undefined && theirs !== undefined; left--) {
    if (ours === theirs) return ours !== '' || apart.at(-1)?.run === parseChunkName(rival)?.run ? apart : []
    // A copy may have lower positions. Its chunk without records then sorts before its predecessor, and one walk overtakes the other.
    if (passed.has(ours)) return apart
    const met = apart.map(({ name }) => name).indexOf(theirs)
    if (met >= 0) return apart.slice(0, met)
    if (theirs > ours) {
      passed.add(theirs)
      theirs = await before(theirs)
    } else {
      apart.push(parseChunkName(ours)!)
      ours = await before(ours)
    }
  }
  return []
}

/** The index of the last batch of `log` that the visible chunks have too, or -1, and the time of their next batch. */
async function lastShared(
  objects: ArchiveObjects,
  lineage: Parameters<typeof chunksFrom>[1],
  log: readonly Step[],
): Promise<{ readonly index: number; readonly nextMs: number }> {
  const indexOf = new Map(log.map(({ id }, index) => [id, index]))
  // The logs part in the last chunk whose name has an id of this log, or in one of the next.
  let candidates: ChunkName[] = []
  for await (const chunk of chunksFrom(objects, lineage, log[0]!.offset)) {
    if (chunk.fromOffset > log.at(-1)!.offset) break
    if (indexOf.has(chunk.batchId)) candidates = [chunk]
    else if (candidates.length < 4) candidates.push(chunk)
  }
  let shared = { index: -1, nextMs: 0 }
  for (const { name } of candidates)
    for (const { decoded } of await evidenceIn(objects, name)) {
      const index = indexOf.get(decoded.id) ?? indexOf.get(decoded.previous) ?? -1
      if (index >= Math.max(0, shared.index))
        shared = { index, nextMs: indexOf.has(decoded.id) ? Infinity : decoded.now }
    }
  return shared
}
