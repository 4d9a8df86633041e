import type { Cancel } from '@quorate/base'
import type { Host } from '../server/extension.ts'
import type { TableStorage } from './table-storage.ts'

const intervalMs = 1_000

/** Keeps the gauges of a server's retained events current, until it is cancelled. */
export function watchEvents(storage: TableStorage, { clock, metrics }: Host): Cancel {
  const last: { bytes?: number; seconds?: number } = {}
  let cancel: Cancel
  const measure = (): void => {
    let bytes = 0
    let oldestMs = Infinity
    for (const { feed } of storage.replicas) {
      const { start, end, offset, oldest } = feed.log.bounds
      if (start === end) continue
      bytes += offset - oldest.offset
      oldestMs = Math.min(oldestMs, oldest.wallMs)
    }
    const seconds = Math.max(0, Math.floor((clock.wallTime() - oldestMs) / 1_000))
    if (bytes !== last.bytes) metrics.set('shard_event_bytes', (last.bytes = bytes))
    if (seconds !== last.seconds) metrics.set('shard_oldest_event_age_seconds', (last.seconds = seconds))
    cancel = clock.setTimer(intervalMs, measure)
  }
  measure()
  return () => cancel()
}
