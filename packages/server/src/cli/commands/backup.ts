import { realpath } from 'node:fs/promises'
import { controller } from '@quorate/controller'
import { type BackupInfo, backupStore, exportBackup, verifyBackup } from '@quorate/store'
import { type Command, Option } from 'commander'
import type { ConnectionOptions } from '../../admin/controllers.ts'
import { followCluster } from '../../client/follow-cluster.ts'
import { ServerError } from '../../errors.ts'
import { numberFrom, withBootstrap, withClient } from '../cluster-command.ts'
import type { Terminal } from '../terminal.ts'
import { adviseStore, restoreCommand, type RestoreCommand } from './restore.ts'

interface BackupCommand extends Partial<ConnectionOptions> {
  readonly verify?: true
  readonly export?: string
}

/** Adds `backup` and `restore`. */
export function addBackupCommands(program: Command, terminal: Terminal): void {
  withBootstrap(program.command('backup'), { isOptional: true })
    .description('back up the metadata of a running cluster, or verify or export a backup')
    .argument('<file>', 'backup file; it includes credentials, and no partition data')
    .option('--verify', 'verify the existing file instead of writing it')
    .addOption(
      new Option(
        '--export <output>',
        'write the rows of the existing file to <output> as JSON Lines',
      ).conflicts('verify'),
    )
    .action((file: string, options: BackupCommand) => backupCommand(file, options, terminal))
  program
    .command('restore')
    .description('create the first controller of a new cluster from a backup')
    .argument('<file>', 'backup file')
    .requiredOption('--config <file>', 'config file of the controller; its data directory must be empty')
    .option(
      '--min-offset <offset>',
      'least offset to resume at, if the clock cannot be trusted',
      numberFrom(0),
    )
    .action((file: string, options: RestoreCommand) => restoreCommand(file, options, terminal))
}

async function backupCommand(file: string, options: BackupCommand, terminal: Terminal): Promise<void> {
  const { signal } = terminal
  const { bootstrap } = options
  if (options.verify) {
    const info = await verifyBackup(file, { definition: controller, signal }).catch(
      adviseStore('run quorate store verify'),
    )
    return terminal.print(`verified ${file}: ${describe(info)}`)
  }
  if (options.export !== undefined) {
    if (await isSameFile(file, options.export))
      throw new ServerError('USAGE', 'the export would overwrite the backup', 'Give --export another file')
    const { lines } = await exportBackup(controller, file, options.export, { signal }).catch(
      adviseStore('call exportBackup with its definition'),
    )
    return terminal.print(`exported ${lines} rows to ${options.export}`)
  }
  if (bootstrap === undefined)
    throw new ServerError(
      'USAGE',
      'no cluster was given',
      'Pass --bootstrap, or --verify to check an existing backup',
    )
  await withClient({ ...options, bootstrap }, terminal, async (client) => {
    await using store = await followCluster(client, signal)
    terminal.print(`wrote ${file}: ${describe(await backupStore(store, file, { signal }))}`)
  })
}

async function isSameFile(one: string, other: string): Promise<boolean> {
  const [first, second] = await Promise.all([one, other].map((path) => realpath(path).catch(() => path)))
  return first === second
}

function describe({ clusterId = 'unknown', offset, createdAtMs, bytes, checksum }: BackupInfo): string {
  const time = new Date(createdAtMs).toISOString()
  return `cluster ${clusterId} at offset ${offset}, taken ${time}, ${bytes} bytes, checksum ${checksum}`
}
