import { type Command, Option } from 'commander'
import type { Terminal } from '../terminal.ts'
import { ServerError } from '../../errors.ts'
import { unregisterBroker } from '../../admin/brokers.ts'
import { electionsTable, electLeaders } from '../../admin/elect-leaders.ts'
import { describeProducers, producersView } from '../../admin/producers.ts'
import { addVoter, quorumMembersTable, removeVoter, transferLeadership } from '../../admin/quorum.ts'
import {
  clusterCommand,
  numberFrom,
  several,
  severalNumbers,
  requestAction,
  waitingAt,
} from '../cluster-command.ts'
import { addDrainCommands } from './balancer.ts'

const id = numberFrom(0)

/** Adds the commands that change the members and leaders of the cluster. */
export function addClusterCommands(program: Command, terminal: Terminal): void {
  const brokers = program
    .command('brokers')
    .description('drain, check and unregister brokers (see also: describe brokers)')
  addDrainCommands(brokers, terminal)
  clusterCommand(brokers.command('unregister'))
    .description('unregister a permanently removed broker; its replicas stay assigned to it')
    .argument('<id>', 'broker ID', id)
    .action(
      requestAction(
        terminal,
        (client, broker: number) => unregisterBroker(client, broker, (warning) => terminal.warn?.(warning)),
        {
          view: ({ brokerId }) => `unregistered broker ${brokerId}`,
        },
      ),
    )
  addQuorumCommands(
    program
      .command('quorum')
      .description('change the voters or the leader of the quorum (see also: describe quorum)'),
    terminal,
  )
  clusterCommand(program.command('producers'))
    .description('show the allocation of producer IDs')
    .action(requestAction(terminal, (client) => describeProducers(client), { view: producersView }))
  addElectionCommand(program, terminal)
}

function addQuorumCommands(quorum: Command, terminal: Terminal): void {
  const view = quorumMembersTable
  clusterCommand(quorum.command('add-voter'))
    .description('promote a running controller from observer to voter, and wait for the change')
    .argument('<id>', 'node ID', id)
    .argument('<address>', 'host:port where the other controllers reach it')
    .option('--timeout-ms <n>', 'maximum time for the controller to catch up', numberFrom(1), 60_000)
    .action(
      requestAction(
        terminal,
        (client, node: number, address: string, { timeoutMs }: { readonly timeoutMs: number }) =>
          addVoter(client, { id: node, address, timeoutMs }, waitingAt(terminal)),
        { view },
      ),
    )
  clusterCommand(quorum.command('remove-voter'))
    .description('remove a running or stopped controller from the voters')
    .argument('<id>', 'node ID', id)
    .option('--force', 'remove it even if no majority of the other voters responds, which stops all writes')
    .action(
      requestAction(
        terminal,
        (client, node: number, options: { force?: boolean }) => removeVoter(client, node, options),
        { view },
      ),
    )
  clusterCommand(quorum.command('transfer'))
    .description('transfer leadership to another controller')
    .argument('[id]', 'node ID (default: the most up-to-date voter)', id)
    .action(
      requestAction(terminal, (client, node: number | undefined) => transferLeadership(client, node), {
        view,
      }),
    )
}

interface ElectionOptions {
  readonly electionType: 'preferred' | 'unclean'
  readonly topic?: readonly string[]
  readonly partition?: readonly number[]
  readonly allTopicPartitions?: true
}

function addElectionCommand(program: Command, terminal: Terminal): void {
  clusterCommand(program.command('elect-leaders'))
    .description('elect partition leaders')
    .addOption(
      new Option(
        '--election-type <type>',
        'preferred: the first replica; unclean: any replica, which can lose records',
      )
        .choices(['preferred', 'unclean'])
        .default('preferred'),
    )
    .option('--topic <name>', 'topic; repeatable', several)
    .option('--partition <n>', 'partition of a single --topic; repeatable', severalNumbers)
    .option('--all-topic-partitions', 'all partitions that need an election')
    .action(
      requestAction(
        terminal,
        (client, options: ElectionOptions) => {
          const { electionType, topic: topics = [], partition: partitions, allTopicPartitions } = options
          if (allTopicPartitions ? topics.length > 0 : topics.length === 0)
            throw new ServerError(
              'USAGE',
              'exactly one of --topic and --all-topic-partitions is required',
              'Pass one of them',
            )
          return electLeaders(client, { electionType, topics, ...(partitions && { partitions }) })
        },
        { view: electionsTable },
      ),
    )
}
