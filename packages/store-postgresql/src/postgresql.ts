import { checkedOptions, fields, integer, matching, withDefault, withMethods } from '@quorate/base'
import { type Ordering, sharedOrdering, type SharedOrderingOptions } from '@quorate/store'
import type { PostgresqlPool } from './pool.ts'
import { PostgresqlLog } from './postgresql-log.ts'

/** Options of {@link postgresql}. */
export interface PostgresqlOptions extends SharedOrderingOptions {
  /**
   * The application's `pg.Pool`, with at least two connections. The stores on a pool keep one connection between them. End
   * the pool after closing the store.
   */
  readonly pool: PostgresqlPool
  /** The name of the store in the database: 1 to 50 letters, digits, `-`, `_` and `.` */
  readonly name: string
  /**
   * Milliseconds that a request may take, including the wait for a connection. Opening and snapshots get three times as long
   * for each statement.
   * @default 3_000
   */
  readonly requestTimeoutMs?: number
}

const optionsCheck = fields({
  pool: withMethods<PostgresqlPool>('query', 'connect'),
  name: matching<string>(
    'a name of 1 to 50 letters, digits, -, _ and .',
    (given) => typeof given === 'string' && /^[\w.-]{1,50}$/.test(given),
  ),
  requestTimeoutMs: withDefault(integer(100, 600_000), 3_000),
})

/**
 * Keeps the log of a store in PostgreSQL: `openStore(definition, { log: postgresql({ pool, name }) })`.
 *
 * Opening the store creates the tables of {@link schema} if they are missing. Several processes may open the same store.
 *
 * @throws TypeError for invalid options
 */
export function postgresql(options: PostgresqlOptions): Ordering {
  const { pool, name, requestTimeoutMs, ...shared } = options
  const checked = checkedOptions('postgresql', optionsCheck, { pool, name, requestTimeoutMs })
  return sharedOrdering(new PostgresqlLog(pool, name, checked.requestTimeoutMs, shared.random), shared)
}
