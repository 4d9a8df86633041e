import { withDefaults } from '@quorate/base/internal'
import {
  type ArchiveSource,
  identifyStore,
  recoverStore,
  type RestoreProgress,
  type StoreOptions,
} from '@quorate/store'
import { parseTime } from '@quorate/store/internal'
import { memoryNetwork } from '@quorate/transport-memory'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { parseBootstrap } from '../../../client/bootstrap.ts'
import { ServerError } from '../../../errors.ts'
import { loadApplication, loadExport } from '../../../store/application.ts'
import { archiveAccess, type ArchiveFlags, warningsTo } from '../../../store/archive-access.ts'
import { bytesView, timeView } from '../../../store/views.ts'
import { numberFrom, severalNumbers } from '../../cluster-command.ts'
import type { Terminal } from '../../terminal.ts'
import { withArchive } from './backups.ts'
import { show } from './connection.ts'

interface RestoreCommand
  extends Partial<ArchiveFlags>, Pick<ArchiveSource, 'until' | 'lineage' | 'erasures' | 'acceptOtherHash'> {
  readonly undoErasure?: readonly number[]
  readonly definition: string
  readonly path?: string
  readonly id?: number
  readonly address?: string
  readonly clusterId?: string
  readonly target?: string
  readonly minOffset?: number
  readonly json?: true
}

interface RecoverCommand {
  readonly path: string
  readonly reason: string
  readonly acceptDataLoss?: true
  readonly json?: true
}

/** Adds `restore` and `recover`, which work while no node runs. */
export function addRepairCommands(store: Command, terminal: Terminal): void {
  const restoring = store
    .command('restore')
    .description('create a store from a backup, or from a point of an archive')
    .argument('[file]', 'the backup; leave it out with --archive')
    .requiredOption(
      '--definition <module>',
      "the store's definition, given as FILE#EXPORT. The module is imported",
    )
    .option('--path <directory>', 'the directory to create')
    .option(
      '--id <id>',
      'with --address: make it the only voter of a new quorum, with this id',
      numberFrom(0),
    )
    .option('--address <address>', "that voter's address in `peers`")
    .option('--cluster-id <id>', "that quorum's `clusterId`, unless it is the default")
    .addOption(
      new Option(
        '--target <module>',
        'for any backend: FILE#EXPORT of the options of openStore, or of a function that returns them',
      ).conflicts(['path', 'id', 'address', 'clusterId']),
    )
  withArchive(restoring, false)
    .option(
      '--until <time>',
      'the time or the offset of the last write to restore; in UTC unless it names a zone (default: the latest)',
      point,
    )
    .option('--lineage <id>', 'the lineage, if the archive has several')
    .addOption(
      new Option('--erasures <choice>', '`repeat` or `undo` the erasures that came after --until').choices([
        'repeat',
        'undo',
      ]),
    )
    .addOption(
      new Option(
        '--undo-erasure <offset>',
        'undo this erasure and repeat the others; can be given several times',
      )
        .argParser(severalNumbers)
        .conflicts('erasures'),
    )
    .option(
      '--accept-other-hash',
      'accept that the definition computes other rows from the events than the store did',
    )
    .option(
      '--min-offset <offset>',
      'least offset to resume at, if the clock cannot be trusted',
      numberFrom(0),
    )
    .option('--json', 'print the result as JSON')
    .action((file: string | undefined, options: RestoreCommand) => restore(file, options, terminal))
  store
    .command('recover')
    .description('make a stopped node the only voter, after a majority of the voters is permanently lost')
    .requiredOption('--path <directory>', 'the directory of the surviving node')
    .requiredOption('--reason <text>', 'why; it is recorded in the log')
    .option('--accept-data-loss', 'confirm that writes which only the lost nodes had are lost')
    .option('--json', 'print the result as JSON')
    .action((options: RecoverCommand) => recover(options, terminal))
}

