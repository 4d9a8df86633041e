import { errorCode } from '@quorate/base'
import type { EntryName, LogEntry, SharedLog, StoredSnapshot } from '@quorate/store'
import { connect, type PostgresqlClient, type PostgresqlPool, type PostgresqlResult } from './pool.ts'
import { schema } from './schema.ts'

/** Milliseconds until an answer is taken for lost. */
const answerTimeoutMs = 3_000
/** Pieces of a snapshot that are read at once; each has some 64 KiB. */
const snapshotPieces = 16

const isThere = `select to_regclass('quorate_log') is not null and to_regclass('quorate_snapshots') is not null as made`

/** Two that make the tables at the same time would be in each other's way. */
const makeTables = `select pg_advisory_xact_lock(hashtext('quorate')); ${schema}`

const makeLog = `
  insert into quorate_log (store, number, id, bytes)
  select $1::text, 0, 0, '' where not exists (select from quorate_log where store = $1)
  on conflict do nothing`

/**
 * Whoever is faster makes the key that the others want. The lock keeps the last entry from being dropped meanwhile: what comes
 * behind it might have been there, and be gone. It is synced before the answer, whatever the session says.
 */
const append = `
  insert into quorate_log (store, number, id, bytes)
  select store, number + 1, $4::bigint, $5::bytea from quorate_log
  where store = $1::text and number = $2::bigint and id = $3::bigint for key share
  on conflict do nothing
  returning pg_notify('quorate:' || store, number::text),
    case current_setting('synchronous_commit') when 'off' then set_config('synchronous_commit', 'on', true) end`

const read = `
  select number, id, case when number > $2::bigint then bytes end as bytes from quorate_log
  where store = $1 and number >= $2 order by number limit $3`

const newest = `select number, id from quorate_snapshots where store = $1 order by number desc limit 1`

const pieces = `
  select bytes from quorate_snapshots where store = $1 and number = $2 and piece >= $3 order by piece limit $4`

/** What is asked again and again is planned once in a session: that takes three times as long as to do it. */
const names = new Map([
  [append, 'quorate-append'],
  [read, 'quorate-read'],
])

/**
 * Codes of PostgreSQL that say that a session does not have, or has, a plan that it should: a pooler has changed it. Nothing was done.
 */
const withoutSessions: ReadonlySet<string | undefined> = new Set(['26000', '42P05'])

/** A connection that hears of entries. */
interface Listening {
  readonly client: PostgresqlClient
  /** Gives it up. */
  readonly lose: (error: Error) => void
  /** A query is under way on it. */
  isBusy: boolean
}

/** A log as rows of a table. */
export class PostgresqlLog implements SharedLog {
  readonly maxEntryBytes = 4_195_328
  readonly #pool: PostgresqlPool
  readonly #name: string
  #hasSessions = true
  #listening: Listening | undefined

  constructor(pool: PostgresqlPool, name: string) {
    this.#pool = pool
    this.#name = name
  }

