import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import { backupOutline } from '@quorate/store/internal'
import type { Command } from 'commander'
import { connectControllers } from '../admin/controllers.ts'
import { loadConfig } from '../config/load-config.ts'
import { ServerError } from '../errors.ts'

interface Given {
  readonly bootstrap?: string
  readonly commandConfig?: string
  readonly config?: unknown
  readonly path?: string
  readonly directory?: string
  readonly verify?: true
  readonly export?: string
}

/** How a command for Kafka can fail on a store. After any other error, asking the node again would only take time. */
const symptoms =
  /^(?:STORE_(?:UPGRADE_PENDING|DEFINITION_CHANGED|FAILED|RECORD_UNREADABLE|NO_LEADER|NOT_AUTHORIZED)|DIRECTORY_|LOG_NOT_FOUND|KAFKA_UNREACHABLE|CLUSTER_ID_INVALID)/

const advice: Readonly<Record<string, string>> = {
  backup: 'quorate store backup, or quorate store verify',
  restore: 'quorate store restore',
  recover: 'quorate store recover',
  shell: 'quorate store rows, or quorate events',
  watch: 'quorate events --follow',
  dump: 'quorate events --path',
  log: 'quorate events --path, or pass its subdirectory log to quorate log dump',
  groups: 'quorate store consumers',
}

/** These can read a store's records as Kafka's without any error. */
const decoding: ReadonlySet<string> = new Set(['backup', 'dump', 'shell', 'watch'])

/** Runs before a command. @throws NOT_A_KAFKA_CLUSTER */
export async function refuseStore(command: Command, signal: AbortSignal): Promise<void> {
  const refusal = decoding.has(groupOf(command)) ? await raceSignal(refusalOf(command), signal) : undefined
  if (refusal !== undefined) throw refusal
}

/** The error to report, if a command for Kafka has failed because it was given the store of an application; otherwise `error`. */
export async function recognizeStore(command: Command | undefined, error: unknown): Promise<unknown> {
  const isSymptom =
    symptoms.test(errorCode(error) ?? '') || errorCode((error as Error | undefined)?.cause) === 'RPC_INTERNAL'
  if (
    command === undefined ||
    !isSymptom ||
    ['store', 'events', 'quorum', ...decoding].includes(groupOf(command))
  )
    return error
  return (await refusalOf(command)) ?? error
}

/** The first word of a command. */
function groupOf(command: Command): string {
  return command.parent?.parent ? groupOf(command.parent) : command.name()
}

async function refusalOf(command: Command): Promise<ServerError | undefined> {
  const name = groupOf(command)
  // The command reports what keeps this from finding out.
  const what = await storeIn(name, command.opts<Given>(), command.args[0]).catch(() => undefined)
  if (what === undefined) return undefined
  const message = `${what} the store of an application, and this command is for a Kafka cluster`
  return new ServerError(
    'NOT_A_KAFKA_CLUSTER',
    message,
    `Use ${advice[name] ?? 'quorate store status; quorate store --help lists more'}`,
  )
}

async function storeIn(name: string, given: Given, argument = ''): Promise<string | undefined> {
  if (name === 'restore' || (name === 'backup' && (given.verify ?? given.export) !== undefined))
    return isOfController(await backupOutline(argument)) ? undefined : `${argument} is a backup of`
  const directory =
    given.path ??
    given.directory ??
    (name === 'dump'
      ? argument
      : typeof given.config === 'string'
        ? (await loadConfig(given.config)).dataDirectory
        : undefined)
  if (directory !== undefined) {
    const stored = JSON.parse(await readFile(join(directory, 'outline.json'), 'utf8')) as object
    return isOfController(stored) ? undefined : `${directory} holds`
  }
  if (given.bootstrap === undefined) return undefined
  await using client = await connectControllers({ ...given, bootstrap: given.bootstrap })
  // Every release of a controller has this read, and it needs no permission.
  const code = await client.read.describeTopics({ topics: [] }).then(() => undefined, errorCode)
  return code === 'STORE_UPGRADE_PENDING' ? `${given.bootstrap} serves` : undefined
}

function isOfController(stored: object): boolean {
  const names = new Set(Object.values(stored).map((part: { readonly name?: string }) => part.name))
  return ['topics', 'partitions', 'brokers'].every((name) => names.has(name))
}
