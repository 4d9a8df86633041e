import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'

/** The bytes of the files below `path`, which may change meanwhile. */
export function bytesBelow(path: string): number {
  const entry = statSync(path, { throwIfNoEntry: false })
  if (entry?.isDirectory() !== true) return entry?.size ?? 0
  try {
    return readdirSync(path).reduce((sum, name) => sum + bytesBelow(join(path, name)), 0)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 0
    throw error
  }
}

/** To one decimal place. */
export function mebibytes(bytes: number): number {
  return Math.round((10 * bytes) / 2 ** 20) / 10
}
