import { type OpenFile, openLockFile } from '@quorate/base/internal-files'
import { tryLockFile } from '@quorate/log/internal'
import { ServerError } from '../errors.ts'
import { layoutOf } from './layout.ts'
import { notWritable } from './not-writable.ts'

/** Holds a data directory for this process until it is closed. */
export interface Guard extends AsyncDisposable {
  /** Releases the directory. Idempotent. */
  close(): Promise<void>
}

/**
 * Takes `directory` for this process alone.
 *
 * The lock belongs to the open file (an open file description lock on Linux, `flock` on macOS, `LockFileEx` on
 * Windows): the kernel releases it when the process ends, however it ends, so there is never a stale lock. LevelDB's own LOCK does not suffice: it is a POSIX record lock, which a second open of the
 * same file in the same process releases.
 *
 * The process id written into the file is for people; nothing reads it but the error message.
 *
 * @param create makes the guard file if it is missing; only format does
 * @param readOnly shares the lock with other readers, and writes nothing
 * @throws DIRECTORY_IN_USE, DIRECTORY_NOT_WRITABLE
 */
export async function guardDirectory(
  directory: string,
  { create = false, readOnly = false }: { readonly create?: boolean; readonly readOnly?: boolean } = {},
): Promise<Guard> {
  const path = layoutOf(directory).guard
  const file = await openGuard(path, create ? 'a+' : readOnly ? 'r' : 'r+')
  try {
    if (!tryLockFile(file.fd, { shared: readOnly })) throw await inUse(directory, file)
    if (!readOnly) await file.truncate(0).then(() => file.write(Buffer.from(`${process.pid}\n`)))
  } catch (error) {
    await file.close()
    throw error
  }
  return file
}

async function openGuard(path: string, flags: string): Promise<OpenFile> {
  try {
    return await openLockFile(path, flags)
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    if (code === 'ENOENT') {
      throw new ServerError(
        'DIRECTORY_DAMAGED',
        `${path} is missing`,
        'Create it as an empty file if no process uses the directory',
        { cause },
      )
    }
    throw notWritable(path, cause)
  }
}

async function inUse(directory: string, file: OpenFile): Promise<ServerError> {
  const buffer = Buffer.alloc(32)
  const bytesRead = await file.read(buffer, 0, buffer.length, 0)
  const holder = buffer.toString('utf8', 0, bytesRead).trim()
  return new ServerError(
    'DIRECTORY_IN_USE',
    `${directory} is in use by another process${holder === '' ? '' : ` (pid ${holder})`}`,
    'Stop that process first, or give this node its own directory',
  )
}
