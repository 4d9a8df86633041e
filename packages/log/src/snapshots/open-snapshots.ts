import { join } from 'node:path'
import type { Snapshots } from '@quorate/base'
import { makeDirectory } from '@quorate/base/durable-file'
import { z } from 'zod'
import { guardDirectory } from '../disk/guard.ts'
import { LogError } from '../errors.ts'
import { parse, pathSchema } from '../options.ts'
import { directoryFiles } from './directory-files.ts'
import { findSnapshots } from './find-snapshots.ts'
import { snapshotLimits, SnapshotStore } from './snapshot-store.ts'

const schema = z.strictObject({ directory: pathSchema, ...snapshotLimits })

/** How to open a snapshot store. */
export interface OpenSnapshotsOptions {
  /** A directory for the snapshots alone. It is created if it is missing. */
  readonly directory: string
  /** Largest body of a snapshot, in bytes. Above it: LOG_SNAPSHOT_TOO_LARGE. @default 4 GiB */
  readonly maxSnapshotBytes?: number
}

/**
 * Opens the snapshots in a directory, and removes incomplete ones that a crash left.
 *
 * Headers and footers are verified now, and bodies when they are read. It uses 4 bytes of memory for each 64 KiB of body.
 *
 * @throws LOG_LOCKED, LOG_NOT_WRITABLE, LOG_IO, TypeError for invalid options
 */
export async function openSnapshots(options: OpenSnapshotsOptions): Promise<Snapshots> {
  const { directory, maxSnapshotBytes } = parse(schema, options)
  try {
    await makeDirectory(directory)
    const guard = await guardDirectory(join(directory, 'guard'))
    const release = (): Promise<void> => guard.release()
    try {
      const files = directoryFiles(directory)
      return new SnapshotStore({ files, maxSnapshotBytes, ...(await findSnapshots(files)), release })
    } catch (error) {
      await release()
      throw error
    }
  } catch (error) {
    throw openError(directory, error)
  }
}

function openError(directory: string, cause: unknown): LogError {
  if (cause instanceof LogError) return cause
  const { code, message } = cause as NodeJS.ErrnoException
  const denied = code === 'EACCES' || code === 'EPERM' || code === 'EROFS'
  return new LogError(
    denied ? 'LOG_NOT_WRITABLE' : 'LOG_IO',
    `the snapshots in ${directory} cannot be opened: ${message}`,
    { directory },
    { cause },
  )
}
