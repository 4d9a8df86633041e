import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import { isInstance } from '@quorate/base/internal'
import { makeDirectory, replaceFile } from '@quorate/base/durable-file'
import type { DiskLabel } from '@quorate/broker'
import { guardDirectory } from '@quorate/log/internal'
import { ShardError } from '../errors.ts'

/** The label of a disk that this process has locked. */
export interface Disk {
  /** Undefined for an empty disk. */
  readonly label: DiskLabel | undefined
  writeLabel(label: DiskLabel): Promise<void>
  close(): Promise<void>
}

/** @throws SHARD_LOCKED, SHARD_STORAGE_MISMATCH, the error of the file system */
export async function openDisk(path: string): Promise<Disk> {
  await makeDirectory(path)
  const guard = await guardDirectory(join(path, 'shards.lock')).catch((cause: unknown) => {
    if (errorCode(cause) !== 'LOG_LOCKED') throw cause
    throw new ShardError('SHARD_LOCKED', `another server uses ${path}`, { cause })
  })
  const file = join(path, 'shards-label.json')
  try {
    return {
      label: await readLabel(file),
      writeLabel: (label) => replaceFile(file, Buffer.from(`${JSON.stringify(label, undefined, 2)}\n`)),
      close: () => guard.release(),
    }
  } catch (error) {
    await guard.release()
    throw error
  }
}

/** The shard server checks its fields. */
async function readLabel(file: string): Promise<DiskLabel | undefined> {
  try {
    // An operator edits it after a restore, and the decoder drops an editor's byte order mark.
    return JSON.parse(new TextDecoder().decode(await readFile(file))) as DiskLabel
  } catch (cause) {
    if (errorCode(cause) === 'ENOENT') return undefined
    if (!isInstance(cause, SyntaxError)) throw cause
    throw new ShardError('SHARD_STORAGE_MISMATCH', `${file} is not JSON in UTF-8: ${cause.message}`, {
      cause,
    })
  }
}
