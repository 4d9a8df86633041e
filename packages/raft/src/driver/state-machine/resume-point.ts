import { checked, fields, integer, literal, number, type RaftLog } from '@quorate/base'
import { preambleFields, type SnapshotPreamble } from '../snapshots/preamble.ts'
import { leadsUpTo, type StartPoint } from '../storage/start-point.ts'
import type { Position } from './delivery.ts'

/** Raft's own data for a checkpoint of the state machine: what it would otherwise take from a snapshot. */
export interface ResumePoint {
  readonly directoryId: string
  readonly position: Position
  readonly preamble: SnapshotPreamble
  /** Bytes of the log that were applied since the last snapshot. */
  readonly bytesSinceSnapshot: number
}

const version = 1

const schema = fields({
  version: literal(version),
  position: fields({ offset: integer(1), epoch: integer(0), timestampMs: number({}) }),
  preamble: fields(preambleFields),
  bytesSinceSnapshot: integer(0),
})

/** JSON; see docs/formats/raft.md. */
export function encodeResumePoint(point: ResumePoint): string {
  return JSON.stringify({ version, ...point })
}

/**
 * Decodes a point that this node can start from: its own, no older than its newest snapshot, and after a batch that its log
 * still has.
 */
export async function usableResumePoint(
  text: string,
  { directoryId, log }: { readonly directoryId: string; readonly log: RaftLog },
  { snapshots: [newest], isLogBehind }: StartPoint,
): Promise<ResumePoint | undefined> {
  const point = decode(text, directoryId)
  if (point === undefined || isLogBehind) return undefined
  const { offset, epoch, timestampMs } = point.position
  if (offset === newest?.endOffset)
    return epoch === newest.epoch && timestampMs === newest.timestampMs ? point : undefined
  if (offset <= (newest?.endOffset ?? 0) || !leadsUpTo(log, { endOffset: offset, epoch })) return undefined
  // A log that was restored from a copy may have reached the same offset in the same epoch.
  const [last] = await log.read(offset - 1, { maxBytes: 0 })
  return last?.timestampMs === timestampMs && last.baseOffset + last.count === offset ? point : undefined
}

function decode(text: string, ownDirectoryId: string): ResumePoint | undefined {
  try {
    const { directoryId, ...rest } = JSON.parse(text) as ResumePoint
    if (directoryId !== ownDirectoryId) return undefined
    return { directoryId, ...checked(schema, rest, (flaws) => new Error(flaws)) }
  } catch {
    // The point of another release, for example. The snapshot and the log have everything.
    return undefined
  }
}
