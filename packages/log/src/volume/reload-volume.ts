import { LogError } from '../errors.ts'
import { loadVolume } from './load-volume.ts'
import type { Volume } from './volume.ts'

/**
 * Updates `volume` in place after another opener's housekeeping, which seals, moves and drops segments, but adds or removes no log.
 *
 * @throws LOG_CORRUPT, LOG_IO; `volume` is then unchanged
 */
export async function reloadVolume(volume: Volume): Promise<void> {
  const { volume: loaded, findings } = await loadVolume(volume.database, volume.scope)
  if (findings.length > 0) throw new LogError('LOG_CORRUPT', findings[0]!.detail, { findings })
  volume.segment = loaded.segment
  volume.segmentBytes = loaded.segmentBytes
  volume.isRecovered = loaded.isRecovered
  volume.dropping = loaded.dropping
  volume.sealed.clear()
  for (const [segment, sealed] of loaded.sealed) volume.sealed.set(segment, sealed)
  volume.chunkCounts.clear()
  volume.changed.clear()
  for (const [name, log] of volume.logs) {
    const stored = loaded.logs.get(name)!
    const before = log.state
    log.state = log.planned = stored.state
    log.home = stored.home
    log.checkpointHome = stored.checkpointHome
    log.revision += 1
    if (loaded.changed.has(stored)) volume.changed.add(log)
    for (const observer of log.observers) observer.written(before, undefined)
  }
}
