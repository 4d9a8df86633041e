import { type StatsFs, statfsSync } from 'node:fs'
import { statfs } from 'node:fs/promises'

/** What a file system has left, less what only root may use. Some have no fixed number of inodes. */
export interface DiskRoom {
  readonly freeBytes: number
  readonly totalBytes?: number
  readonly inodes?: { readonly free: number; readonly total: number }
}

type Measured = DiskRoom & { readonly totalBytes: number }

/** The room on the file system that holds `path`. Every package measures free space here. @throws the errors of `node:fs` */
export async function diskRoom(path: string): Promise<Measured> {
  return roomOf(await statfs(path))
}

/** Like {@link diskRoom}, but it blocks. */
export function diskRoomSync(path: string): Measured {
  return roomOf(statfsSync(path))
}

/** Blocks are counted in `frsize`. On virtiofs, `bsize` is 256 times that. */
export function roomOf(stats: Pick<StatsFs, 'bavail' | 'blocks' | 'ffree' | 'files' | 'frsize'>): Measured {
  const inodes = stats.files > 0 && { inodes: { free: stats.ffree, total: stats.files } }
  return { freeBytes: stats.bavail * stats.frsize, totalBytes: stats.blocks * stats.frsize, ...inodes }
}
