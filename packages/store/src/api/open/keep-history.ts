import type { Offset } from '@quorate/base'
import type { Log } from '@quorate/log'

/** The offset of the first segment that is needed to retain the last `bytes` of `log`. */
export function startOfLast({ segments, startOffset }: Log, bytes: number): Offset {
  let kept = 0
  return segments.findLast((segment) => (kept += segment.bytes) >= bytes)?.baseOffset ?? startOffset
}
