import { silentLogger, systemClock, systemRandom } from '@quorate/base'
import type { DiskState } from '../../disk-tables/disk-state.ts'
import { defaultTableCacheBytes, TableDirectory, type TablePlace } from '../../disk-tables/table-directory.ts'
import type { temporaryPlace } from '../../event-index/guarded-place.ts'
import type { Machine } from '../../state-machine/machine.ts'

/** Room for the disk tables of a state that belongs to no node. Its images stay readable after it is disposed. */
export interface TemporaryTables extends AsyncDisposable {
  /** Absent if the definition has no disk tables. */
  readonly create: (() => DiskState) | undefined
}

/** A temporary directory, which is made on first use. */
export function temporaryTablePlace(): TablePlace {
  let place: ReturnType<typeof temporaryPlace> | undefined
  return {
    has: () => Promise.resolve(false),
    async open() {
      // Its lock is native code, which `@quorate/store/core` loads only for a disk table.
      place ??= (await import('../../event-index/guarded-place.ts')).temporaryPlace()
      return place.tables.open()
    },
    release: async () => place?.release(),
  }
}

/** Keeps the disk tables of `engine` in files without names, in the system's temporary directory. */
export async function temporaryTables(
  engine: Machine,
  cacheBytes = defaultTableCacheBytes,
): Promise<TemporaryTables> {
  if (engine.diskTables.length === 0)
    return { create: undefined, [Symbol.asyncDispose]: () => Promise.resolve() }
  const ports = { clock: systemClock, random: systemRandom, logger: silentLogger }
  const directory = new TableDirectory({ ...ports, place: temporaryTablePlace(), cacheBytes })
  await directory.open().catch((error: unknown) => directory.close().then(() => Promise.reject(error)))
  return { create: () => directory.scratch(engine), [Symbol.asyncDispose]: () => directory.close() }
}
