import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { LogError } from '../errors.ts'
import { auditManifest } from '../leveldb/manifest.ts'
import type { TableFile } from '../leveldb/manifest.ts'
import { verifyTableFile } from '../leveldb/table.ts'
import type { Finding } from '../recovery-report.ts'
import { missingTable, tableFileName } from '../recovery/audit-tables.ts'

/**
 * Verifies every table that LevelDB has now, by reading the files: LevelDB itself does not look at their checksums, and
 * ends the process when some bytes are bad. Tables that a compaction removes meanwhile are skipped; what replaced them
 * was read by LevelDB, and its batches have checksums of their own.
 *
 * @returns the bytes of each table, one after the other
 * @throws LOG_CORRUPT with `details.file` and `details.position`, or what the file system throws
 */
export async function* scrubTables(directory: string): AsyncGenerator<number> {
  for (const table of await tablesOf(directory)) {
    const file = tableFileName(table, new Set(await readdir(directory)))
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
