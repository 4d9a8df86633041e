import { access, readdir } from 'node:fs/promises'
import { basename, resolve } from 'node:path'
import { errorCode } from '@quorate/base'
import { closers, onlyOptions } from '@quorate/base/internal'
import { openLog, openSnapshots } from '@quorate/log'
import type { Complete, Definition } from '../../schema/definition/parts.ts'
import { type Engine, passiveEngineOf } from '../../state-machine/engine.ts'
import { StoreError } from '../../errors.ts'
import { warnIfPartlyLoaded } from '../open/first-load.ts'
import { layoutOf, maxSnapshotBytes } from '../open/identity.ts'
import { StoppedFiles, type StoppedStore } from './stopped-store.ts'

/**
 * Opens the files of a stopped node for reading. It changes nothing, except that it deletes unfinished snapshots.
 *
 * `path` is the store's directory, or only its log or snapshot directory.
 *
 * @throws STORE_DIRECTORY_INVALID: the directory cannot be read; LOG_LOCKED: the node is running; LOG_NOT_FOUND; what
 *   `openLog` throws
 */
export async function openStopped<D extends Definition>(
  definition: D & Complete<D>,
  options: { readonly path: string },
): Promise<StoppedStore<D>> {
  onlyOptions('openStopped', options, ['path'])
  return await openStoppedFiles(passiveEngineOf<D>(definition), options.path)
}

/** See {@link openStopped}. */
export async function openStoppedFiles<D extends Definition>(
  engine: Engine<D>,
  path: string,
): Promise<StoppedFiles<D>> {
  const places = await placesIn(resolve(path))
  const parts = closers()
  try {
    const log =
      places.log === undefined
        ? undefined
        : parts.add(await openLog({ path: places.log, readOnly: true, allowDamaged: true }))
    const snapshots =
      places.snapshots === undefined
        ? undefined
        : parts.add(await openSnapshots({ directory: places.snapshots, maxSnapshotBytes }))
    if ((log?.endOffset ?? 0) > 0) await warnIfPartlyLoaded(path)
    return new StoppedFiles({ engine, log, snapshots, release: () => parts.closeAll() })
  } catch (error) {
    await parts.closeAll()
    throw error
  }
}

interface Places {
  readonly log: string | undefined
  readonly snapshots: string | undefined
}

async function placesIn(path: string): Promise<Places> {
  const { identity, log, snapshots } = layoutOf(path)
  const names = await namesIn(path)
  if (names.includes(basename(identity)))
    return { log, snapshots: (await isThere(snapshots)) ? snapshots : undefined }
  return names.some((name) => name.endsWith('.snapshot'))
    ? { log: undefined, snapshots: path }
    : { log: path, snapshots: undefined }
}

async function namesIn(path: string): Promise<readonly string[]> {
  try {
    return await readdir(path)
  } catch (cause) {
    const message = `${path} cannot be read (${errorCode(cause)}): give the directory of a store`
    throw new StoreError('STORE_DIRECTORY_INVALID', message, { path }, { cause })
  }
}

async function isThere(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  )
}
