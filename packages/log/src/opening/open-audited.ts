import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { HardState } from '@quorate/base'
import { syncDirectory } from '@quorate/base/durable-file'
import { readKeys } from '../database.ts'
import type { LogDatabase } from '../database.ts'
import type { DirectoryLayout } from '../disk/layout.ts'
import { openLevel } from '../disk/level.ts'
import type { LevelDatabase } from '../disk/level.ts'
import { scopeOfKey } from '../format/keys.ts'
import type { Scope } from '../format/keys.ts'
import { dropTornRecord } from '../leveldb/manifest.ts'
import type { Manifest } from '../leveldb/manifest.ts'
import type { Finding, RecoveryReport } from '../recovery-report.ts'
import { auditDirectory } from '../recovery/audit.ts'
import type { DirectoryAudit } from '../recovery/audit.ts'
import { damagedError, findingOf, lostWrites } from '../recovery/damage.ts'
import { guardedDatabase } from '../recovery/guarded-database.ts'
import { readHighWater } from '../recovery/high-water.ts'
import { rescueRecords } from '../recovery/rescue.ts'
import { openShadow } from '../recovery/shadow.ts'
import { TableGuard } from '../recovery/table-guard.ts'
import { scrubTables } from '../scrub/scrub-tables.ts'
import type { VerifyTables } from '../scrub/scrub-tables.ts'
import { loadContents } from './contents.ts'
import type { Contents } from './contents.ts'

/** An open database, and what it holds. */
export interface OpenedDatabase extends LevelDatabase {
  readonly contents: Contents | undefined
  readonly recovery: RecoveryReport
  /** False if it is damaged or was opened read-only. */
  readonly isWritable: boolean
  /** The votes in the high-water file. */
  readonly votes: ReadonlyMap<string, HardState>
  /** These three are present if the database is the log's own LevelDB. */
  readonly highWaterPath?: string
  readonly verifyTables?: VerifyTables
  readonly tableGuard?: TableGuard
}

/** What to open, and how closely to check it. */
export interface AuditOptions {
  /** The log to open; `undefined` for the set. */
  readonly name: Scope
  /** Change nothing in the directory. */
  readonly readOnly: boolean
  /** Bytes of tables to verify before LevelDB opens them. */
  readonly maxAuditBytes: number
}

const noHighWater: Finding = {
  kind: 'high-water',
  file: 'high-water',
  detail: 'it is missing or corrupt, so lost writes at the end of the log cannot be detected',
}

/**
 * Audits LevelDB's files, opens the database and loads its contents. If the audit finds anything, or `readOnly` is set,
 * LevelDB works on a shadow directory first, because opening would destroy the evidence.
 *
 * @returns `undefined` if the creation of the log never finished
 * @throws LOG_DAMAGED (nothing can be read), LOG_CORRUPT, LOG_IO, or what LevelDB and the file system throw
 */
export async function openAudited(
  layout: DirectoryLayout,
  options: AuditOptions,
): Promise<OpenedDatabase | undefined> {
  const audit = await auditDirectory(layout.level, options.maxAuditBytes)
  const guard = new TableGuard(audit.unaudited)
  try {
    const opened = await guard.opening(() => openGuarded(layout, options, audit, guard))
    if (!guard.hasRefused) return opened
    await opened?.release()
  } catch (error) {
    if (!guard.hasRefused) throw error
  }
  // The records of a damaged table are rescued only if the audit finds it.
  return openAudited(layout, { ...options, maxAuditBytes: Infinity })
}

async function openGuarded(
  layout: DirectoryLayout,
  { name, readOnly }: AuditOptions,
  { report, readable }: DirectoryAudit,
  tableGuard: TableGuard,
): Promise<OpenedDatabase | undefined> {
  const recorded = await readHighWater(layout.highWater)
  const audited = recorded === undefined ? [...report.findings, noHighWater] : report.findings
  if (readable === undefined) throw damagedError(layout.path, audited)
  const corruptTables = audited
    .flatMap(({ kind, file }) => (kind === 'table' && file !== undefined ? [join(layout.level, file)] : []))
    .filter((file) => existsSync(file))
    .toSorted((a, b) => (a < b ? 1 : -1))
  const verifyTables: VerifyTables = (fromKey) => scrubTables(layout.level, fromKey)

  const load = async (
    { database: level, release }: LevelDatabase,
    isShadow: boolean,
  ): Promise<OpenedDatabase | undefined> => {
    const database = guardedDatabase(level, tableGuard)
    try {
      // LevelDB renames CURRENT and starts a write-ahead log without syncing the directory.
      if (!isShadow) await syncDirectory(layout.level)
      else if (corruptTables.length > 0)
        await rescueRecords(database, scopeOf(readable.manifest, name), corruptTables)
      const contents = await loadContents(database, name, readOnly || audited.length > 0)
      const isEmpty = contents === undefined && !(await holdsAnything(database))
      if (isEmpty && report.findings.length === 0 && (recorded?.mark ?? 0) === 0) {
        await release()
        return undefined
      }
      const mark = { found: contents?.mark ?? 0, recorded: recorded?.mark ?? 0 }
      const lost = contents !== undefined || isEmpty ? lostWrites(mark.found, mark.recorded) : []
      const findings = [...audited, ...lost, ...(contents?.findings ?? [])]
      // Format 1 has no summaries, so only the tables' checksums can show that an old record is gone.
      if (contents?.format === 1 && findings.length === 0 && report.tables.verified < report.tables.live)
        findings.push(...(await findingsOf(verifyTables())))
      return {
        database,
        release,
        contents,
        recovery: { ...report, state: findings.length > 0 ? 'damaged' : report.state, findings, mark },
        isWritable: !isShadow && findings.length === 0,
        votes: recorded?.votes ?? new Map(),
        highWaterPath: layout.highWater,
        verifyTables,
        tableGuard,
      }
    } catch (error) {
      await release()
      throw error
    }
  }

  if (readOnly || audited.length > 0 || report.state === 'torn' || readable.manifest.tornAt !== undefined) {
    const shadow = await load(await openShadow(layout.level, readable), true)
    if (shadow === undefined || readOnly || shadow.recovery.state === 'damaged') return shadow
    await shadow.release()
    await dropTornRecord(layout.level, readable.manifest)
  }
  return load(await openLevel(layout.level), false)
}

/** A directory holds one volume. The manifest has the key range of each table, even of a corrupt one. */
function scopeOf({ tables }: Manifest, name: Scope): Scope {
  for (const { largest } of tables) {
    const found = scopeOfKey(largest)
    if (found !== undefined) return found.scope
  }
  return name
}

export async function holdsAnything(database: LogDatabase): Promise<boolean> {
  return (await readKeys(database, { gte: new Uint8Array(), limit: 1 })).length > 0
}

async function findingsOf(tables: AsyncIterable<number>): Promise<Finding[]> {
  try {
    for await (const _ of tables);
    return []
  } catch (error) {
    return [findingOf(error)]
  }
}

/** Runs `first`, and then `second` even if `first` fails. */
export async function inOrder(first: () => Promise<void>, second: () => Promise<void>): Promise<void> {
  try {
    await first()
  } finally {
    await second()
  }
}
