/**
 * Files and directories that survive a power cut.
 *
 * @packageDocumentation
 */
import { mkdir, rename } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { type OpenFile, openFile } from './internal-files.ts'

/**
 * Atomically replaces or creates the file `path`. After a crash it holds either the old or the new bytes: they are written to
 * `path` plus `.aside`, synced and renamed, and then the directory is synced. Only the owner may read or write the file.
 *
 * @param after - the rename waits for it. If it rejects, so does this call, and `path` is unchanged
 * @returns when the new bytes are durable
 */
export async function replaceFile(path: string, bytes: Uint8Array, after?: Promise<void>): Promise<void> {
  // It may reject before it is awaited.
  after?.catch(() => undefined)
  const aside = `${path}.aside`
  // Each step waits for a thread of the pool, which is slow on a busy machine. So steps that need no order overlap.
  const opening = openDirectory(dirname(path))
  opening.catch(() => undefined)
  let file: OpenFile | undefined
  try {
    file = await openFile(aside, 'w', 0o600)
    await file.write(bytes)
    await file.sync()
    await after
    await Promise.all([file.close(), rename(aside, path)])
    await (await opening)?.sync()
  } finally {
    // Nothing depends on closing a directory that was only synced.
    opening.then((directory) => directory?.close()).catch(() => undefined)
    await file?.close()
  }
}

/**
 * Creates the directory `path` and its missing parents, accessible only to the owner.
 *
 * @returns the topmost created directory, once all are durable; `undefined` if none was missing
 */
export async function makeDirectory(path: string): Promise<string | undefined> {
  const topmost = await mkdir(path, { recursive: true, mode: 0o700 })
  if (topmost === undefined) return undefined
  // A new directory is durable once its parent is synced. Windows reports `topmost` as \\?\C:\..., which never matches on the
  // way up, so the loop also ends at the root.
  for (let directory = resolve(path); ; directory = dirname(directory)) {
    const above = dirname(directory)
    await syncDirectory(above)
    if (directory === resolve(topmost) || directory === above) return topmost
  }
}

/**
 * Makes the creations, renames and removals in the directory `path` durable.
 *
 * It does nothing on Windows, where a directory cannot be synced and NTFS journals names.
 */
export async function syncDirectory(path: string): Promise<void> {
  const directory = await openDirectory(path)
  try {
    await directory?.sync()
  } finally {
    await directory?.close()
  }
}

async function openDirectory(path: string): Promise<OpenFile | undefined> {
  return process.platform === 'win32' ? undefined : openFile(path, 'r')
}
