import { statSync } from 'node:fs'
import { join, sep } from 'node:path'
import { afterOthers } from '@quorate/base/internal'
import { scopeOfKey } from '../format/keys.ts'
import { keyTagBytes, keyText } from '../leveldb/block-keys.ts'
import type { KeyText } from '../leveldb/block-keys.ts'
import type { TableFile } from '../leveldb/manifest.ts'
import { inspectTable } from '../leveldb/table-blocks.ts'
import { verifyTableFile } from '../leveldb/table.ts'
import type { Finding } from '../recovery-report.ts'

/** Tables whose ends are checked between two turns of the event loop. */
const tablesOfStep = 8

/** Which of LevelDB's tables to look at, and how closely. */
export interface TablesToAudit {
  readonly directory: string
  /** What is in the directory. */
  readonly files: ReadonlySet<string>
  readonly tables: readonly TableFile[]
  /** Bytes to read and verify at most, unless a bad table is found: then all are read. */
  readonly maxBytes: number
}

/** A table of which the audit has checked only the indexes, and the first and last block. */
export interface UnauditedTable {
  readonly path: string
  readonly bytes: number
  readonly smallest: KeyText
  readonly largest: KeyText
  /** The keys above this are in the last block, as a segment's summary usually is. */
  readonly checkedAbove: KeyText
  readonly isFormat1: boolean
}

/** What was found. */
export interface TablesAudit {
  readonly findings: readonly Finding[]
  /** The tables that exist with the right length and, if they were read, passed their checksums. */
  readonly good: readonly TableFile[]
  readonly unaudited: readonly UnauditedTable[]
  readonly verified: number
  readonly verifiedBytes: number
}

/** Checks that LevelDB's tables exist with the right length, and verifies the newest block by block, and the ends of the others. */
export async function auditTables(audit: TablesToAudit): Promise<TablesAudit> {
  const bad = new Map<TableFile, Finding>()
  findMissing(audit, bad)
  let [verified, verifiedBytes] = [0, 0]
  const skipped: TableFile[] = []
  const verify = async (table: TableFile): Promise<void> => {
    const file = tableFileName(table, audit.files)
    if (file === undefined || bad.has(table)) return
    const wrong = await verifyTableFile(join(audit.directory, file))
    if (wrong !== undefined) bad.set(table, { kind: 'table', file, ...wrong })
    verified += 1
    verifiedBytes += table.bytes
  }
  for (const table of audit.tables.toSorted((a, b) => b.number - a.number))
    if (verifiedBytes + table.bytes > audit.maxBytes) skipped.push(table)
    else await verify(table)
  const unaudited = bad.size > 0 ? undefined : await checkTableEnds(audit, skipped)
  // What LevelDB is shown of a damaged database must be good: some bytes make it end the process.
  if (unaudited === undefined) for (const table of skipped) await verify(table)
  return {
    findings: [...bad.values()],
    good: audit.tables.filter((table) => !bad.has(table)),
    unaudited: unaudited ?? [],
    verified,
    verifiedBytes,
  }
}

/**
 * Checks what any iterator may parse of `tables`, whatever its range: it positions itself in one table of each level.
 *
 * @returns `undefined` if one of them is damaged
 */
async function checkTableEnds(
  { directory, files }: TablesToAudit,
  tables: readonly TableFile[],
): Promise<UnauditedTable[] | undefined> {
  const checked: UnauditedTable[] = []
  for (const table of tables) {
    const { bytes, smallest, largest } = table
    const path = `${directory}${sep}${tableFileName(table, files)}`
    const damage = inspectTable(path, bytes, (blocks) => {
      blocks.check(0)
      if (blocks.count > 1) blocks.check(blocks.count - 1)
      checked.push({
        path,
        bytes,
        smallest: keyText(smallest, smallest.byteLength - keyTagBytes),
        largest: keyText(largest, largest.byteLength - keyTagBytes),
        checkedAbove: blocks.upperBound(blocks.count - 2),
        isFormat1: scopeOfKey(largest) === undefined,
      })
    })
    if (damage !== undefined) return undefined
    if (checked.length % tablesOfStep === 0) await afterOthers()
  }
  return checked
}

/** LevelDB writes `.ldb`, and still reads the `.sst` of its first releases. `undefined` if there is neither. */
export function tableFileName(table: TableFile, files: ReadonlySet<string>): string | undefined {
  return ['ldb', 'sst'].map((suffix) => `${digits(table)}.${suffix}`).find((file) => files.has(file))
}

/** The finding for a table that does not exist. */
export function missingTable(table: TableFile): Finding {
  return { kind: 'table', file: `${digits(table)}.ldb`, detail: 'the manifest lists it, but it is missing' }
}

function findMissing({ directory, files, tables }: TablesToAudit, bad: Map<TableFile, Finding>): void {
  for (const table of tables) {
    const file = tableFileName(table, files)
    if (file === undefined) {
      bad.set(table, missingTable(table))
      continue
    }
    // Thousands of files: waiting for each takes longer than asking.
    const { size } = statSync(join(directory, file))
    if (size === table.bytes) continue
    const detail = `it is ${size} bytes long, and was written with ${table.bytes}`
    bad.set(table, { kind: 'table', file, position: Math.min(size, table.bytes), detail })
  }
}

function digits({ number }: TableFile): string {
  return String(number).padStart(6, '0')
}
