import { readValue, writeSynced } from '../database.ts'
import type { LogDatabase, Operation } from '../database.ts'
import { formatOperation } from '../format/format.ts'
import { Keys } from '../format/keys.ts'
import type { Scope } from '../format/keys.ts'
import { replaceVolume } from '../sharing/opener.ts'
import { Volume } from '../volume/volume.ts'
import { createDirectory } from './directory.ts'

/** Writes an empty standalone log or an empty set, atomically. */
export function createVolume(database: LogDatabase, scope: Scope): Promise<void> {
  // A concurrent call may have created it since the caller looked.
  return replaceVolume(database, scope, async () =>
    (await readValue(database, new Keys(scope).format)) === undefined ? emptyVolume(database, scope) : [],
  )
}

function emptyVolume(database: LogDatabase, scope: Scope): Operation[] {
  const volume = new Volume(database, scope)
  if (scope !== undefined) volume.add(volume.newLog(scope))
  return [formatOperation(scope), volume.putSummary()]
}

/** {@link createVolume} in a new directory. @throws LOG_EXISTS, LOG_LOCKED, LOG_NOT_WRITABLE, LOG_DAMAGED, LOG_IO */
export async function createVolumeAt(path: string, scope: Scope): Promise<void> {
  const { database, release } = await createDirectory(path)
  try {
    await writeSynced(database, emptyVolume(database, scope))
  } finally {
    await release()
  }
}
