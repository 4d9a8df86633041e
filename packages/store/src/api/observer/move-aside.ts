import { access, constants, lstat, realpath, rename, stat } from 'node:fs/promises'
import { dirname } from 'node:path'
import { errorCode } from '@quorate/base'
import { makeDirectory, syncDirectory } from '@quorate/base/durable-file'
import { StoreError } from '../../errors.ts'

/** Finds at the start what would otherwise fail during a disaster. @throws STORE_DIRECTORY_INVALID */
export async function assertMovable(path: string): Promise<void> {
  try {
    const real = await realpath(path)
    const [own, parent] = await Promise.all([stat(real), stat(dirname(real))])
    if (own.dev !== parent.dev) throw new Error('it is a mount point')
    await access(dirname(real), constants.W_OK)
  } catch (cause) {
    // The store creates it, so its parent is writable.
    if (errorCode(cause) !== 'ENOENT') throw unmovable(path, cause)
  }
}

/**
 * Renames the directory `path` to a sibling that does not exist yet, and leaves an empty one. One rename is atomic: after a crash,
 * `path` has either all of its files or none.
 *
 * @param announce - gets the new name first, so that no crash leaves a directory that was never logged
 * @throws STORE_DIRECTORY_INVALID
 */
export async function moveAside(
  path: string,
  restoredAt: number,
  announce: (to: string) => void,
): Promise<void> {
  try {
    // A symbolic link keeps pointing at the disk that the operator chose.
    const real = await realpath(path)
    const name = `${real}.before-${restoredAt}`
    let to = name
    for (let count = 2; await exists(to); count++) to = `${name}-${count}`
    announce(to)
    await rename(real, to)
    await makeDirectory(real)
    await syncDirectory(dirname(real))
  } catch (cause) {
    throw unmovable(path, cause)
  }
}

function exists(path: string): Promise<boolean> {
  return lstat(path).then(
    () => true,
    (error: unknown) => (errorCode(error) === 'ENOENT' ? false : Promise.reject(error)),
  )
}

function unmovable(path: string, cause: unknown): StoreError {
  const message = `\`onRestore: 'reset'\` cannot rename ${path}: ${(cause as Error).message}. Use a subdirectory of a directory that this process may write`
  return new StoreError('STORE_DIRECTORY_INVALID', message, { path }, { cause })
}
