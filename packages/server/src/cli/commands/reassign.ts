import { type Command, Option } from 'commander'
import type { Terminal } from '../terminal.ts'
import { ServerError } from '../../errors.ts'
import {
  cancelReassignment,
  failIfIncomplete,
  listReassignments,
  reassignedView,
  reassignmentsTable,
  reassignmentState,
  reassignmentStatesTable,
  startReassignment,
  waitForReassignment,
} from '../../admin/reassign.ts'
import type { Controllers } from '../../admin/controllers.ts'
import { removeThrottles } from '../../admin/reassign-throttles.ts'
import { planReassignment, reassignmentPlanView } from '../../admin/reassign-plan.ts'
import { readReassignment, type WantedReplicas } from '../../admin/reassignment-file.ts'
import { clusterCommand, numberFrom, requestAction, waitingAt } from '../cluster-command.ts'

/** The options that Kafka's tool has too. */
interface FileOptions {
  readonly reassignmentJsonFile?: string
  readonly throttle?: number
  readonly preserveThrottles?: true
}

/** Adds the commands that give partitions other replicas. */
export function addReassignCommands(program: Command, terminal: Terminal): void {
  const reassign = program.command('reassign').description('manage partition reassignments')
  clusterCommand(reassign.command('list'))
    .description('list reassignments in progress')
    .action(requestAction(terminal, (client) => listReassignments(client), { view: reassignmentsTable }))
  clusterCommand(reassign.command('plan'))
    .description(
      'print a file for reassign start that empties drained and unregistered brokers, and evens the others',
    )
    .action(
      requestAction(terminal, (client) => planReassignment(client, (warning) => terminal.warn?.(warning)), {
        view: reassignmentPlanView,
      }),
    )
  withFile(clusterCommand(reassign.command('start')))
    .description('validate and start the reassignments in a file, and print a rollback plan')
    .option(
      '--throttle <bytes>',
      'limit what each broker sends and fetches for them, in bytes per second',
      numberFrom(1),
    )
    .action(
      requestAction(
        terminal,
        async (client, file: string | undefined, options: FileOptions) =>
          startReassignment(client, await wantedIn(file, options), { ...options, warn: terminal.warn }),
        { view: reassignedView, outcomes: ({ partitions }) => partitions },
      ),
    )
  ending(withFile(clusterCommand(reassign.command('cancel'))))
    .description('cancel the reassignments in a file, or all, and restore the previous replicas')
    .action(
      requestAction(
        terminal,
        async (client, file: string | undefined, options: FileOptions) => {
          const cancelled = await cancelReassignment(client, await fileIn(file, options))
          await unthrottled(client, cancelled.partitions, options)
          return cancelled
        },
        { view: (result) => reassignedView(result, 'cancelled'), outcomes: ({ partitions }) => partitions },
      ),
    )
  ending(withFile(clusterCommand(reassign.command('verify'))))
    .description(
      'show the state of the reassignments in a file; fail if one is neither complete nor in progress',
    )
    .action(
      requestAction(
        terminal,
        async (client, file: string | undefined, options: FileOptions) =>
          unthrottled(client, await reassignmentState(client, await wantedIn(file, options)), options),
        { view: reassignmentStatesTable, check: failIfIncomplete },
      ),
    )
  ending(withFile(clusterCommand(reassign.command('wait'))))
    .description('wait for the reassignments in a file, or all; fail unless every one completes')
    .action(
      requestAction(
        terminal,
        async (client, file: string | undefined, options: FileOptions) =>
          unthrottled(
            client,
            await waitForReassignment(client, await fileIn(file, options), waitingAt(terminal)),
            options,
          ),
        { view: reassignmentStatesTable, check: failIfIncomplete },
      ),
    )
}

function ending(command: Command): Command {
  return command.option('--preserve-throttles', 'keep the throttles of reassignments that have ended')
}

/** A forgotten throttle would slow down every later recovery of these replicas. @returns `partitions` */
async function unthrottled<Partitions extends readonly { readonly topic: string }[]>(
  client: Controllers,
  partitions: Partitions,
  { preserveThrottles }: FileOptions,
): Promise<Partitions> {
  const topics = partitions.map(({ topic }) => topic)
  if (!preserveThrottles) await removeThrottles(client, topics, () => listReassignments(client))
  return partitions
}

function withFile(command: Command): Command {
  return command
    .argument('[file]', 'JSON in the format of kafka-reassign-partitions.sh')
    .addOption(new Option('--reassignment-json-file <file>').hideHelp())
}

async function fileIn(
  file: string | undefined,
  { reassignmentJsonFile = file }: FileOptions,
): Promise<readonly WantedReplicas[] | undefined> {
  return reassignmentJsonFile === undefined ? undefined : readReassignment(reassignmentJsonFile)
}

async function wantedIn(file: string | undefined, options: FileOptions): Promise<readonly WantedReplicas[]> {
  const wanted = await fileIn(file, options)
  if (wanted !== undefined) return wanted
  throw new ServerError('USAGE', 'the reassignment file is missing', 'Pass the path of a JSON file')
}
