import { rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { syncDirectory } from '@quorate/base/durable-file'
import { openLog } from '@quorate/log'
import { createStore } from '@quorate/store'
import { ServerError } from '../../errors.ts'
import { hasOldIdentity, type Identity, writeClusterId, writeOldIdentity } from '../identity.ts'
import { layoutOf } from '../layout.ts'
import { hasOldLog, hasStoreRun, holdsOldPayloads, oldLogPath } from './old-log.ts'

/**
 * Builds `metadata/` from a log in the format of release 0.1, if there is one. The caller holds the directory's guard.
 *
 * The old log is only read, and stays authoritative until the store first runs on the result. Until then every call converts
 * it again, which covers a crash at any step.
 *
 * @throws DIRECTORY_DAMAGED, what `openLog` throws
 */
export async function migrateDirectory(directory: string, identity: Identity): Promise<void> {
  const { metadata } = layoutOf(directory)
  const isOld = await hasOldIdentity(directory)
  if (await hasStoreRun(directory)) {
    if (!isOld) return
    const message = `${directory} has the node.json of release 0.1, and also a store that has run in ${metadata}`
    throw new ServerError('DIRECTORY_DAMAGED', message, `Move ${metadata} elsewhere to migrate the old log`)
  }
  if (!(await hasOldLog(directory))) {
    if (isOld) throw missingLog(directory)
    // Up to release 0.13, `openNode({ openLog })` wrote such payloads into the store's own log.
    const storeLog = join(metadata, 'log')
    // Opening the store reports what is wrong with its log.
    if (!(await holdsOldPayloads(storeLog).catch(() => false))) return
    await rename(storeLog, oldLogPath(directory))
    await syncDirectory(directory)
  }

  const staging = `${metadata}.migrating`
  await rm(staging, { recursive: true, force: true })
  await convertInto(staging, directory, identity)
  // While `metadata/` is replaced, node.json has to hold the whole identity.
  if (!isOld) await writeOldIdentity(directory, identity)
  await rm(metadata, { recursive: true, force: true })
  await rename(staging, metadata)
  await syncDirectory(directory)
  // Release 0.1 refuses this file, so it cannot vote from a log that has become stale.
  await writeClusterId(directory, identity.clusterId)
}

async function convertInto(path: string, directory: string, identity: Identity): Promise<void> {
  const { nodeId: id, directoryId, joins, clusterId } = identity
  const { convertLog } = await import('./convert-log.ts')
  await using source = await openLog({ path: oldLogPath(directory), readOnly: true })
  await createStore({ path, id, directoryId, start: joins ? 'join' : 'bootstrap' })
  await using target = await openLog({ path: join(path, 'log') })
  await convertLog(source, target, clusterId)
}

function missingLog(directory: string): ServerError {
  const action = 'Restore the directory from a backup, or format an empty one with quorate format --join'
  return new ServerError('DIRECTORY_DAMAGED', `${oldLogPath(directory)} is missing`, action)
}
