import { once } from 'node:events'
import { errorCode, type Logger, type Random, systemClock, systemRandom } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import {
  type EntryName,
  type LogEntry,
  type LogPage,
  type PagedSharedLog,
  type StoredSnapshot,
  StoreError,
  type TransactionPage,
} from '@quorate/store'
import { assertPrimary, Connections } from './connections.ts'
import { listen } from './listener.ts'
import type { PostgresqlClient, PostgresqlPool, PostgresqlQuery, PostgresqlResult } from './pool.ts'
import {
  createTables,
  findTables,
  pageWithin,
  type Statements,
  statementsFor,
  type Tables,
  timeline,
} from './statements.ts'

/** Opening, snapshots and deletions get this multiple of the request timeout for each statement. */
const slowFactor = 3

/** SQLSTATE classes: not supported, undefined function or no privilege, and not in the required state. */
const unsupported = /^(0A|42|55)...$/

/** SQLSTATEs: no privilege, also by a row security policy, and a full disk. */
const unwritable = /^(42501|53100)$/

/** An append of this process whose commit PostgreSQL has not confirmed. */
interface Unconfirmed {
  readonly number: number
  /** Settles with the latest attempt. */
  readonly attempt: Promise<unknown>
}

/** A log stored as rows of a table. */
export class PostgresqlLog implements PagedSharedLog {
  readonly maxEntryBytes = 4_195_328
  readonly name: string
  storeId: string | undefined
  readonly #pool: PostgresqlPool
  readonly #random: Random
  readonly #connections: Connections
  readonly #timeoutMs: number
  /** By entry id. */
  readonly #unconfirmed = new Map<number, Unconfirmed>()
  /** The timeline of the server at the last read, and the one that the store has accepted. */
  #timelines = { current: 0, accepted: 0 }
  /** How many reads have begun, and how many of them are not newer than `#timelines`. */
  readonly #reads = { begun: 0, outdated: 0 }
  /** The lead of the server's clock over this process's monotonic one, at the last read. */
  #leadMs: number | undefined
  #found: { readonly tables: Tables; readonly statements: Statements } | undefined

  constructor(pool: PostgresqlPool, name: string, timeoutMs: number, random: Random = systemRandom) {
    this.#random = random
    this.#pool = pool
    this.#connections = new Connections(pool)
    this.name = name
    this.#timeoutMs = timeoutMs
  }

  get mayBeRolledBack(): boolean {
    return this.#timelines.current !== this.#timelines.accepted
  }

  wallTime(): number | undefined {
    return this.#leadMs === undefined ? undefined : systemClock.now() + this.#leadMs
  }

