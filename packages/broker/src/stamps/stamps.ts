/** The rules of stamps. See docs/decisions/0103-a-disk-is-stamped.md. */
import type { RecordedDisk, StampedDisk } from '@quorate/controller/internal'

/** How far one process has got on a disk. */
export interface DiskStamp {
  readonly incarnationId: string
  readonly count: number
}

/** What a disk stores about its age. */
export interface DiskHistory {
  readonly id: string
  /** It began as an older copy of another disk. */
  readonly isCopy: boolean
  /** The last stamp of each recent process, oldest first. */
  readonly stamps: readonly DiskStamp[]
}

/** A process that is about to register, and what the metadata has of its predecessors. */
export interface StampingProcess {
  readonly incarnationId: string
  /** The process that the controller has registered for this broker, if any. */
  readonly registeredIncarnationId: string | undefined
  /** The metadata was restored or recovered after that registration, or at any time if there is none. */
  readonly isRestored: boolean
  /** The broker's disks, without those that a restore of the metadata has made void. */
  readonly recorded: readonly RecordedDisk[]
}

/** The registration of a process that has ended can still arrive, but not after this many others have run. */
const recentProcesses = 4

/** The most stamps that a disk has: those, the recorded one, the registered one and its own. */
export const maxStamps = recentProcesses + 3

/** Whether the metadata knows the broker's disks only from a backup. An unregistered broker may have run since the restore. */
export function followsRestore({ isRestored, recorded }: StampingProcess): boolean {
  return isRestored && recorded.length === 0
}

/** Whether a disk lacks the stamp that is recorded for its id. */
export function isOutdated({ id, stamps }: DiskHistory, { recorded }: StampingProcess): boolean {
  const last = recorded.find((disk) => disk.id === id)
  if (last === undefined) return false
  return !stamps.some(
    ({ incarnationId, count }) => incarnationId === last.incarnationId && count >= last.count,
  )
}

/** Gives a disk the stamp that is recorded for it, because a process without stamps has used it since. */
export function withRecorded(history: DiskHistory, process: StampingProcess): DiskHistory {
  if (!isOutdated(history, process)) return history
  const { incarnationId, count } = process.recorded.find(({ id }) => id === history.id)!
  return { ...history, stamps: [{ incarnationId, count }] }
}

/** Adds the first stamp of a process. @param hasData - whether an earlier process may have written to the disk */
export function withProcess(history: DiskHistory, process: StampingProcess, hasData: boolean): DiskHistory {
  const { incarnationId, registeredIncarnationId, recorded } = process
  const needed = new Set([
    recorded.find(({ id }) => id === history.id)?.incarnationId,
    registeredIncarnationId,
  ])
  const earlier = history.stamps
    .filter((stamp) => stamp.incarnationId !== incarnationId)
    .filter((stamp, index, all) => needed.has(stamp.incarnationId) || index >= all.length - recentProcesses)
  const isRepeated = history.stamps.at(-1)?.incarnationId === incarnationId
  // The controller forgets a disk whose count is 0, and the last process may have ended before it could stamp its changes.
  const count = Math.max(history.stamps.at(-1)?.count ?? 0, Number(hasData && !isRepeated))
  return { ...history, stamps: [...earlier, { incarnationId, count }] }
}

/** Raises the count of the process that has the disk. */
export function withChange(history: DiskHistory): DiskHistory {
  const { incarnationId, count } = history.stamps.at(-1)!
  return { ...history, stamps: [...history.stamps.slice(0, -1), { incarnationId, count: count + 1 }] }
}

/** What the controller records, once `history` is durable. */
export function stampOf({ id, isCopy, stamps }: DiskHistory): StampedDisk {
  return { id, isCopy, count: stamps.at(-1)!.count }
}
