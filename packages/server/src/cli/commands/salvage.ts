import { type SalvagedLog, salvagePartitionStorage } from '@quorate/broker'
import { loadConfig } from '../../config/load-config.ts'
import { layoutOf } from '../../directory/layout.ts'
import { inspectOwnDirectory, openDirectory } from '../../directory/open-directory.ts'
import { ServerError } from '../../errors.ts'
import { escapeControls } from '../../render/escape.ts'
import type { Terminal } from '../terminal.ts'

/** What `quorate salvage` was called with. */
export interface SalvageCommand {
  readonly config: string
  readonly dryRun?: true
  readonly json?: true
}

/**
 * Verifies the partitions of a stopped broker, and rewrites the damaged ones with what is readable.
 *
 * @throws DIRECTORY_DAMAGED if a dry run finds damage; what `loadConfig`, `openDirectory` and `salvagePartitionStorage` throw
 */
export async function salvageCommand(
  names: readonly string[],
  command: SalvageCommand,
  terminal: Terminal,
): Promise<void> {
  const { dryRun = false } = command
  const config = await loadConfig(command.config)
  await using _directory = await (dryRun ? inspectOwnDirectory : openDirectory)(config.dataDirectory, config)
  const path = layoutOf(config.dataDirectory).partitions
  const logs = await salvagePartitionStorage({ path, dryRun, ...(names.length > 0 && { names }) })
  const damaged = logs.filter(({ isDamaged }) => isDamaged)
  if (command.json) terminal.print(JSON.stringify({ dryRun, logs }))
  else {
    for (const log of damaged) {
      terminal.print(describe(log, dryRun))
      for (const { producerId, from, to } of log.undecidedTransactions ?? [])
        terminal.print(
          `${escapeControls(log.name)}: the outcome of the transaction of producer ${producerId} from offset ${from} is unknown; its records before offset ${to} ${dryRun ? 'would be' : 'are'} moved to a kept log`,
        )
    }
    terminal.print(
      `logs verified: ${logs.length}; ${dryRun ? 'damaged' : 'salvaged'}: ${damaged.length}`,
      'bold',
    )
  }
  if (dryRun && damaged.length > 0)
    throw new ServerError(
      'DIRECTORY_DAMAGED',
      `${path} has damaged logs`,
      'Start the broker if other replicas are in sync, and it copies them again. Otherwise run the command without --dry-run',
    )
}

function describe({ name, lost, endOffset, mayHaveLostMore }: SalvagedLog, isDryRun: boolean): string {
  const ranges = lost.map(({ from, to }) => (to - from > 1 ? `${from} to ${to - 1}` : from))
  const loss =
    lost.length > 0
      ? `${isDryRun ? 'unreadable' : 'lost'} offsets ${ranges.join(', ')}`
      : 'all stored records are readable'
  return `${escapeControls(name)}: ${loss}${mayHaveLostMore ? `; its last writes before a crash may be missing, from offset ${endOffset}` : ''}`
}
