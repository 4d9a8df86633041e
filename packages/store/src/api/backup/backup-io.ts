import { createReadStream } from 'node:fs'
import { realpath, rename, rm, stat } from 'node:fs/promises'
import { dirname, isAbsolute, sep } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { systemRandom } from '@quorate/base'
import { afterOthers, isInstance, randomId } from '@quorate/base/internal'
import { syncDirectory } from '@quorate/base/durable-file'
import { openFile } from '@quorate/base/internal-files'
import { StoreError } from '../../errors.ts'

/** Where a backup is read from: the path of a file, or a stream of bytes. */
export type BackupSource = string | AsyncIterable<Uint8Array>

/**
 * Where a backup or an export is written. A file is replaced atomically once the new one is complete and on disk, and only its
 * owner may read it. A stream is ended on success, except for standard output and error, and destroyed on failure.
 */
export type BackupDestination = string | NodeJS.WritableStream | WritableStream<Uint8Array>

/** A path as an absolute one, because the working directory may change during a call. Anything else is passed on. */
export function resolved<Place>(place: Place): Place {
  // `path.resolve` would change the meaning of `..` after a link, and of a final separator.
  const isRelative = isPath(place) && !isAbsolute(place as string)
  return isRelative ? ((process.cwd() + sep + (place as string)) as Place) : place
}

/** The bytes of `from`. @throws STORE_BACKUP_IO for a file; a stream's own error; the signal's reason */
export async function* readSource(
  from: BackupSource,
  signal: AbortSignal | undefined,
): AsyncGenerator<Uint8Array, void, undefined> {
  const isStream = typeof from === 'object' && from !== null && Symbol.asyncIterator in from
  if (!isStream && !isPath(from))
    throw new TypeError('a backup is read from the path of a file or from a stream')
  try {
    yield* paced(typeof from === 'string' ? createReadStream(from) : from, signal)
  } catch (error) {
    throw typeof from === 'string' ? asIoError(error, 'read', from) : error
  }
}

/** Writes all of `pieces` to `to`. @throws STORE_BACKUP_IO for a file; a stream's own error; the signal's reason */
export async function writeDestination(
  to: BackupDestination,
  pieces: AsyncIterable<Uint8Array>,
  signal: AbortSignal | undefined,
): Promise<void> {
  const isStream = typeof to === 'object' && to !== null && ('write' in to || 'getWriter' in to)
  if (!isStream && !isPath(to))
    throw new TypeError('a backup is written to the path of a file or to a stream')
  const end = to !== process.stdout && to !== process.stderr
  try {
    if (typeof to === 'string') await replaceFile(resolved(to), paced(pieces, signal))
    else
      await pipeline(paced(pieces, signal), to as NodeJS.WritableStream, { end, ...(signal && { signal }) })
  } catch (error) {
    signal?.throwIfAborted()
    throw typeof to === 'string' ? asIoError(error, 'write', to) : error
  }
}

async function replaceFile(given: string, pieces: AsyncIterable<Uint8Array>): Promise<void> {
  // Renaming onto a link or a device would replace the link or the device itself.
  const path = await realpath(given).catch(() => given)
  if ((await stat(path).catch(() => undefined))?.isFile() === false) {
    const message = `cannot write ${given}: it exists and is not a regular file. Give the path of a file`
    throw new StoreError('STORE_BACKUP_IO', message, { path: given })
  }
  const partial = `${path}.${randomId(systemRandom)}.partial`
  const file = await openFile(partial, 'wx', 0o600)
  try {
    try {
      for await (const piece of pieces) await file.write(piece)
      await file.sync()
    } finally {
      await file.close()
    }
    await rename(partial, path)
  } catch (error) {
    await rm(partial, { force: true })
    throw error
  }
  await syncDirectory(dirname(path))
}

/** Yields to the event loop after each piece, so that a stream in memory does not hold up commands. */
async function* paced(
  pieces: AsyncIterable<Uint8Array>,
  signal: AbortSignal | undefined,
): AsyncGenerator<Uint8Array, void, undefined> {
  for await (const piece of pieces) {
    signal?.throwIfAborted()
    yield piece
    await afterOthers()
  }
}

function isPath(given: unknown): boolean {
  return typeof given === 'string' && given !== ''
}

function asIoError(error: unknown, verb: 'read' | 'write', path: string): unknown {
  if (!(isInstance(error, Error) && 'syscall' in error)) return error
  return new StoreError(
    'STORE_BACKUP_IO',
    `cannot ${verb} ${path}: ${error.message}`,
    { path },
    { cause: error },
  )
}
