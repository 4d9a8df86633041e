import { schema } from './schema.ts'

/** SQL with parameters. `$1` is always the name of the store. */
interface Statement {
  readonly text: string
  /** Frequent statements have a name, so that a session plans them once: planning takes three times as long as running. */
  readonly name?: string
}

/** The tables as found when the store was opened. Qualified names keep a caller's `search_path` from redirecting them. */
export interface Tables {
  readonly log: string
  readonly snapshots: string
  /** Distinguishes the prepared statements of tables in different schemas. */
  readonly oid: string
}

/** A page stops before the row that would take it over this size. It always holds one row with bytes. */
const pageBytes = 1_048_576
const pageRows = 256
/** Rows deleted by one statement. */
const deleteRows = 5_000

const qualified = (table: string): string => `(
  select format('%I.%I', nspname, relname) from pg_class join pg_namespace n on n.oid = relnamespace
  where pg_class.oid = to_regclass('${table}'))`

/** Returns {@link Tables}, with nulls for a table that does not exist. */
export const findTables = `
  select ${qualified('quorate_log')} as log, ${qualified('quorate_snapshots')} as snapshots,
    to_regclass('quorate_log')::oid::text as oid`

/** The lock serializes processes that start at the same time. */
export const createTables = `select pg_advisory_xact_lock(hashtext('quorate')); ${schema}`

/** The timeline of the server, which changes when a standby is promoted or a point in time is restored. Null on a standby. */
export const timeline = `case when not pg_is_in_recovery() then ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint end`

/** The id of this row is the timeline on which the store last checked its offsets. No store can have such a name. */
const timelineRow = `store = $1::text || '/timeline' and number = 0`

/**
 * Returns at least one row, which describes the session. `octet_length` does not fetch a value, so rows beyond the page cost
 * little.
 */
function page(log: string, store: string, number: string, more = ''): string {
  return `
    select number, abs(id) as id, case when number > ${number} then bytes end as bytes, last, pg_is_in_recovery() as standby,${more}
      current_setting('transaction_isolation') in ('read committed', 'read uncommitted') as current
    from (select max(number) as last from ${log} where store = ${store}) as tail left join (
      select number, id, bytes, count(*) filter (where number > ${number}) over earlier as place,
        sum(octet_length(bytes)) filter (where number > ${number}) over earlier as total
      from (select * from ${log} where store = ${store} and number >= ${number} order by number limit ${pageRows}) as head
      window earlier as (order by number)
    ) as page on place <= 1 or total <= ${pageBytes}
    order by number`
}

/**
 * Reads a page in a caller's transaction, in one round trip. It first takes the table lock that an append needs, under a
 * `lock_timeout` that it then restores, so that neither this read nor the append can wait indefinitely.
 *
 * @param store - a validated name, which needs no escaping
 */
export function pageWithin({ log }: Tables, store: string, number: number, timeoutMs: number): string {
  return `
    select set_config('quorate.lock_timeout', current_setting('lock_timeout'), true);
    set local lock_timeout = ${Math.min(2 ** 31 - 1, Math.max(1, Math.floor(timeoutMs)))};
    lock table ${log} in row exclusive mode;
    select set_config('lock_timeout', current_setting('quorate.lock_timeout'), true);
    ${page(log, `'${store}'`, String(number))}`
}

/** Makes the commit durable even where the session has `synchronous_commit` off. */
const durably = `case current_setting('synchronous_commit') when 'off' then set_config('synchronous_commit', 'on', true) end`

/** The statements of a log, by name. */
export type Statements = Readonly<
  Record<
    | 'createLog'
    | 'createId'
    | 'readId'
    | 'createTimeline'
    | 'setTimeline'
    | 'append'
    | 'settle'
    | 'read'
    | 'deleteEntries'
    | 'deleteHeartbeats'
    | 'newest'
    | 'pieces'
    | 'addPiece'
    | 'deleteSnapshots',
    Statement
  >
>

