import { controller } from '@quorate/controller'
import { restoreStore, StoreError, verifyBackup } from '@quorate/store'
import { memoryNetwork } from '@quorate/transport-memory'
import { loadConfig } from '../../config/load-config.ts'
import { formatDirectory } from '../../directory/format-directory.ts'
import { ServerError } from '../../errors.ts'
import type { Terminal } from '../terminal.ts'

/** The options of `quorate restore`. */
export interface RestoreCommand {
  readonly config: string
  readonly minOffset?: number
}

/**
 * Formats the data directory of a controller from a backup. The controller becomes the only voter of a new quorum.
 *
 * @throws USAGE, CLUSTER_ID_INVALID; what `loadConfig`, `formatDirectory` and `restoreStore` throw. Nothing is left on disk then
 */
export async function restoreCommand(
  file: string,
  command: RestoreCommand,
  terminal: Terminal,
): Promise<void> {
  const { signal } = terminal
  const { minOffset = 0 } = command
  const config = await loadConfig(command.config)
  const { nodeId: id, dataDirectory: directory } = config
  const address = config.controllers.find((voter) => voter.id === id)?.address
  if (address === undefined || !config.roles.includes('controller')) {
    const action =
      'Pass the config file of a node that has the role controller and is listed in "controllers"'
    throw new ServerError('USAGE', `node ${id} is not a controller`, action)
  }
  const { clusterId, offset } = await verifyBackup(file, { definition: controller, signal }).catch(
    adviseStore('run quorate store restore'),
  )
  if (clusterId === undefined || clusterId !== (config.clusterId ?? clusterId)) {
    throw new ServerError(
      'CLUSTER_ID_INVALID',
      clusterId === undefined
        ? 'the backup names no cluster'
        : `the backup is of cluster "${clusterId}", and the config file says "${config.clusterId}"`,
      'Use a backup that quorate backup wrote, and its cluster ID in the config file',
    )
  }
  let resumedAt = 0
  const populate = async (path: string): Promise<void> => {
    // The quorum records the real address, and no socket is opened.
    const transport = memoryNetwork().transport(address)
    const target = { path, id, clusterId, peers: { [id]: address }, transport }
    await using store = await restoreStore(controller, file, target, { minOffset, signal })
    resumedAt = store.restoredAt
  }
  await formatDirectory({ directory, clusterId, nodeId: id, populate })
  terminal.print(
    `restored cluster ${clusterId} from offset ${offset} to ${directory}; it resumes at offset ${resumedAt}`,
  )
  terminal.print(`  node ${id} is the only voter: start it with quorate start`)
  terminal.print('  give every other node a new data directory, made with quorate format --join')
  terminal.print(
    "  to keep the messages, move each broker's old partitions directory into its new data directory",
  )
}

/** For `catch`: the controller's definition cannot read a backup that also has an application's records. */
export function adviseStore(remedy: string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof StoreError) || error.code !== 'STORE_DEFINITION_CHANGED') throw error
    const message = `the backup has other records than the controller's; for an application's store, ${remedy} (${error.message})`
    throw new StoreError(error.code, message, error.details)
  }
}
