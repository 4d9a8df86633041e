import type { Command } from 'commander'
import type { ConnectedCluster } from '../../admin/controllers.ts'
import { adoptedTable, adoptKeptLogs } from '../../admin/kept-logs/adopt.ts'
import { findKeptLogs, keptLogsTable, removeKeptLogs } from '../../admin/kept-logs/kept-logs.ts'
import { pairsOf } from '../../admin/names.ts'
import { openImage } from '../../admin/shell/open-image.ts'
import { clusterCommand, numberFrom, requestAction } from '../cluster-command.ts'
import type { Terminal } from '../terminal.ts'

interface AdoptOptions {
  readonly metadata?: string
  readonly name?: string
  readonly partitions?: number
  readonly config?: readonly string[]
}

/** Adds the commands for the logs that brokers keep although no replica uses them. */
export function addKeptLogCommands(program: Command, terminal: Terminal): void {
  const kept = program
    .command('kept-logs')
    .description('manage the logs that brokers keep after a restore or a repair')
  clusterCommand(kept.command('list'))
    .description('list the logs that no replica uses')
    .action(
      requestAction(
        terminal,
        async (client) => {
          const { logs, silent } = await findKeptLogs(client)
          for (const brokerId of silent) terminal.warn?.(`broker ${brokerId} does not respond`)
          return logs
        },
        { view: keptLogsTable },
      ),
    )
  clusterCommand(kept.command('adopt'))
    .description('make topics of kept logs again')
    .argument('[topic-ids...]', 'the topics to adopt (default: all)')
    .option(
      '--metadata <directory>',
      'old data directory of a node, for the names, partition counts and configs',
    )
    .option('--name <name>', 'name of the topic')
    .option('--partitions <count>', 'least number of partitions of the topic', numberFrom(1))
    .option(
      '--config <name=value>',
      'config of the topic; repeatable',
      (pair: string, before?: readonly string[]) => [...(before ?? []), pair],
    )
    .action(
      requestAction(
        terminal,
        async (
          client,
          topicIds: readonly string[],
          { metadata: path, name, partitions, config }: AdoptOptions,
        ) => {
          await using old = path === undefined ? undefined : await openImage({ path }, terminal.signal)
          const configs = config && pairsOf(config)
          return await adoptKeptLogs(client, topicIds, {
            previous: old?.current(),
            name,
            partitions,
            configs,
          })
        },
        { view: adoptedTable },
      ),
    )
  clusterCommand(kept.command('remove'))
    .description('delete kept logs permanently')
    .argument('<topic-ids...>', 'the topics whose kept logs are deleted')
    .option('--broker <id>', 'only on this broker', numberFrom(0))
    .option('--partition <number>', 'only of this partition', numberFrom(0))
    .action(
      requestAction(
        terminal,
        (
          client: ConnectedCluster,
          topicIds: readonly string[],
          only: { readonly broker?: number; readonly partition?: number },
        ) => removeKeptLogs(client, topicIds, only),
        { view: keptLogsTable },
      ),
    )
}
