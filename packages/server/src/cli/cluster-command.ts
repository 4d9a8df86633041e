import { systemClock } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import { type Command, InvalidArgumentError, Option } from 'commander'
import type { Terminal } from './terminal.ts'
import {
  type ConnectedCluster,
  type ConnectionOptions,
  connectControllers,
  loginRefusal,
} from '../admin/controllers.ts'
import { failIfRefused, type Outcome } from '../admin/outcome.ts'
import type { Waiting } from '../admin/waiting.ts'

/** The options of every command that contacts a cluster. */
export interface ClusterCommandOptions extends ConnectionOptions {
  /** One JSON document in the place of a table. */
  readonly json?: true
}

/** Gives a command the options of {@link ClusterCommandOptions}. */
export function clusterCommand(command: Command): Command {
  return withBootstrap(command).option('--json', 'print the result as JSON')
}

/** Lets a command find its cluster. `isOptional`: it can do without one. */
export function withBootstrap(command: Command, { isOptional = false } = {}): Command {
  return command
    .addOption(
      new Option(
        // Kafka's tools call it the first, and the options of a command are named after the last.
        '--bootstrap-server, --bootstrap <addresses>',
        'comma-separated host:port of one or more nodes',
      )
        .env('BOOTSTRAP')
        .makeOptionMandatory(!isOptional),
    )
    .addOption(
      new Option('--command-config <file>', 'YAML file with TLS and login settings').env('COMMAND_CONFIG'),
    )
}

/** How a result is shown. */
export interface ResultView<Result> {
  readonly view: (result: Result) => string
  /** The items that may have been refused. @default the result, or its elements if it is a list */
  readonly outcomes?: (result: Result) => readonly Outcome[]
  /** Warnings about a result of which nothing was refused, given the command's arguments. */
  readonly warnings?: (result: Result, ...given: never[]) => readonly string[]
  /** Warnings about what a successful change has left in the cluster. */
  readonly remains?: (client: ConnectedCluster, ...given: never[]) => Promise<readonly string[]>
  /** Throws if the printed result is a failure. */
  readonly check?: (result: Result) => void
}

/**
 * Creates the action of a command, which sends a request to the cluster and prints the result. If any item was refused, it
 * fails after printing everything.
 */
export function requestAction<Result>(
  terminal: Terminal,
  ask: (client: ConnectedCluster, ...given: never[]) => Promise<Result>,
  {
    view,
    check,
    warnings,
    remains,
    outcomes = (result) => [result].flat() as readonly Outcome[],
  }: ResultView<Result>,
): (...given: readonly unknown[]) => Promise<void> {
  return (...everything) => {
    // Commander passes the command itself after the options.
    const given = everything.slice(0, -1)
    const options = given.at(-1) as ClusterCommandOptions
    return withClient(options, terminal, async (client) => {
      const result = await ask(client, ...(given as never[]))
      const all = outcomes(result)
      const isNothing = all.length > 0 && all.every(({ error }) => error !== undefined)
      const { json } = options
      const text = json ? JSON.stringify(result, undefined, 2) : isNothing ? '' : view(result)
      for (const line of json ? [text] : text.split('\n')) if (line !== '') terminal.print(line)
      failIfRefused(all)
      for (const warning of warnings?.(result, ...(given as never[])) ?? []) terminal.warn?.(warning)
      // The change is done, so a failure to list the rest must not fail the command.
      const left = await remains?.(client, ...(given as never[])).catch((error: Error) => [
        `cannot list what remains: ${error.message}`,
      ])
      for (const warning of left ?? []) terminal.warn?.(warning)
      check?.(result)
    })
  }
}

/** Connects to the cluster and runs `use` until it finishes, the login is refused, or the user interrupts it. */
export async function withClient(
  options: ConnectionOptions,
  terminal: Terminal,
  use: (client: ConnectedCluster) => Promise<void>,
): Promise<void> {
  await using client = await connectControllers(options)
  await raceSignal(Promise.race([use(client), loginRefusal(client)]), terminal.signal)
}

/** The clock, signal and progress output for a command that waits. */
export function waitingAt({ signal, report = () => undefined }: Terminal): Waiting {
  return { clock: systemClock, signal, report }
}

/** Reads a whole number from `min` on. */
export function numberFrom(min: number): (text: string) => number {
  return (text) => {
    const value = Number(text)
    if (/^\d+$/.test(text) && Number.isSafeInteger(value) && value >= min) return value
    throw new InvalidArgumentError(`Expected an integer of at least ${min}.`)
  }
}

/** Collects numbers that an option is given more than once. */
export function severalNumbers(text: string, before: readonly number[] = []): readonly number[] {
  return [...before, numberFrom(0)(text)]
}

/** Collects principals that an option is given more than once: the subject of a certificate has commas. */
export function severalPrincipals(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, text]
}

/** Collects what an option is given more than once, or with commas. */
export function several(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, ...text.split(',').filter((part) => part !== '')]
}