/** The statements for `tables`. @param hasTimeline - whether the server reveals its {@link timeline} */
export function statementsFor({ log, snapshots, oid }: Tables, hasTimeline: boolean): Statements {
  const current = `(select ${hasTimeline ? timeline : '0::bigint'})`
  const timelines = ` ${current} as timeline, (select id from ${log} where ${timelineRow}) as accepted,`
  // A session may have prepared the statements of another release.
  const suffix = `${hasTimeline ? 'timeline' : 'plain'}-${oid}`
  return {
    createLog: {
      text: `
        insert into ${log} (store, number, id, bytes)
        select $1::text, 0, 0, '' where not exists (select from ${log} where store = $1)
        on conflict do nothing returning number`,
    },
    // With `$3`, for a new log, it replaces an existing id. Opening an existing log must not wait for a synchronous standby.
    createId: {
      text: `
        insert into ${log} (store, number, id, bytes) values ($1::text || '/id', 0, $2::bigint, '')
        on conflict (store, number) do update set id = excluded.id where $3::boolean
        returning case when $3::boolean then ${durably} else set_config('synchronous_commit', 'local', true) end`,
    },
    readId: { text: `select id::text from ${log} where store = $1::text || '/id' and number = 0` },
    createTimeline: {
      text: `
        insert into ${log} (store, number, id, bytes) select $1::text || '/timeline', 0, ${current}, ''
        where not exists (select from ${log} where ${timelineRow}) on conflict do nothing`,
    },
    setTimeline: {
      text: `update ${log} set id = coalesce($2::bigint, ${current}) where ${timelineRow} returning ${durably}`,
    },
    // The lock on the previous entry keeps it from being deleted with a successor that this writer has not seen. It also marks
    // the next number as taken until the transaction ends: `skip locked` makes a competitor return instead of waiting.
    append: {
      name: `quorate-append-${suffix}`,
      text: `
        insert into ${log} (store, number, id, bytes)
        select store, number + 1, $4::bigint, $5::bytea from ${log}
        where store = $1::text and number = $2::bigint and id = $3::bigint and ${current} = $6::bigint for update skip locked
        on conflict do nothing
        returning pg_notify('quorate:' || store, number::text), ${durably}`,
    },
    // A write that changes nothing. Its commit waits for the synchronous standbys, which then have all earlier commits too.
    settle: {
      text: `
        update ${log} set id = id
        where store = $1 and number = (select min(number) from ${log} where store = $1) returning ${durably}`,
    },
    read: {
      name: `quorate-read-${suffix}-timed`,
      text: page(
        log,
        '$1::text',
        '$2::bigint',
        `${timelines} extract(epoch from clock_timestamp()) as seconds,`,
      ),
    },
    deleteEntries: {
      text: `
        with deleted as (
          delete from ${log} where store = $1
          and number < least($2::bigint, (select min(number) + ${deleteRows} from ${log} where store = $1))
          returning number
        ) select max(number) as last from deleted`,
    },
    // The entry before a gap gets a negative id, so that a writer which has seen nothing later cannot append into the gap.
    deleteHeartbeats: {
      text: `
        with page as (
          select number, octet_length(bytes) <= $4::integer as is_heartbeat from ${log}
          where store = $1 and number >= $2::bigint and number < $3::bigint order by number limit ${deleteRows}
        ), heartbeats as (select number from page where is_heartbeat), sealed as (
          update ${log} set id = -abs(id) where store = $1
          and number = any(array(select number - 1 from heartbeats except select number from heartbeats))
        ), deleted as (
          delete from ${log} where store = $1 and number = any(array(select number from heartbeats))
        ) select max(number) as last from page`,
    },
    newest: { text: `select number, id from ${snapshots} where store = $1 order by number desc limit 1` },
    pieces: {
      text: `
        select bytes from (
          select piece, bytes, sum(octet_length(bytes)) over (order by piece) as total from ${snapshots}
          where store = $1 and number = $2 and piece >= $3::integer and piece < $3::integer + ${pageRows}
        ) as page where piece = $3::integer or total <= ${pageBytes} order by piece`,
    },
    addPiece: {
      text: `
        insert into ${snapshots} (store, number, id, piece, bytes) values ($1, $2, $3, $4, $5)
        on conflict do nothing returning piece`,
    },
    deleteSnapshots: { text: `delete from ${snapshots} where store = $1 and number < $2` },
  }
}
