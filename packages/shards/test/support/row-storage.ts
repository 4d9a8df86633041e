import { afterOthers } from '@quorate/base/internal'
import type { ShardInstallation, ShardReplica, ShardStorage } from '../../src/index.ts'

/** `add` inserts a row and `drop` deletes the last. `fail` breaks a constraint. */
export type RowChange = 'add' | 'drop' | 'fail'

export type Mistake =
  | 'applies without a transaction'
  | 'has one staging area for all replicas'
  | 'pages through live rows in a snapshot'
  | 'has one transaction for all replicas'
  | 'clears the live data in an abort'
  | 'keeps what an interrupted installation has left'
  | 'lists from memory'
  | 'limits the changes in one call'
  | 'derives its sequence counter from the rows of a snapshot'
  | 'keeps its own sequence counter in an installation'

interface Table {
  ids: number[]
  lastId: number
  version?: Uint8Array
}

const pageRows = 100

/** Tables with generated ids, as in SQL. It is correct unless it is given a mistake. */
export class RowStorage implements ShardStorage<RowChange, number, null, number[]> {
  readonly tables = new Map<string, Table>()
  readonly #staging = new Map<string, Table>()
  readonly #mistake: Mistake | undefined
  readonly #opened = new Set<string>()
  #isInTransaction = false

  constructor(mistake?: Mistake) {
    this.#mistake = mistake
  }

  list(): string[] {
    return [...(this.#mistake === 'lists from memory' ? this.#opened : this.tables.keys())]
  }

  remove(key: string): void {
    this.tables.delete(key)
    this.#opened.delete(key)
  }

  async open(key: string): Promise<ShardReplica<RowChange, number, null, number[]>> {
    const table = this.tables.getOrInsertComputed(key, () => ({ ids: [], lastId: 0 }))
    this.#opened.add(key)
    return {
      version: () => table.version,
      query: () => table.ids,
      apply: (changes, version) => this.#apply(table, changes, version),
      snapshot: () => ({ version: table.version, chunks: this.#pages(table) }),
      install: (version) => this.#install(key, table, version),
    }
  }

  async #apply(table: Table, changes: readonly RowChange[], version: Uint8Array): Promise<number[]> {
    if (this.#mistake === 'limits the changes in one call' && changes.length > 999)
      throw new Error('too many SQL variables')
    if (this.#mistake === 'has one transaction for all replicas' && this.#isInTransaction)
      throw new Error('cannot start a transaction within a transaction')
    this.#isInTransaction = true
    await afterOthers()
    this.#isInTransaction = false
    const next = this.#mistake === 'applies without a transaction' ? table : structuredClone(table)
    const results = changes.map((change) => {
      if (change === 'fail') throw new Error('constraint failed')
      if (change === 'drop') return next.ids.pop() ?? 0
      next.ids.push(++next.lastId)
      return next.lastId
    })
    Object.assign(table, next, { version })
    return results
  }

  *#pages(table: Table): Generator<Uint8Array> {
    const view = this.#mistake === 'pages through live rows in a snapshot' ? table : structuredClone(table)
    for (let start = 0, isLast = false; !isLast; start += pageRows) {
      const ids = view.ids.slice(start, start + pageRows)
      isLast = ids.length < pageRows
      yield Buffer.from(JSON.stringify({ ids, lastId: view.lastId }))
    }
  }

  #install(key: string, table: Table, version: Uint8Array): ShardInstallation {
    const area = this.#mistake === 'has one staging area for all replicas' ? '' : key
    const staged = (): Table => this.#staging.get(area) ?? { ids: [], lastId: 0 }
    if (this.#mistake !== 'keeps what an interrupted installation has left') this.#staging.delete(area)
    return {
      write: (chunk) => {
        const { ids, lastId } = JSON.parse(Buffer.from(chunk).toString()) as Table
        this.#staging.set(area, { ids: [...staged().ids, ...ids], lastId })
      },
      commit: () => {
        const next = staged()
        if (this.#mistake === 'derives its sequence counter from the rows of a snapshot')
          next.lastId = next.ids.at(-1) ?? 0
        if (this.#mistake === 'keeps its own sequence counter in an installation')
          next.lastId = Math.max(table.lastId, next.lastId)
        Object.assign(table, next, { version })
        this.#staging.delete(area)
      },
      abort: () => {
        if (this.#mistake === 'clears the live data in an abort') table.ids = []
        this.#staging.delete(area)
      },
    }
  }
}