async function restore(file: string | undefined, command: RestoreCommand, terminal: Terminal): Promise<void> {
  const { archive, until, lineage, acceptOtherHash, undoErasure, minOffset = 0 } = command
  const erasures = undoErasure === undefined ? command.erasures : { undo: undoErasure }
  if ((file === undefined) === (archive === undefined))
    throw new ServerError('USAGE', 'a restore needs one source', 'Pass either a backup file or --archive')
  if (
    archive === undefined &&
    [until, lineage, erasures, acceptOtherHash, command.folder, command.region].some(
      (given) => given !== undefined,
    )
  )
    throw new ServerError(
      'USAGE',
      'a backup file has only one point',
      'Pass --until, --lineage, --erasures, --undo-erasure, --accept-other-hash, --folder and --region only with --archive',
    )
  const { definition, library } = await loadApplication(command.definition)
  let chosen: Parameters<NonNullable<ArchiveSource['onPoint']>>[0] | undefined
  const from = file ?? {
    ...(await archiveAccess({ ...command, archive: archive! }, terminal.warn)),
    ...(until !== undefined && { until }),
    ...(lineage !== undefined && { lineage }),
    ...(erasures !== undefined && { erasures }),
    ...(acceptOtherHash && { acceptOtherHash }),
    onPoint: (found: typeof chosen) => void (chosen = found),
  }
  const onProgress = ({ phase, bytes, totalBytes }: RestoreProgress): void =>
    terminal.report?.(
      `${phase}: ${bytesView(bytes)}${totalBytes === undefined ? '' : ` of ${bytesView(totalBytes)}`}`,
    )
  const target = withDefaults({ logger: warningsTo(terminal.warn) }, await targetOf(command))
  const restored = await library.restoreStore(definition, from, target, {
    minOffset,
    signal: terminal.signal,
    onProgress,
  })
  const { restoredAt } = restored
  await restored.close()
  if (erasures !== undefined)
    terminal.warn?.(
      'rows that were deleted after this point are back, also those of erased people; run the erasing commands again, and purge',
    )
  const lines = [
    `restored ${chosen ? `lineage ${chosen.lineage} to offset ${chosen.offset}, written ${timeView(chosen.timeMs)}` : file}; it resumes at offset ${restoredAt}`,
    '  a service that starts on it runs its consumers from their old positions, and so repeats their outside effects',
    ...(command.id === undefined
      ? []
      : [
          `  node ${command.id} is the only voter: start it, and then the others on empty directories with start: 'join' and autoJoin: true`,
        ]),
  ]
  show(terminal, command, { restoredAt, point: chosen }, () => lines.join('\n'))
}

async function targetOf({ target, path, id, address, clusterId }: RestoreCommand): Promise<StoreOptions> {
  if (target !== undefined) return (await loadExport(target, '--target')) as StoreOptions
  if (!path)
    throw new ServerError('USAGE', 'a restore needs a place', 'Pass --path, or --target for another backend')
  if (id === undefined && address === undefined && clusterId === undefined) return { path }
  if (id === undefined || address === undefined || parseBootstrap(address).length > 1)
    throw new ServerError('USAGE', 'a voter needs its id and its address', 'Pass --id, and one --address')
  // The quorum records the real address, and no socket is opened.
  const transport = memoryNetwork().transport(address)
  return { path, id, peers: { [id]: address }, transport, ...(clusterId !== undefined && { clusterId }) }
}

async function recover(
  { path, reason, acceptDataLoss, ...output }: RecoverCommand,
  terminal: Terminal,
): Promise<void> {
  if (!acceptDataLoss)
    throw new ServerError(
      'RECOVERY_NOT_CONFIRMED',
      'recovery makes this node the only voter, and loses the writes that only the other voters have',
      'If a majority of the voters is permanently lost and this node has the most recent log of the rest, stop all nodes and pass --accept-data-loss',
    )
  const {
    previousVoters: voters,
    previousEpoch,
    epoch,
    offset,
  } = await recoverStore({ path, reason, acceptDataLoss })
  const [{ nodeId }, previousVoters] = [(await identifyStore(path))!, voters.map(({ id }) => id)]
  const lines = [
    `node ${nodeId} is now the only voter; the voters were ${previousVoters.join(', ')}`,
    '  lost: the writes that this node had not received',
    "  start it, and then the others on empty directories with start: 'join' and autoJoin: true",
    '  never start the others on their old directories: they could form a second quorum',
  ]
  show(terminal, output, { nodeId, previousVoters, previousEpoch, epoch, offset }, () => lines.join('\n'))
}

function point(text: string): Date | number {
  try {
    return /^\d+$/.test(text) ? numberFrom(0)(text) : new Date(parseTime(text))
  } catch {
    throw new InvalidArgumentError('Expected an offset, or a time such as 2026-03-04T10:00:00Z.')
  }
}
