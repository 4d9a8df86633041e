import { raceSignal } from '@quorate/base/internal'
import type { Command } from 'commander'
import { type Group, groupPartitionsView, groupsView } from '../../admin/groups/output.ts'
import { parseBootstrap } from '../../client/bootstrap.ts'
import { readClientSettings } from '../../client/cluster-access.ts'
import { clusterCommand, type ClusterCommandOptions } from '../cluster-command.ts'
import type { Terminal } from '../terminal.ts'

/** Adds `quorate groups`. Groups are not in the metadata, so these commands use a Kafka listener. */
export function addGroupCommands(program: Command, terminal: Terminal): void {
  const show = async (
    { bootstrap, commandConfig, json }: ClusterCommandOptions,
    view: (groups: readonly Group[]) => string,
    groupIds?: readonly string[],
  ): Promise<void> => {
    const addresses = parseBootstrap(bootstrap)
    const { describeGroups } = await import('../../admin/groups/describe-groups.ts')
    const { KafkaBrokers } = await import('../../client/kafka-brokers.ts')
    using brokers = new KafkaBrokers(readClientSettings(commandConfig))
    const groups = await raceSignal(describeGroups(brokers, addresses, groupIds), terminal.signal)
    terminal.print(json ? JSON.stringify(groups, undefined, 2) : view(groups))
  }
  const groups = program.command('groups').description('show consumer groups and their lag')
  clusterCommand(groups.command('list', { isDefault: true }))
    .description('list the consumer groups with their total lag; --bootstrap must be a Kafka listener')
    .action((options: ClusterCommandOptions) => show(options, groupsView))
  clusterCommand(groups.command('describe'))
    .description('show the offsets, lag and member of each partition; --bootstrap must be a Kafka listener')
    .argument('[groups...]', 'group IDs; all groups if there are none')
    .action((groupIds: readonly string[], options: ClusterCommandOptions) =>
      show(options, groupPartitionsView, groupIds.length === 0 ? undefined : groupIds),
    )
}
