import { invalidConfig } from '../../config/config-file.ts'
import { loadCheckedConfig } from '../../config/load-config.ts'
import { inspectDirectory } from '../../directory/inspect.ts'
import { formatDirectory } from '../../directory/format-directory.ts'
import { writeMetaProperties } from '../../directory/meta-properties.ts'
import { ServerError } from '../../errors.ts'
import { readScramOption } from '../scram-option.ts'
import type { Terminal } from '../terminal.ts'

/** What `quorate format` was called with. */
export interface FormatCommand {
  readonly config: string
  readonly clusterId?: string
  readonly ignoreFormatted?: boolean
  /** Join an existing cluster. */
  readonly join?: true
  /** The first users, as `readScramOption` reads them. */
  readonly addScram?: readonly string[]
}

/**
 * Formats the data directory of a config file.
 *
 * @throws USAGE, CLUSTER_ID_MISSING, CLUSTER_ID_INVALID, and what `loadConfig` and `formatDirectory` throw
 */
export async function formatCommand(command: FormatCommand, terminal: Terminal): Promise<void> {
  const {
    config,
    notices,
    isServerProperties,
    warnings: [mistake],
  } = loadCheckedConfig(command.config)
  // A start script that runs `format --ignore-formatted` every time must keep working.
  if (mistake !== undefined && (await inspectDirectory(config.dataDirectory)).is !== 'formatted')
    throw invalidConfig(mistake)
  const users = await Promise.all((command.addScram ?? []).map(readScramOption))
  if (users.length > 0 && (command.join === true || !config.roles.includes('controller'))) {
    throw new ServerError(
      'USAGE',
      '--add-scram applies only to the controllers that bootstrap a cluster',
      'Leave it out, and create users with quorate users set',
    )
  }
  const formatted = await formatDirectory({
    directory: config.dataDirectory,
    clusterId: agreedClusterId(command.clusterId, config.clusterId),
    nodeId: config.nodeId,
    ignoreFormatted: command.ignoreFormatted ?? false,
    joins: command.join ?? false,
    users,
  })
  const { clusterId, nodeId, directoryId, created } = formatted
  if (created && isServerProperties && config.roles.includes('controller'))
    await writeMetaProperties(config.dataDirectory, formatted)
  for (const notice of notices) terminal.print(notice)
  const verb = created ? 'formatted' : 'already formatted:'
  terminal.print(
    `${verb} ${config.dataDirectory} (node ${nodeId}, cluster ${clusterId}, directory ${directoryId})`,
  )
}

/** Every node of a cluster must be given the same id, so none is made up here. */
function agreedClusterId(fromOption: string | undefined, fromConfig: string | undefined): string {
  const clusterId = fromOption ?? fromConfig
  if (clusterId === undefined) {
    throw new ServerError(
      'CLUSTER_ID_MISSING',
      'neither --cluster-id nor the config file sets the cluster ID',
      'Generate one with quorate random-uuid, and use it on every node',
    )
  }
  if (fromConfig !== undefined && fromConfig !== clusterId) {
    throw new ServerError(
      'CLUSTER_ID_INVALID',
      `--cluster-id is "${clusterId}" and the config file says "${fromConfig}"`,
      'Leave --cluster-id out, or correct "clusterId" in the config file',
    )
  }
  return clusterId
}
