import type { Offset, RaftLog } from '@quorate/base'
import type { Log } from '@quorate/log'

/** Wraps `log` to retain its last `bytes` after a compaction. */
export function keepHistory(log: Log, bytes: number): RaftLog {
  return {
    get startOffset() {
      return log.startOffset
    },
    get endOffset() {
      return log.endOffset
    },
    get epochs() {
      return log.epochs
    },
    get hardState() {
      return log.hardState
    },
    write: (write) => log.write(write),
    read: (from, options) => log.read(from, options),
    deleteBefore: (offset) => log.deleteBefore(Math.min(offset, startOfLast(log, bytes))),
    reset: (offset, epoch) => log.reset(offset, epoch),
    close: () => log.close(),
  }
}

/** Where the segments begin that hold the last `bytes`. */
function startOfLast({ segments, startOffset }: Log, bytes: number): Offset {
  let kept = 0
  return segments.findLast((segment) => (kept += segment.bytes) >= bytes)?.baseOffset ?? startOffset
}
