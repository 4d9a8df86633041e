import { sleep, systemClock } from '@quorate/base'
import { maxRows, printedKey, runningSource } from '@quorate/store/internal'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { ServerError } from '../../../errors.ts'
import { bestStatus, survey, untilSpare } from '../../../store/survey.ts'
import { progressView, rowsView, surveyView, tablesView } from '../../../store/views.ts'
import { clusterCommand, type ClusterCommandOptions, numberFrom, waitingAt } from '../../cluster-command.ts'
import type { Terminal } from '../../terminal.ts'
import { type Connection, show, withStore } from './connection.ts'

type Key = (string | number)[]

interface StatusCommand extends ClusterCommandOptions {
  readonly wait?: true
  readonly timeout: number
}

interface RowsCommand extends ClusterCommandOptions {
  readonly projection?: string
  readonly key?: readonly string[]
  readonly after?: Key
  readonly limit: number
  readonly allowStale?: true
}

/** Adds `status`, `rows` and `purge`. */
export function addRunningCommands(store: Command, terminal: Terminal): void {
  clusterCommand(store.command('status'))
    .description('show the role, the progress and the problems of each node')
    .option('--wait', 'first wait until one more node may stop')
    .addOption(
      new Option('--timeout <seconds>', 'how long to wait; it implies --wait')
        .argParser(numberFrom(0))
        .default(600)
        .implies({ wait: true }),
    )
    .action((options: StatusCommand) =>
      withStore(options, terminal, async ({ client, options: { peers } }) => {
        const found = await (options.wait
          ? untilSpare(client, peers, 1_000 * options.timeout, waitingAt(terminal))
          : survey(client, peers))
        show(terminal, options, found, () => surveyView(found))
      }),
    )
  clusterCommand(store.command('rows'))
    .description('print the rows of a table, or list the tables')
    .argument('[table]', 'its name in the definition; in a scope, scope.name')
    .option('--projection <name>', 'the projection that has the table')
    .option(
      '--key <value>',
      'only rows whose key starts with this field; repeat it for further fields',
      (value, earlier: readonly string[] | undefined) => [...(earlier ?? []), value],
    )
    .option('--after <key>', 'only rows after this key, which is a JSON array of its fields', parseKey)
    .option('--limit <count>', 'the most rows to print', numberFrom(1), 100)
    .option('--allow-stale', 'read what the node has, which needs no leader')
    .action((table: string | undefined, options: RowsCommand) =>
      withStore(options, terminal, (connection) => printRows(table, options, connection, terminal)),
    )
  clusterCommand(store.command('purge'))
    .description('remove erased and deleted data from the files of every member, and wait for that')
    .action((options: ClusterCommandOptions) =>
      withStore(options, terminal, (connection) => purge(options, connection, terminal)),
    )
}

async function printRows(
  table: string | undefined,
  command: RowsCommand,
  { options }: Connection,
  terminal: Terminal,
): Promise<void> {
  const { projection, key = [], limit, allowStale = false } = command
  await using source = runningSource(options)
  if (table === undefined) {
    if (key.length > 0 || command.after)
      throw new ServerError('USAGE', '--key and --after need a table', 'Name the table')
    const tables = (await source.reads.tables()).filter(
      (each) => projection === undefined || each.projection === projection,
    )
    return show(terminal, command, tables, () => tablesView(tables))
  }
  const read = (left: number, after: Key | undefined) =>
    source.reads.rows({ table, projection, key: [...key], after, limit: Math.min(left, maxRows), allowStale })
  let page = await read(limit, command.after)
  const { offset, fields, rows } = page
  while (page.next !== undefined && rows.length < limit) {
    terminal.report?.(`read ${rows.length} rows`)
    page = await read(limit - rows.length, page.next)
    rows.push(...page.rows)
  }
  show(terminal, command, { offset, fields, rows, hasMore: page.hasMore }, () => rowsView({ fields, rows }))
  if (page.offset !== offset)
    terminal.warn?.(
      `the store changed during the read: the rows are from offsets ${offset} to ${page.offset}`,
    )
  if (page.hasMore && !command.json)
    terminal.warn?.(
      page.next
        ? 'the table has more rows; raise --limit, or use --key'
        : 'the table has more rows, which have no order to page by; use --key',
    )
}

function parseKey(text: string): Key {
  const key = printedKey.safeParse(text)
  if (key.success) return key.data
  throw new InvalidArgumentError('Expected a JSON array of strings and numbers, such as ["eu",7].')
}

async function purge(
  command: ClusterCommandOptions,
  { client, options }: Connection,
  terminal: Terminal,
): Promise<void> {
  const [startMs, done] = [systemClock.now(), new AbortController()]
  const reportProgress = async (report: (text: string) => void): Promise<void> => {
    for (; ; await sleep(systemClock, 1_000, done.signal)) {
      const status = bestStatus((await survey(client, options.peers)).nodes)
      if (!done.signal.aborted) report(progressView(status))
    }
  }
  // The progress needs a right of its own, and the purge reports every failure that matters.
  if (terminal.report) reportProgress(terminal.report).catch(() => undefined)
  await client.purge({ signal: terminal.signal }).finally(() => done.abort())
  const durationMs = Math.round(systemClock.now() - startMs)
  show(
    terminal,
    command,
    { durationMs },
    () => 'the purge is complete; backups and the archive still have what they had',
  )
}
