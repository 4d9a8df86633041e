import type { Command } from 'commander'
import { randomId } from '../../random-id.ts'
import { severalPrincipals } from '../cluster-command.ts'
import type { Terminal } from '../terminal.ts'
import { formatCommand, type FormatCommand } from './format.ts'
import { recoverCommand, type RecoverCommand } from './recover.ts'
import type { SalvageCommand } from './salvage.ts'

/** Adds the commands that prepare and run one node. */
export function addNodeCommands(program: Command, terminal: Terminal): void {
  program
    .command('random-uuid')
    .description('generate a random ID for --cluster-id')
    .action(() => terminal.print(randomId()))
  program
    .command('format')
    .description('initialize the data directory of a node')
    .requiredOption('--config <file>', 'config file of the node')
    .option('--cluster-id <id>', 'cluster ID; must be the same on every node')
    .option('--join', 'join an existing cluster, as a new node or after replacing a lost disk')
    .option(
      '--add-scram <user>',
      'initial user, as SCRAM-SHA-512=[name=alice,password=secret]; repeatable; pass the same users to every controller',
      severalPrincipals,
    )
    .option(
      '--ignore-formatted',
      'succeed without changes if the directory is already formatted for this node',
    )
    .action((options: FormatCommand) => formatCommand(options, terminal))
  program
    .command('recover')
    .description('make a stopped controller the only voter after the majority is permanently lost')
    .requiredOption('--config <file>', 'config file of the node')
    .requiredOption('--reason <text>', 'reason for the recovery, recorded in the log')
    .option('--as-single-voter', 'confirm that this node becomes the only voter')
    .option('--accept-data-loss', 'confirm that records held only by the other voters are lost')
    .action((options: RecoverCommand) => recoverCommand(options, terminal))
  program
    .command('salvage')
    .description('verify the partitions of a stopped broker, and keep what is readable of damaged ones')
    .argument('[logs...]', 'logs to verify, named as their directories (default: all)')
    .requiredOption('--config <file>', 'config file of the node')
    .option('--dry-run', 'report the damage without repairing it, and fail if there is any')
    .option('--json', 'print JSON instead of text')
    .action(async (names: readonly string[], options: SalvageCommand) => {
      const { salvageCommand } = await import('./salvage.ts')
      await salvageCommand(names, options, terminal)
    })
  program
    .command('start')
    .description('run a node until SIGTERM or SIGINT')
    .requiredOption('--config <file>', 'config file of the node')
    .action(async (options: { readonly config: string }) => {
      const { startCommand } = await import('./start.ts')
      await startCommand(options.config, terminal)
    })
}