  async open(context?: { readonly logger: Logger }): Promise<void> {
    const hasTimeline = await this.#revealsTimeline(context?.logger)
    this.storeId = await this.#connections.transaction(slowFactor * this.#timeoutMs, async (query) => {
      let [found] = (await query({ text: findTables })).rows
      if (found?.['log'] === null || found?.['snapshots'] === null) {
        await query({ text: createTables })
        ;[found] = (await query({ text: findTables })).rows
      }
      const tables = found as unknown as Tables
      this.#found = { tables, statements: statementsFor(tables, hasTimeline) }
      const isNew = (await query(this.#bind('createLog'))).rows.length > 0
      if (hasTimeline) await query(this.#bind('createTimeline'))
      // A deleted store of this name may have left its timeline behind.
      if (hasTimeline && isNew) await query(this.#bind('setTimeline', null))
      return this.#identify(query, isNew, context?.logger)
    })
  }

  async acceptRollback(): Promise<void> {
    const { current } = this.#timelines
    await this.#connections.transaction(this.#timeoutMs, (query) => query(this.#bind('setTimeline', current)))
    this.#timelines = { ...this.#timelines, accepted: current }
    this.#reads.outdated = this.#reads.begun
  }

  /** No notification arrives through a pooler in transaction mode. */
  async watch(onAppended: (number: number) => void, signal: AbortSignal): Promise<void> {
    // Keeping the only connection would starve the application, so such a store polls.
    if ((this.#pool as { readonly options?: { readonly max?: number } }).options?.max === 1)
      await once(signal, 'abort')
    else {
      const subscriber = (payload: string | undefined): void => onAppended(Number(payload ?? Infinity))
      await listen(this.#pool, `quorate:${this.name}`, subscriber, { timeoutMs: this.#timeoutMs, signal })
    }
  }

  async append(after: EntryName, { number, id, bytes }: LogEntry): Promise<boolean> {
    const isFirstAttempt = !this.#unconfirmed.has(id)
    const { current } = this.#timelines
    const attempt = this.#query('append', after.number, after.id, id, bufferOf(bytes), current).then(
      ({ rows }) => {
        if (rows.length > 0 || isFirstAttempt) this.#unconfirmed.delete(id)
        return rows.length > 0
      },
    )
    this.#unconfirmed.set(id, { number, attempt })
    return attempt
  }

  /** @param client - a `pg.ClientBase` in a READ COMMITTED transaction */
  async appendWithin(client: object, after: EntryName, { id, bytes }: LogEntry): Promise<boolean> {
    const { accepted } = this.#timelines
    const { text, values = [] } = this.#bind('append', after.number, after.id, id, bufferOf(bytes), accepted)
    const { rows } = await (client as PostgresqlClient).query({ text, values })
    return rows.length > 0
  }

  async readWithin(client: object, number: number, timeoutMs: number): Promise<TransactionPage> {
    const text = pageWithin(this.#opened.tables, this.name, number, timeoutMs)
    // `pg` returns one result for each statement.
    const results = [await (client as PostgresqlClient).query({ text })].flat()
    return pageOf(assertPrimary(results.at(-1) as PostgresqlResult))
  }

  async readPage(number: number): Promise<LogPage> {
    const sequence = ++this.#reads.begun
    const result = await this.#query('read', number)
    const page = pageOf(result)
    this.#leadMs = 1_000 * Number(result.rows[0]?.['seconds']) - systemClock.now()
    // A late response could undo an acceptance, and the offsets would advance again. Each append checks the timeline itself.
    if (sequence > this.#reads.outdated) {
      this.#reads.outdated = sequence
      const current = Number(result.rows[0]?.['timeline'])
      this.#timelines = { current, accepted: current && Number(result.rows[0]?.['accepted'] ?? current) }
    }
    if (this.#unconfirmed.size > 0) await this.#settle(page.entries, number)
    return page
  }

  async newestSnapshot(): Promise<StoredSnapshot | undefined> {
    const [row] = (await this.#query('newest')).rows
    return row && { at: nameOf(row), pieces: this.#pieces(Number(row['number'])) }
  }

  saveSnapshot({ number, id }: EntryName, contents: AsyncIterable<Uint8Array>): Promise<void> {
    return this.#connections.transaction(slowFactor * this.#timeoutMs, async (query) => {
      let piece = 0
      for await (const bytes of contents) {
        const { rows } = await query(this.#bind('addPiece', number, id, piece++, bufferOf(bytes)))
        // Another process has committed the same snapshot.
        if (rows.length === 0) return
      }
      await query(this.#bind('deleteSnapshots', number))
    })
  }

  async deleteBefore(number: number): Promise<void> {
    for (let last = -1; last < number - 1;) {
      const deletion = this.#bind('deleteEntries', number)
      const { rows } = await this.#connections.transaction(slowFactor * this.#timeoutMs, (query) =>
        query(deletion),
      )
      last = Number(rows[0]?.['last'] ?? number)
    }
  }

  async deleteHeartbeats(from: number, before: number, maxBytes: number): Promise<void> {
    for (let next = from; next < before;) {
      const deletion = this.#bind('deleteHeartbeats', next, before, maxBytes)
      const { rows } = await this.#connections.transaction(slowFactor * this.#timeoutMs, (query) =>
        query(deletion),
      )
      next = Number(rows[0]?.['last'] ?? before) + 1
    }
  }

  async close(): Promise<void> {
    // The application owns the pool.
  }

  /**
   * A commit that was waiting for a synchronous standby becomes visible when its backend or the server restarts, although the
   * standby lacks it. So before this process reads back its own unconfirmed entry, and acknowledges the commands in it, it
   * commits again.
   */
  async #settle(entries: readonly LogEntry[], after: number): Promise<void> {
    const own = entries.filter(({ id, number }) => number > after && this.#unconfirmed.has(id))
    await Promise.allSettled(own.map(async ({ id }) => this.#unconfirmed.get(id)?.attempt))
    if (own.some(({ id }) => this.#unconfirmed.has(id))) {
      const { rows } = await this.#connections.transaction(this.#timeoutMs, (query) =>
        query(this.#bind('settle')),
      )
      if (rows.length === 0)
        throw new StoreError(
          'STORE_LOG_UNAVAILABLE',
          'the log was truncated while an append was being confirmed',
        )
    }
    const last = entries.at(-1)?.number ?? after
    for (const [id, { number }] of this.#unconfirmed) if (number <= last) this.#unconfirmed.delete(id)
  }

  /**
   * Reads the store's id, and first creates it if necessary. The insert waits for that of another process, so both read the same id.
   *
   * @param isNew - this transaction has created the log. A deleted store of this name may have left its id behind
   * @returns undefined if the store has none, and this process cannot write one
   */
  async #identify(
    query: (query: PostgresqlQuery) => Promise<PostgresqlResult>,
    isNew: boolean,
    logger: Logger | undefined,
  ): Promise<string | undefined> {
    const read = async () => (await query(this.#bind('readId'))).rows[0]?.['id'] as string | undefined
    const known = isNew ? undefined : await read()
    if (known !== undefined) return known
    await query({ text: 'savepoint id' })
    try {
      await query(this.#bind('createId', Math.floor(this.#random() * 2 ** 53), isNew))
    } catch (err) {
      if (!unwritable.test(errorCode(err) ?? '')) throw err
      await query({ text: 'rollback to savepoint id' })
      logger?.info({ err }, 'cannot give the store an id, so clients cannot tell it from another store')
    }
    return read()
  }

  /** Some hosted and compatible servers lack the functions, or deny them. */
  async #revealsTimeline(logger: Logger | undefined): Promise<boolean> {
    try {
      await this.#connections.query({ text: `select ${timeline}` }, slowFactor * this.#timeoutMs)
      return true
    } catch (err) {
      if (!unsupported.test(errorCode(err) ?? '')) throw err
      logger?.warn({ err }, 'the server does not reveal its timeline; call advanceStore after each failover')
      return false
    }
  }

  async *#pieces(number: number): AsyncGenerator<Uint8Array, void, undefined> {
    for (let piece = 0; ;) {
      const { rows } = await this.#query('pieces', number, piece)
      if (rows.length === 0) return
      for (const { bytes } of rows) yield bytes as Buffer
      piece += rows.length
    }
  }

  get #opened(): { readonly tables: Tables; readonly statements: Statements } {
    assertInvariant(this.#found !== undefined, 'the log is opened before it is used')
    return this.#found
  }

  #bind(statement: keyof Statements, ...values: unknown[]): PostgresqlQuery {
    return { ...this.#opened.statements[statement], values: [this.name, ...values] }
  }

  #query(statement: keyof Statements, ...values: unknown[]): Promise<PostgresqlResult> {
    return this.#connections.query(this.#bind(statement, ...values), this.#timeoutMs)
  }
}

function pageOf({ rows }: PostgresqlResult): TransactionPage {
  const entries = rows
    .filter((row) => row['number'] !== null)
    .map((row) => Object.assign(nameOf(row), { bytes: (row['bytes'] as Buffer | null) ?? new Uint8Array() }))
  const hasMore = (entries.at(-1)?.number ?? Infinity) < Number(rows[0]?.['last'])
  return { entries, hasMore, isCurrent: rows[0]?.['current'] === true }
}

function nameOf(row: Readonly<Record<string, unknown>>): EntryName {
  // `pg` returns a bigint as text.
  return { number: Number(row['number']), id: Number(row['id']) }
}

/** `pg` sends only a Buffer as binary. */
function bufferOf({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength)
}
