import { type Command, Option } from 'commander'
import { balancerView, exemptTopic, pauseBalancer } from '../../admin/balancer.ts'
import { canStop, canStopView, failIfNeeded } from '../../admin/can-stop.ts'
import { drainBroker, drainView, waitForDrain } from '../../admin/drain.ts'
import { clusterCommand, numberFrom, requestAction, waitingAt } from '../cluster-command.ts'
import type { Terminal } from '../terminal.ts'

interface Undoable {
  readonly undo?: true
}

/** Adds the commands that show and control the balancer. */
export function addBalancerCommands(program: Command, terminal: Terminal): void {
  const view = balancerView
  const balancer = program.command('balancer').description('show and control the automatic moves of replicas')
  clusterCommand(balancer.command('status'))
    .description("show the balancer's state, the drained brokers and the exempt topics")
    .action(requestAction(terminal, ({ execute }) => execute.describeBalancer(), { view }))
  clusterCommand(balancer.command('pause'))
    .description('start no further moves, not even replacements; running moves continue')
    .action(requestAction(terminal, (client) => pauseBalancer(client, true), { view }))
  clusterCommand(balancer.command('resume'))
    .description('end a pause')
    .action(requestAction(terminal, (client) => pauseBalancer(client, false), { view }))
  clusterCommand(balancer.command('exempt'))
    .description('leave a topic out of all plans, including replacements and drains')
    .argument('<topic>', 'topic name')
    .option('--undo', 'end the exemption')
    .action(
      requestAction(
        terminal,
        (client, topic: string, { undo }: Undoable) =>
          exemptTopic(client, topic, !undo, (warning) => terminal.warn?.(warning)),
        { view },
      ),
    )
}

/** Adds the subcommands of `brokers` that prepare the stop of a broker. */
export function addDrainCommands(brokers: Command, terminal: Terminal): void {
  const warn = (warning: string): void => terminal.warn?.(warning)
  clusterCommand(brokers.command('drain'))
    .description('have the balancer or reassign plan move all replicas off a broker')
    .argument('<id>', 'broker ID', numberFrom(0))
    .option('--wait', 'show the progress until the broker has no replica')
    .addOption(new Option('--undo', 'end the drain').conflicts('wait'))
    .action(
      requestAction(
        terminal,
        async (client, brokerId: number, { undo, wait }: Undoable & { readonly wait?: true }) => {
          if (!wait) return drainBroker(client, brokerId, !undo, warn)
          await client.execute.alterBrokerDrain({ brokerId, drained: true })
          return waitForDrain(client, brokerId, waitingAt(terminal), warn)
        },
        { view: drainView },
      ),
    )
  clusterCommand(brokers.command('can-stop'))
    .description(
      'list the partitions that would lose their leader or their minimum ISR without a broker; fail if there are any',
    )
    .argument('<id>', 'broker ID', numberFrom(0))
    .action(
      requestAction(terminal, (client, brokerId: number) => canStop(client, brokerId), {
        view: canStopView,
        check: failIfNeeded,
      }),
    )
}