  async open(): Promise<void> {
    const [found] = (await this.#pool.query({ text: isThere })).rows
    if (found?.['made'] !== true) await this.#pool.query({ text: makeTables })
    await this.#query(makeLog)
  }

  /** Behind a pooler that gives each transaction another session, nothing is ever heard. */
  async watch(onAppended: (number: number) => void, signal: AbortSignal): Promise<void> {
    const { promise: ended, resolve, reject } = Promise.withResolvers<void>()
    const client = await connect(this.#pool, reject)
    client.on('end', () => reject(new Error('the server ended the connection')))
    client.on('notification', ({ payload }) => onAppended(Number(payload)))
    signal.addEventListener('abort', () => resolve(), { once: true })
    if (signal.aborted) resolve()
    try {
      await Promise.race([client.query({ text: `listen "quorate:${this.#name}"` }), ended])
      this.#listening = { client, lose: reject, isBusy: false }
      // What was appended before is not heard of.
      onAppended(Infinity)
      await ended
    } finally {
      this.#listening = undefined
      // Nobody else is to get a connection that listens.
      client.release(true)
    }
  }

  async append(after: EntryName, { id, bytes }: LogEntry): Promise<boolean> {
    const { rows } = await this.#queryAtOnce(append, after.number, after.id, id, bufferOf(bytes))
    return rows.length > 0
  }

  /** @param client - a `pg.ClientBase` that has begun a transaction, READ COMMITTED */
  async appendWithin(client: object, after: EntryName, { id, bytes }: LogEntry): Promise<boolean> {
    const values = [this.#name, after.number, after.id, id, bufferOf(bytes)]
    const { rows } = await (client as PostgresqlClient).query({ text: append, values })
    return rows.length > 0
  }

  async read(number: number, count: number): Promise<readonly LogEntry[]> {
    const { rows } = await this.#queryAtOnce(read, number, count)
    return rows.map((row) => {
      const { number: at, id } = nameOf(row)
      return { number: at, id, bytes: (row['bytes'] as Buffer | null) ?? new Uint8Array() }
    })
  }

  async newestSnapshot(): Promise<StoredSnapshot | undefined> {
    const [row] = (await this.#query(newest)).rows
    return row && { at: nameOf(row), pieces: this.#pieces(Number(row['number'])) }
  }

  async saveSnapshot({ number, id }: EntryName, contents: AsyncIterable<Uint8Array>): Promise<void> {
    // Whatever is asked of it then fails.
    const ignore = (): void => undefined
    const client = await connect(this.#pool, ignore)
    const query = (text: string, ...values: unknown[]): Promise<PostgresqlResult> =>
      client.query({ text, values: [this.#name, ...values] })
    try {
      await client.query({ text: 'begin' })
      let piece = 0
      for await (const bytes of contents) {
        const text =
          'insert into quorate_snapshots (store, number, id, piece, bytes) values ($1, $2, $3, $4, $5)'
        await query(`${text} on conflict do nothing`, number, id, piece++, bufferOf(bytes))
      }
      await query('delete from quorate_snapshots where store = $1 and number < $2', number)
      await client.query({ text: 'commit' })
      client.off('error', ignore)
      client.release()
    } catch (error) {
      // What was begun ends with the connection.
      client.release(true)
      throw error
    }
  }

  async deleteBefore(number: number): Promise<void> {
    await this.#query('delete from quorate_log where store = $1 and number < $2', number)
  }

  async close(): Promise<void> {
    // The pool is the caller's.
  }

  async *#pieces(number: number): AsyncGenerator<Uint8Array, void, undefined> {
    for (let piece = 0; ; piece += snapshotPieces) {
      const { rows } = await this.#query(pieces, number, piece, snapshotPieces)
      for (const { bytes } of rows) yield bytes as Buffer
      if (rows.length < snapshotPieces) return
    }
  }

  #query(text: string, ...values: unknown[]): Promise<PostgresqlResult> {
    return this.#queryOn(this.#pool, text, values)
  }

  /**
   * Takes the connection that listens, if it is free: a pool takes its time, and the server's process for this one is woken by
   * every entry anyway.
   */
  async #queryAtOnce(text: string, ...values: unknown[]): Promise<PostgresqlResult> {
    const listening = this.#listening
    if (listening === undefined || listening.isBusy) return this.#query(text, ...values)
    listening.isBusy = true
    try {
      return await this.#queryOn(listening.client, text, values)
    } catch (error) {
      listening.lose(error as Error)
      throw error
    } finally {
      listening.isBusy = false
    }
  }

  async #queryOn(
    connection: Pick<PostgresqlPool, 'query'>,
    text: string,
    values: readonly unknown[],
  ): Promise<PostgresqlResult> {
    const query = { text, values: [this.#name, ...values], query_timeout: answerTimeoutMs }
    const name = this.#hasSessions ? names.get(text) : undefined
    if (name === undefined) return connection.query(query)
    try {
      return await connection.query({ ...query, name })
    } catch (error) {
      if (!withoutSessions.has(errorCode(error))) throw error
      this.#hasSessions = false
      return connection.query(query)
    }
  }
}

function nameOf(row: Readonly<Record<string, unknown>>): EntryName {
  // `pg` gives a bigint as text.
  return { number: Number(row['number']), id: Number(row['id']) }
}

/** `pg` sends only buffers as they are. */
function bufferOf({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength)
}
