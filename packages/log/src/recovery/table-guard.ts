import { basename } from 'node:path'
import { LogError } from '../errors.ts'
import type { KeyText } from '../leveldb/block-keys.ts'
import { checkAccess } from '../leveldb/table-access.ts'
import type { Access } from '../leveldb/table-access.ts'
import { inspectTable } from '../leveldb/table-blocks.ts'
import { verifyTableFile } from '../leveldb/table.ts'
import type { UnauditedTable } from './audit-tables.ts'

/**
 * Checks the tables that were too old for the audit before LevelDB parses them, because a malformed block aborts the process.
 *
 * The first read of a table verifies all of it, and an intact table is then forgotten. In a damaged table, and while a log opens,
 * each read checks only the blocks that it reaches. An iterator also parses the first or last block of tables outside its range;
 * the audit has checked those.
 */
export class TableGuard {
  /** A read has met a malformed block. */
  hasRefused = false
  /** In order of their smallest keys. */
  #tables: readonly UnauditedTable[] = []
  /** For each table, the largest key in it or an earlier one. */
  #reach: readonly KeyText[] = []
  readonly #isIntact = new WeakMap<UnauditedTable, Promise<boolean>>()
  #openings = 0

  constructor(tables: readonly UnauditedTable[]) {
    this.#keep(tables.toSorted((a, b) => (a.smallest < b.smallest ? -1 : 1)))
  }

  /** No table is left to check. */
  get isDone(): boolean {
    return this.#tables.length === 0
  }

  /** Runs a part of an opening, which reads a little of every table and must not verify them all. */
  async opening<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#openings += 1
    try {
      return await work()
    } finally {
      this.#openings -= 1
    }
  }

  /** @returns `undefined` if LevelDB can perform `access` at once @throws LOG_CORRUPT, or what the file system throws */
  check(access: Access): Promise<void> | undefined {
    let tables = this.#overlapping(access.low, access.high)
    if (access.kind === 'get') tables = tables.filter(({ checkedAbove }) => access.low <= checkedAbove)
    if (tables.length === 0) return undefined
    return this.#check(access.kind === 'reverse' ? tables : tables.toReversed(), access)
  }

  /** {@link check} for a compaction, which reads all of each table in its range, and of the tables that overlap those. */
  checkCompaction(low: KeyText, high: KeyText): Promise<void> | undefined {
    for (const { smallest, largest } of this.#overlapping(low, high)) {
      if (smallest < low) return this.checkCompaction(smallest, high)
      if (largest > high) return this.checkCompaction(low, largest)
    }
    return this.check({ kind: 'get', low, high, limit: Infinity })
  }

  async #check(tables: readonly UnauditedTable[], whole: Access): Promise<void> {
    let access = whole
    for (const table of tables) {
      if (table.largest < access.low || table.smallest > access.high) continue
      try {
        // Opening reads all of format 1 anyway.
        if ((this.#openings === 0 || table.isFormat1) && (await this.#verify(table))) this.#forget(table)
        else access = this.#checkBlocks(table, access)
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
        // A compaction has replaced the table.
        this.#forget(table)
      }
    }
  }

  #verify(table: UnauditedTable): Promise<boolean> {
    const known = this.#isIntact.get(table)
    if (known !== undefined) return known
    const isIntact = verifyTableFile(table.path).then((damage) => damage === undefined)
    this.#isIntact.set(table, isIntact)
    // The waiting reads get the error, and the next one tries again.
    isIntact.catch(() => this.#isIntact.delete(table))
    return isIntact
  }

  #checkBlocks({ path, bytes }: UnauditedTable, access: Access): Access {
    let reached = access
    const damage = inspectTable(path, bytes, (blocks) => (reached = checkAccess(blocks, access)))
    if (damage === undefined) return reached
    this.hasRefused = true
    const file = basename(path)
    throw new LogError('LOG_CORRUPT', `${file}: ${damage.detail}`, { kind: 'table', file, ...damage })
  }

  /** The tables with keys from `low` to `high`, in descending order. */
  #overlapping(low: KeyText, high: KeyText): UnauditedTable[] {
    const tables = this.#tables
    let end = tables.length
    for (let start = 0; start < end;) {
      const middle = (start + end) >>> 1
      if (tables[middle]!.smallest <= high) start = middle + 1
      else end = middle
    }
    const found: UnauditedTable[] = []
    for (let at = end - 1; at >= 0 && this.#reach[at]! >= low; at -= 1)
      if (tables[at]!.largest >= low) found.push(tables[at]!)
    return found
  }

  #forget(table: UnauditedTable): void {
    this.#keep(this.#tables.filter((other) => other !== table))
  }

  #keep(tables: readonly UnauditedTable[]): void {
    let reach = ''
    this.#tables = tables
    this.#reach = tables.map(({ largest }) => (reach = largest > reach ? largest : reach))
  }
}
