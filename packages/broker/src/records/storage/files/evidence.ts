import { join } from 'node:path'
import type { Offset } from '@quorate/base'
import { forEach } from '../../../serial.ts'
import type { CatalogPlace } from './catalog.ts'
import { readFile } from './disk.ts'
import { ifLost } from './disk-errors.ts'
import { directoryOf, segmentFileName } from './layout.ts'
import type { LogState } from './log-state.ts'
import { SideFile } from './side-file.ts'

/** How far a log has ever reached, according to the catalog and the journal. A truncation does not lower it. */
interface Reach {
  epoch: number
  endOffset: Offset
  /** Where the catalog has the log end. */
  readonly listedEnd: Offset
  /** The side files that the catalog lists, each with the length after which batches may have been appended. */
  readonly sides: ReadonlyMap<string, number>
}

const logsAtOnce = 32

/**
 * Compares the segments with a replay. A batch reaches its segment only after the journal, so one that the replay has never met shows
 * that the journal has lost its end.
 */
export class SegmentEvidence {
  readonly #place: CatalogPlace
  readonly #reaches = new Map<LogState, Reach>()
  readonly #hasDirectory: (logName: string) => boolean

  constructor(place: CatalogPlace, hasDirectory: (logName: string) => boolean) {
    this.#hasDirectory = hasDirectory
    this.#place = place
  }

  /** Call it before the first change of a log. One that is damaged already keeps files that nothing lists. */
  add(log: LogState): void {
    if (log.isDamaged) return
    const { segments, endOffset } = log
    const sides = new Map(
      segments.map((one) => [
        segmentFileName(one, 'side'),
        one === segments.at(-1) && !one.isTruncated ? one.sideBytes : Infinity,
      ]),
    )
    this.#reaches.set(log, { epoch: log.epochs.at(-1)?.epoch ?? -1, endOffset, listedEnd: endOffset, sides })
  }

  /** Call it after each change. */
  changed(log: LogState): void {
    const reach = this.#reaches.get(log)
    const epoch = log.epochs.at(-1)?.epoch ?? -1
    if (reach && isBeyond(epoch, log.endOffset, reach))
      Object.assign(reach, { epoch, endOffset: log.endOffset })
  }

  /** Whether one of `logs` has batches that were appended after the last change that is known. */
  async showsLoss(logs: Iterable<LogState>): Promise<boolean> {
    let isShown = false
    await forEach(logs, logsAtOnce, async (log) => {
      const reach = this.#reaches.get(log)
      for (const name of [log.name, log.previousName])
        if (reach && name !== null && !isShown && (await this.#exceeds(name, reach))) isShown = true
    })
    return isShown
  }

  async #exceeds(logName: string, reach: Reach): Promise<boolean> {
    if (!this.#hasDirectory(logName)) return false
    const { disk } = this.#place
    const path = join(this.#place.path, directoryOf(logName))
    for (const { name } of (await disk.list(path).catch(ifLost)) ?? []) {
      const from = reach.sides.get(name) ?? 0
      if (!/^\d{20}(\.\d+)?\.side$/.test(name) || from === Infinity) continue
      const side = new SideFile()
      side.extend(0, (await readFile(disk, join(path, name))) ?? Buffer.alloc(0))
      if (side.chunkCount === 0) continue
      const [first, last] = [side.entries(0)[0]!, side.entries(side.chunkCount - 1).at(-1)!]
      // What a rewrite has left behind begins inside the log, and may end with batches that were truncated long ago.
      const isAppended =
        (from > 0 ? side.byteLength > from : first.baseOffset >= reach.listedEnd) || first.epoch > reach.epoch
      if (isAppended && isBeyond(last.epoch, last.baseOffset + last.count, reach)) return true
    }
    return false
  }
}

function isBeyond(epoch: number, endOffset: Offset, reach: Reach): boolean {
  return (epoch - reach.epoch || endOffset - reach.endOffset) > 0
}
