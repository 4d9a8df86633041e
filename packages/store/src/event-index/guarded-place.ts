import { mkdir, readdir, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import {
  type Guard,
  guardDirectory,
  makeTemporaryDirectory,
  removeTemporaryDirectory,
} from '@quorate/log/internal'
import { directoryPlace, type NodePlace } from './directory-place.ts'
import { openLevelStorage } from './key-value/level-storage.ts'
import { IndexDamagedError } from './storage.ts'

const temporaryPrefix = 'quorate-events-'
const guardName = 'event-index.guard'

/** Keeps an index in `parent`, which it locks from the first use until `release`. */
export function guardedPlace(parent: string): Required<NodePlace> {
  return lockedPlace(() => mkdir(parent, { recursive: true }).then(() => parent), parent)
}

/** Keeps an index in a temporary directory, which is deleted with the store or else by a later process. */
export function temporaryPlace(): Required<NodePlace> {
  return lockedPlace(
    () => removeAbandoned().then(() => makeTemporaryDirectory(`${temporaryPrefix}${process.pid}-`)),
    undefined,
  )
}

/** @param permanent - its path, unless it is temporary */
function lockedPlace(
  makeDirectory: () => Promise<string>,
  permanent: string | undefined,
): Required<NodePlace> {
  let path: string | undefined
  let guard: Pick<Guard, 'release'> | undefined
  let locking: Promise<ReturnType<typeof directoryPlace>> | undefined
  const lock = async (): Promise<ReturnType<typeof directoryPlace>> => {
    path ??= await makeDirectory()
    guard = await lockDirectory(path)
    return directoryPlace(path)
  }
  const place = (): Promise<ReturnType<typeof directoryPlace>> =>
    (locking ??= lock().catch((error: unknown) => {
      locking = undefined
      throw error
    }))
  return {
    open: async (isFresh, slot) => (await place()).open(isFresh, slot),
    has: async (slot) => (await place()).has(slot),
    remove: async (slot) => (await place()).remove(slot),
    freeBytes: async () => (await place()).freeBytes(),
    tables: {
      has: async () => permanent !== undefined && directoryPlace(permanent).tables.has(),
      open: async () => (await place()).tables.open(),
    },
    async release() {
      await guard?.release()
      if (permanent === undefined && path !== undefined) await removeTemporaryDirectory(path)
    },
  }
}

async function lockDirectory(path: string): Promise<Pick<Guard, 'release'>> {
  try {
    return await guardDirectory(join(path, guardName))
  } catch (error) {
    if (errorCode(error) !== 'LOG_LOCK_UNSUPPORTED') throw error
  }
  // A store on PostgreSQL runs in such a runtime too. An empty LevelDB database holds a lock.
  const database = await openLevelStorage(join(path, 'event-index.lock'))
  return { release: () => database.close() }
}

/** Deletes the temporary indexes of killed processes. A failure only leaves one in place. */
async function removeAbandoned(): Promise<void> {
  for (const name of await readdir(tmpdir())) {
    const [, pid] = new RegExp(`^${temporaryPrefix}(\\d+)-`).exec(name) ?? []
    if (pid !== undefined) await removeIfAbandoned(join(tmpdir(), name), Number(pid)).catch(() => undefined)
  }
}

/** The locks decide, because in containers a process id is reused, or belongs to another container. @throws if one is held */
async function removeIfAbandoned(path: string, pid: number): Promise<void> {
  // A guard is empty until it is locked. Earlier releases have none.
  const hasGuard = await stat(join(path, guardName)).then(
    ({ size }) => size > 0,
    () => false,
  )
  const isOfPredecessor = pid === process.pid && (await stat(path)).mtimeMs < performance.timeOrigin
  if (!hasGuard && isRunning(pid) && !isOfPredecessor) return
  const place = guardedPlace(path)
  try {
    await (await place.open(false)).close()
  } catch (error) {
    if (!(error instanceof IndexDamagedError)) throw error
  } finally {
    await place.release()
  }
  await rm(path, { recursive: true, force: true })
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return errorCode(error) !== 'ESRCH'
  }
}
