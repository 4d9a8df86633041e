import { describeArchive, verifyBackup } from '@quorate/store'
import { copyBackup, readSource, runningSource } from '@quorate/store/internal'
import { type Command, Option } from 'commander'
import { loadApplication } from '../../../store/application.ts'
import { archiveAccess, type ArchiveFlags } from '../../../store/archive-access.ts'
import { backupView, bytesView, lineagesView } from '../../../store/views.ts'
import { clusterCommand, type ClusterCommandOptions } from '../../cluster-command.ts'
import type { Terminal } from '../../terminal.ts'
import { type Connection, show, withStore } from './connection.ts'

/** Adds `backup`, `verify` and `archive`. */
export function addBackupCommands(store: Command, terminal: Terminal): void {
  const { signal } = terminal
  clusterCommand(store.command('backup'))
    .description('copy a backup from a running node, and verify it')
    .argument('<file>', 'the file to write; it appears only when it is complete')
    .option('--allow-stale', 'use the most advanced node, which needs no leader')
    .action((file: string, options: ClusterCommandOptions & { readonly allowStale?: true }) =>
      withStore(options, terminal, async (connection) => {
        const peers = options.allowStale ? await mostAdvancedFirst(connection) : connection.options.peers
        await using source = runningSource({ ...connection.options, peers })
        const info = await copyBackup(
          reported(source.reads.backup(options.allowStale ?? false), 'received', terminal),
          file,
          signal,
        )
        show(terminal, options, { file, ...info }, () => `wrote ${file}: ${backupView(info)}`)
      }),
    )
  store
    .command('verify')
    .description('verify the checksums of a backup')
    .argument('<file>', 'the backup')
    .option('--definition <module>', 'also load every row with this definition, given as FILE#EXPORT')
    .option('--json', 'print the result as JSON')
    .action(async (file: string, options: { readonly definition?: string; readonly json?: true }) => {
      const application =
        options.definition === undefined ? undefined : await loadApplication(options.definition)
      const pieces = reported(readSource(file, signal), 'verified', terminal)
      const { library, definition } = application ?? { library: { verifyBackup }, definition: undefined }
      const info = await library.verifyBackup(pieces, { signal, ...(definition && { definition }) })
      show(terminal, options, { file, ...info }, () => `verified ${file}: ${backupView(info)}`)
    })
  withArchive(store.command('archive'), true)
    .description('list the lineages of an archive, and the times that each covers')
    .option('--json', 'print the result as JSON')
    .action(async (options: ArchiveFlags & { readonly json?: true }) => {
      const lineages = await describeArchive(await archiveAccess(options, terminal.warn), { signal })
      show(terminal, options, lineages, () => lineagesView(lineages))
    })
}

/** Gives a command the options of {@link ArchiveFlags}. */
export function withArchive(command: Command, isRequired: boolean): Command {
  const secrets =
    'AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN and ARCHIVE_KEY (Base64) hold its secrets'
  return command
    .addOption(
      new Option(
        '--archive <bucket>',
        `a directory, or the https address of an S3 bucket. ${secrets}`,
      ).makeOptionMandatory(isRequired),
    )
    .option('--folder <prefix>', 'the folder in the S3 bucket')
    .option('--region <name>', 'the region of the S3 bucket, unless its address has it')
}

/** An address that gives no status comes last. It may still give a backup, or the error to report. */
async function mostAdvancedFirst({ client, options: { peers } }: Connection): Promise<string[]> {
  const statuses = await Promise.all(peers.map((address) => client.status(address).catch(() => undefined)))
  const offsetAt = (address: string): number => statuses[peers.indexOf(address)]?.offset ?? -1
  return peers.toSorted((one, other) => offsetAt(other) - offsetAt(one))
}

async function* reported(
  pieces: AsyncIterable<Uint8Array>,
  verb: string,
  { report }: Terminal,
): AsyncGenerator<Uint8Array, void, undefined> {
  let [bytes, last] = [0, '']
  for await (const piece of pieces) {
    const text =
      (bytes += piece.length) === 0 ? 'the node is collecting the events' : `${verb} ${bytesView(bytes)}`
    if (text !== last) report?.((last = text))
    yield piece
  }
}
