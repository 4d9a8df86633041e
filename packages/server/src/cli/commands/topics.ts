import type { Command } from 'commander'
import { Ending } from '../failure.ts'
import type { Terminal } from '../terminal.ts'
import { readTopicsFile } from '../../topics/topics-file.ts'
import { carryOut, failIfImpossible, planApply } from '../../admin/apply/apply-topics.ts'
import { appliedOf, planLines } from '../../admin/apply/output.ts'
import { isDone } from '../../admin/apply/plan.ts'
import { topicWarnings } from '../../admin/config-warnings.ts'
import { pairsOf } from '../../admin/names.ts'
import type { Outcome } from '../../admin/outcome.ts'
import { createTopic, deleteTopics, growTopic, listTopics } from '../../admin/topics.ts'
import {
  clusterCommand,
  type ClusterCommandOptions,
  numberFrom,
  requestAction,
  withClient,
} from '../cluster-command.ts'

interface CreateOptions {
  readonly partitions?: number
  readonly replicationFactor?: number
  readonly config?: readonly string[]
}

/** Adds the commands for topics. */
export function addTopicCommands(program: Command, terminal: Terminal): void {
  const topics = program.command('topics').description('list, create, change and delete topics')
  clusterCommand(topics.command('list'))
    .description('list topic names, one per line')
    .action(
      requestAction(terminal, (client) => listTopics(client), {
        view: (names) => names.join('\n'),
        outcomes: () => [],
      }),
    )
  clusterCommand(topics.command('create'))
    .description('create one topic')
    .argument('<name>')
    .option('--partitions <n>', 'number of partitions (default: the cluster default)', numberFrom(1))
    .option(
      '--replication-factor <n>',
      'replicas of each partition (default: the cluster default)',
      numberFrom(1),
    )
    .option('--config <name=value>', 'topic config; repeatable', collected)
    .action(
      requestAction(
        terminal,
        (client, name: string, { partitions, replicationFactor, config = [] }: CreateOptions) =>
          createTopic(client, {
            name,
            ...(partitions === undefined ? {} : { partitions }),
            ...(replicationFactor === undefined ? {} : { replicationFactor }),
            configs: Object.fromEntries(pairsOf(config)),
          }),
        {
          warnings: (_, name: string, { config = [] }: CreateOptions) =>
            topicWarnings([{ name, configs: Object.fromEntries(pairsOf(config)) }]),
          view: (created) =>
            linesOf(created, ({ name, size }) => {
              const { partitions, replicationFactor } = size!
              return `created ${name} (partitions ${partitions}, replication factor ${replicationFactor})`
            }),
        },
      ),
    )
  clusterCommand(topics.command('delete'))
    .description('delete topics')
    .argument('<names...>')
    .action(
      requestAction(terminal, (client, names: readonly string[]) => deleteTopics(client, names), {
        view: (deleted) => linesOf(deleted, ({ name }) => `deleted ${name}`),
      }),
    )
  clusterCommand(topics.command('grow'))
    .description(
      'add partitions to a topic, without moving data; refuses a topic of shards and an internal topic',
    )
    .argument('<name>')
    .requiredOption('--partitions <n>', 'new total number of partitions', numberFrom(1))
    .action(
      requestAction(
        terminal,
        (client, name: string, { partitions }: { readonly partitions: number }) =>
          growTopic(client, name, partitions),
        {
          view: (grown) => linesOf(grown, ({ name, partitions }) => `${name} has ${partitions} partitions`),
        },
      ),
    )
  clusterCommand(topics.command('apply'))
    .description('create and update topics to match a file of Strimzi KafkaTopic resources')
    .argument('<file>')
    .option('--dry-run', 'print the plan without applying it; exit with 2 if there are changes')
    .option('--prune', 'delete topics that are not in the file')
    .option('--reassign', 'allow changes to the replication factor')
    .action((file: string, options: ClusterCommandOptions & ApplyOptions) => apply(file, options, terminal))
}

interface ApplyOptions {
  readonly dryRun?: true
  readonly prune?: true
  readonly reassign?: true
}

async function apply(
  path: string,
  options: ClusterCommandOptions & ApplyOptions,
  terminal: Terminal,
): Promise<void> {
  const { json = false, dryRun = false, prune = false, reassign = false } = options
  const { signal, report } = terminal
  const file = await readTopicsFile(path, {
    signal,
    onProgress: (count) => report?.(`reading: ${count} resources`),
  })
  await withClient(options, terminal, async (client) => {
    const plan = await planApply(client, file, { prune, reassign }, report)
    if (!json) for (const line of planLines(plan, file)) terminal.print(line)
    for (const warning of topicWarnings(file.topics)) terminal.warn?.(warning)
    if (!dryRun && !isDone(plan)) {
      await carryOut(client, plan, report)
      if (!json) terminal.print('done')
    }
    if (json) terminal.print(JSON.stringify(appliedOf(plan, file, dryRun), undefined, 2))
    failIfImpossible(plan)
    if (dryRun && !isDone(plan)) throw new Ending(2)
  })
}

/** One line for each that was not refused. */
function linesOf<Item extends Outcome>(items: readonly Item[], lineOf: (item: Item) => string): string {
  return items
    .filter(({ error }) => error === undefined)
    .map(lineOf)
    .join('\n')
}

/** Values may have commas. */
function collected(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, text]
}
