import { errorCode } from '@quorate/base'
import { connectStore } from '@quorate/store'
import { inspectEvents, jsonOfEvent, parseTime } from '@quorate/store/internal'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { parseBootstrap } from '../../client/bootstrap.ts'
import { readAccess } from '../../client/cluster-access.ts'
import { ServerError } from '../../errors.ts'
import { escapeControls } from '../../render/escape.ts'
import { withBootstrap } from '../cluster-command.ts'
import type { Terminal } from '../terminal.ts'
import { diagnosed } from './store/connection.ts'
import { offset } from './stored.ts'

interface EventsCommand {
  readonly bootstrap?: string
  readonly commandConfig?: string
  readonly path?: string
  readonly tag?: readonly string[]
  readonly type?: readonly string[]
  readonly since?: number
  readonly until?: number
  readonly after?: number
  readonly limit?: number
  readonly backwards?: true
  readonly follow?: true
  readonly allowStale?: true
  readonly json?: true
}

const collect = (value: string, earlier: readonly string[] = []): string[] => [...earlier, value]

/** Adds the command that shows the events of any store with a permanent history. */
export function addEventsCommand(program: Command, terminal: Terminal): void {
  withBootstrap(program.command('events'), { isOptional: true })
    .description("list or follow the events of an application's store, running or stopped")
    .option('--path <directory>', 'directory of a stopped node')
    .option('--tag <tag>', 'only events with this tag; repeat it to require several', collect)
    .option('--type <name>', 'only events of this type; repeat it to allow several', collect)
    .option('--since <time>', 'only events from this time on, in UTC unless it names a zone', time)
    .option('--until <time>', 'only events before this time', time)
    .option('--after <offset>', 'only events after this offset', offset)
    .option('--limit <count>', 'the most events to print', offset)
    .option('--backwards', 'print the newest first')
    .addOption(new Option('--follow', 'wait for new events').conflicts(['path', 'backwards']))
    .option('--allow-stale', 'read what the node has, which needs no leader')
    .option('--json', 'print JSON Lines, as exportEvents writes them')
    .action((options: EventsCommand) =>
      printEvents(options, terminal).catch(async (error: unknown) => {
        // An interrupt is the normal way to stop following.
        if (options.follow === true && terminal.signal.aborted) return
        if (errorCode(error) !== 'STORE_UNREACHABLE' || options.bootstrap === undefined) throw error
        await using client = connectStore(
          {},
          { peers: parseBootstrap(options.bootstrap), ...(await readAccess(options.commandConfig)) },
        )
        throw await diagnosed(error, client)
      }),
    )
}

async function printEvents(options: EventsCommand, terminal: Terminal): Promise<void> {
  const { path, bootstrap, commandConfig, tag: tags, type: types, since: sinceMs, until: untilMs } = options
  if (path === undefined && bootstrap === undefined)
    throw new ServerError(
      'USAGE',
      'no store is given',
      'Pass --bootstrap host:port, or --path with the directory of a stopped node',
    )
  const from =
    path === undefined
      ? { peers: parseBootstrap(bootstrap!), ...(await readAccess(commandConfig)) }
      : { path }
  const onStart = (start: number): void => terminal.warn?.(`the history begins after offset ${start}`)
  for await (const event of inspectEvents(from, {
    ...options,
    tags,
    types,
    sinceMs,
    untilMs,
    signal: terminal.signal,
    onStart,
  })) {
    terminal.print(options.json === true ? JSON.stringify(jsonOfEvent(event)) : lineOf(event))
    await terminal.drained?.()
  }
}

function lineOf(event: Parameters<typeof jsonOfEvent>[0]): string {
  const json = jsonOfEvent(event)
  const parts = [json.tags, json.data, ...(Object.keys(event.metadata).length > 0 ? [json.metadata] : [])]
  return [
    json.offset,
    json.time,
    escapeControls(json.type),
    ...parts.map((part) => JSON.stringify(part)),
  ].join('  ')
}

function time(text: string): number {
  try {
    return parseTime(text)
  } catch {
    throw new InvalidArgumentError('Expected a time such as 2026-03-04 or 2026-03-04T10:00:00Z.')
  }
}
