import { rename, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import { makeDirectory } from '@quorate/base/durable-file'
import { diskRoom } from '@quorate/log/internal'
import type { TablePlace } from '../disk-tables/table-directory.ts'
import { DiskFiles } from '../sorted-files/disk-files.ts'
import { openLevelStorage } from './key-value/level-storage.ts'
import type { IndexPlace, IndexSlot } from './storage.ts'

/** Where a node keeps what it derives from the log. The index's `release` applies to both. */
export interface NodePlace extends IndexPlace {
  readonly tables: TablePlace
}

/** Keeps an index in the subdirectory `event-index` or `event-index-2` of `parent`, and disk tables in `table-files`. The caller locks `parent`. */
export function directoryPlace(parent: string): Required<Omit<NodePlace, 'release'>> {
  const freeBytes = async (): Promise<number> => (await diskRoom(parent)).freeBytes
  const tablesPath = join(parent, 'table-files')
  const pathOf = (slot: IndexSlot = 0): string => join(parent, slot === 0 ? 'event-index' : 'event-index-2')
  return {
    async open(isFresh, slot) {
      const path = pathOf(slot)
      if (isFresh) await remove(path)
      // Release 0.4 has written last, also if it has found the files of a later release here.
      if (await exists(join(path, 'CURRENT'))) return openLevelStorage(path)
      await makeDirectory(path)
      return new DiskFiles(path)
    },
    async has(slot) {
      await rm(`${pathOf(slot)}.removed`, { recursive: true, force: true })
      return exists(pathOf(slot))
    },
    remove: (slot) => remove(pathOf(slot)),
    freeBytes,
    tables: {
      has: () => exists(tablesPath),
      open: () => makeDirectory(tablesPath).then(() => new DiskFiles(tablesPath)),
      freeBytes,
    },
  }
}

function exists(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    (error: unknown) => (errorCode(error) === 'ENOENT' ? false : Promise.reject(error)),
  )
}

/** Renames first, so that a crash cannot leave half of an index. */
async function remove(path: string): Promise<void> {
  const removed = `${path}.removed`
  await rm(removed, { recursive: true, force: true })
  await rename(path, removed).catch(
    (error: unknown) => errorCode(error) === 'ENOENT' || Promise.reject(error),
  )
  await rm(removed, { recursive: true, force: true })
}
