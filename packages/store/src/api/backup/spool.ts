import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { makeTemporaryDirectory, removeTemporaryDirectory } from '@quorate/log/internal'
import { hasHistory, prefixBytes } from './backup-format.ts'
import { type BackupSource, readSource, writeDestination } from './backup-io.ts'

/** A backup that can be read twice if that is needed. */
export interface Spooled extends AsyncDisposable {
  readonly source: BackupSource
}

/**
 * Copies a stream to a temporary file if it has a permanent history, or if `needsFile`. A restore reads it once to verify it and once to write it, and
 * it need not fit into memory.
 *
 * @throws STORE_BACKUP_IO, the stream's error, the signal's reason
 */
export async function spool(
  from: BackupSource,
  signal: AbortSignal | undefined,
  needsFile = false,
): Promise<Spooled> {
  const keep = async (): Promise<void> => undefined
  if (typeof from === 'string' && !(needsFile && (await isPipe(from))))
    return { source: from, [Symbol.asyncDispose]: keep }
  const rest = readSource(from, signal)
  const first: Uint8Array[] = []
  for (let bytes = 0; bytes < prefixBytes;) {
    const { done, value } = await rest.next()
    if (done === true) break
    // The decoder reports a stream that yields text.
    first.push(value instanceof Uint8Array ? Buffer.from(value) : value)
    bytes += value instanceof Uint8Array ? value.length : Infinity
  }
  async function* whole(): AsyncGenerator<Uint8Array, void, undefined> {
    try {
      yield* first
      yield* rest
    } finally {
      await rest.return()
    }
  }
  if (
    !first.every((piece) => piece instanceof Uint8Array) ||
    !(needsFile || hasHistory(Buffer.concat(first)))
  )
    return { source: whole(), [Symbol.asyncDispose]: keep }
  try {
    return await copied(whole(), signal)
  } finally {
    // If the file cannot be created, `whole` never starts, and so does not close the source.
    await rest.return()
  }
}

async function copied(pieces: AsyncIterable<Uint8Array>, signal: AbortSignal | undefined): Promise<Spooled> {
  const directory = await makeTemporaryDirectory('quorate-restore-')
  const remove = (): Promise<void> => removeTemporaryDirectory(directory)
  const source = join(directory, 'backup')
  await writeDestination(source, pieces, signal).catch((error: unknown) =>
    remove().then(() => Promise.reject(error)),
  )
  return { source, [Symbol.asyncDispose]: remove }
}

/** Reading reports a path that cannot be examined. */
function isPipe(path: string): Promise<boolean> {
  return stat(path).then(
    (found) => !found.isFile(),
    () => false,
  )
}
