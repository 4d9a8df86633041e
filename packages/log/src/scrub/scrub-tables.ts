import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { LogError } from '../errors.ts'
import { keyTagBytes } from '../leveldb/block-keys.ts'
import { auditManifest } from '../leveldb/manifest.ts'
import type { TableFile } from '../leveldb/manifest.ts'
import { verifyTableFile } from '../leveldb/table.ts'
import type { Finding } from '../recovery-report.ts'
import { missingTable, tableFileName } from '../recovery/audit-tables.ts'

/** {@link scrubTables} for one directory. */
export type VerifyTables = (fromKey?: Uint8Array) => AsyncIterable<number>

/**
 * Verifies every table that LevelDB has now, by reading the files: LevelDB itself does not look at their checksums, and
 * ends the process when some bytes are bad. Tables that a compaction removes meanwhile are skipped; what replaced them
 * was read by LevelDB, and its batches have checksums of their own.
 *
 * @param fromKey Limits it to the tables that a compaction of this key and the later ones can read.
 * @returns the bytes of each table, one after the other
 * @throws LOG_CORRUPT with `details.file` and `details.position`, or what the file system throws
 */
export async function* scrubTables(directory: string, fromKey?: Uint8Array): AsyncGenerator<number> {
  const tables = await tablesOf(directory)
  const files = new Set(await readdir(directory))
  for (const table of fromKey === undefined ? tables : reachedFrom(fromKey, tables)) {
    const file = tableFileName(table, files)
    const bad = file === undefined ? 'gone' : await verifyTableFile(join(directory, file)).catch(ifGone)
    if (bad === 'gone') {
      // LevelDB removes a table from the manifest before it deletes the file.
      if ((await tablesOf(directory)).some(({ number }) => number === table.number))
        throw corrupt(missingTable(table))
      continue
    }
    if (bad !== undefined) throw corrupt({ kind: 'table', file: file!, ...bad })
    yield table.bytes
  }
}

/** The tables with keys from `key` on, and those that overlap them. */
function* reachedFrom(key: Uint8Array, tables: readonly TableFile[]): Generator<TableFile> {
  let from = key
  for (const table of tables.toSorted((a, b) => Buffer.compare(b.largest, a.largest))) {
    if (Buffer.compare(table.largest, from) < 0) return
    const smallest = table.smallest.subarray(0, -keyTagBytes)
    if (Buffer.compare(smallest, from) < 0) from = smallest
    yield table
  }
}

async function tablesOf(directory: string): Promise<readonly TableFile[]> {
  const { manifest, finding } = await auditManifest(directory)
  if (manifest === undefined) throw corrupt(finding)
  return manifest.tables
}

function corrupt(finding: Finding): LogError {
  return new LogError('LOG_CORRUPT', `${finding.file}: ${finding.detail}`, { ...finding })
}

function ifGone(error: unknown): 'gone' {
  if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 'gone'
  throw error
}
