import type { Clock } from '@quorate/base'
import { syncDirectory } from '@quorate/base/durable-file'
import { type DatabaseOptions, Level } from 'level'
import { type DirectoryLayout, layoutOf } from '../disk/layout.ts'
import type { LogError } from '../errors.ts'
import { dropTornRecord } from '../leveldb/manifest.ts'
import { auditDirectory } from '../recovery/audit.ts'
import { damagedError, lostWrites } from '../recovery/damage.ts'
import { HighWater, readHighWater, writeHighWater } from '../recovery/high-water.ts'
import { checkForLevel, guarded, makeLevel, writableDirectory } from './directory.ts'
import { inOrder } from './open-audited.ts'

type TextLevel = Level<string, Buffer>

/** A LevelDB that holds no log, but has a log's directory, lock, audit and high-water file. */
export interface AuditedLevel {
  /** For reads. The key `mark` is reserved. */
  readonly level: TextLevel
  /** Writes a batch durably. The caller must not overlap two writes, or begin one after a failed one. */
  readonly write: (batch: ReturnType<TextLevel['batch']>) => Promise<void>
  readonly release: () => Promise<void>
}

interface AuditedLevelOptions {
  readonly tuning: DatabaseOptions<string, Buffer>
  readonly clock: Clock
  /** The high-water file cannot be written. `isFinal` if that has lasted too long. */
  readonly onFailure: (error: LogError, isFinal: boolean) => void
}

const markKey = 'mark'
const intervalMs = 1_000

/**
 * Opens or creates it. It verifies every file first, because a compaction would give a damaged table new checksums.
 *
 * @throws LOG_DAMAGED with `details.findings`, LOG_EXISTS, LOG_LOCKED, LOG_NOT_WRITABLE, LOG_IO
 */
export async function openAuditedLevel(path: string, options: AuditedLevelOptions): Promise<AuditedLevel> {
  const layout = layoutOf(await writableDirectory(path))
  return guarded(layout, async () => {
    if (!(await checkForLevel(layout))) await makeLevel(layout)
    const { report, readable } = await auditDirectory(layout.level, Infinity)
    if (report.findings.length > 0 || readable === undefined) throw damagedError(path, report.findings)
    await dropTornRecord(layout.level, readable.manifest)
    const level: TextLevel = new Level(layout.level, {
      ...options.tuning,
      valueEncoding: 'buffer',
      createIfMissing: false,
    })
    await level.open()
    try {
      // LevelDB renames CURRENT and starts a write-ahead log without syncing the directory.
      await syncDirectory(layout.level)
      return marking(level, await checkedMark(level, layout), layout, options)
    } catch (error) {
      await level.close()
      throw error
    }
  })
}

async function checkedMark(level: TextLevel, { path, highWater }: DirectoryLayout): Promise<number> {
  const found = Number(String((await level.get(markKey)) ?? 0))
  const recorded = await readHighWater(highWater)
  if (recorded === undefined && found === 0) await writeHighWater(highWater, { mark: 0, votes: new Map() })
  else if (recorded === undefined)
    throw damagedError(path, [{ kind: 'high-water', file: 'high-water', detail: 'it is missing or corrupt' }])
  else if (!(found >= recorded.mark)) throw damagedError(path, lostWrites(found, recorded.mark))
  return found
}

/** Each batch carries the next mark, so no mark needs a write of its own. */
function marking(
  level: TextLevel,
  storedMark: number,
  { highWater: path }: DirectoryLayout,
  { clock, onFailure }: AuditedLevelOptions,
): AuditedLevel {
  let mark = storedMark
  const highWater = new HighWater({
    path,
    votes: [],
    putMark: async () => mark,
    intervalMs,
    clock,
    onFailure,
  })
  const recordLast = async (): Promise<void> => {
    await highWater.stop()
    if (highWater.isDirty)
      await highWater.record(mark).catch((error: unknown) => onFailure(error as LogError, false))
  }
  return {
    level,
    async write(batch) {
      await batch.put(markKey, Buffer.from(String(mark + 1))).write({ sync: true })
      mark += 1
      highWater.written()
    },
    release: () => inOrder(recordLast, () => level.close()),
  }
}
