import type { Voter } from '@quorate/raft'
import { recoverStore } from '@quorate/store'
import { loadConfig } from '../../config/load-config.ts'
import { openDirectory } from '../../directory/open-directory.ts'
import { ServerError } from '../../errors.ts'
import type { Terminal } from '../terminal.ts'

/** What `quorate recover` was called with. */
export interface RecoverCommand {
  readonly config: string
  readonly reason: string
  readonly asSingleVoter?: true
  readonly acceptDataLoss?: true
}

/**
 * Makes a stopped controller the only voter after the majority is permanently lost, and prints the consequences.
 *
 * @throws RECOVERY_NOT_CONFIRMED without both flags; what `loadConfig`, `openDirectory` and `recoverStore` throw
 */
export async function recoverCommand(command: RecoverCommand, terminal: Terminal): Promise<void> {
  const config = await loadConfig(command.config)
  if (!command.asSingleVoter || !command.acceptDataLoss) throw notConfirmed(config.nodeId)
  await using directory = await openDirectory(config.dataDirectory, config)
  const { nodeId: id } = directory.identity
  const { previousVoters, previousEpoch, epoch, offset } = await recoverStore({
    path: directory.metadataPath,
    reason: command.reason,
    acceptDataLoss: true,
  })
  terminal.print(`node ${id} is now the only voter, from offset ${offset}`, 'bold')
  terminal.print(`  before: ${namesOf(previousVoters)}, epoch ${previousEpoch}; now epoch ${epoch}`)
  terminal.print(`  kept: everything before offset ${offset}, including records that were never acknowledged`)
  terminal.print('  lost: committed records that this node had not received')
  terminal.print('  never restart the other voters on their old directories: they could form a second quorum')
  terminal.print('  give them empty directories, formatted with quorate format --join')
  terminal.print(
    "  do the same for brokers, and move each one's old partitions directory into its new data directory",
  )
}

function namesOf(voters: readonly Voter[]): string {
  const names = voters.map(({ id, directoryId }) =>
    directoryId === undefined ? `${id}` : `${id} (${directoryId})`,
  )
  return `voters ${names.join(', ')}`
}

function notConfirmed(nodeId: number): ServerError {
  return new ServerError(
    'RECOVERY_NOT_CONFIRMED',
    `recovery makes node ${nodeId} the only voter, and loses the records that only the other voters have`,
    'If a majority of the voters is permanently lost and this node has the longest remaining log, stop all nodes and pass --as-single-voter --accept-data-loss',
  )
}
