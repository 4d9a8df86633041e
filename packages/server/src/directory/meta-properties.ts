import { join } from 'node:path'
import { replaceFile } from '@quorate/base/durable-file'
import type { Identity } from './identity.ts'

/** Writes the identity in Kafka's form, where `kafka-metadata-quorum add-controller` looks for it. The node never reads this file. */
export function writeMetaProperties(
  directory: string,
  { clusterId, nodeId, directoryId }: Identity,
): Promise<void> {
  const lines = [
    "# For Kafka's tools only. This is a Quorate data directory.",
    'version=1',
    `cluster.id=${clusterId}`,
    `node.id=${nodeId}`,
    `directory.id=${Buffer.from(directoryId, 'hex').toString('base64url')}`,
  ]
  return replaceFile(join(directory, 'meta.properties'), Buffer.from(`${lines.join('\n')}\n`))
}
