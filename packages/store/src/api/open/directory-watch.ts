import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { type Cancel, type Clock, errorCode } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import { layoutOf } from './identity.ts'

const intervalMs = 500

/** Notices when the directory of a running node is lost. Writes to its open files would still succeed, and vanish with the process. */
export interface DirectoryWatch {
  /** Resolves with STORE_DIRECTORY_LOST. */
  readonly lost: Promise<Error>
  close(): Promise<void>
}

/** Call it while the log is open. */
export async function watchDirectory(path: string, clock: Clock): Promise<DirectoryWatch> {
  const directory = join(layoutOf(path).log, 'leveldb')
  const numberOf = async (name: string): Promise<bigint> =>
    (await stat(join(directory, name), { bigint: true })).ino
  // LevelDB keeps this file open, so the file system cannot give its number to a new one.
  const own = await numberOf('LOCK')
  const findJournal = async (): Promise<string | undefined> =>
    (await readdir(directory)).find((name) => name.endsWith('.log'))
  let journal = await findJournal()
  // LevelDB appends to a file `*.log`, which a clean-up of log files deletes. It makes the next one before it deletes one itself.
  const isIntact = async (): Promise<boolean> => {
    if ((await numberOf('LOCK')) !== own) return false
    if (
      await numberOf(journal ?? '').then(
        () => true,
        () => false,
      )
    )
      return true
    // A listing can miss both files of one change.
    journal = (await findJournal()) ?? (await findJournal())
    return journal !== undefined
  }
  const lost = Promise.withResolvers<Error>()
  /** Undefined once the watch is closed. */
  let cancel: Cancel | undefined
  const lose = (cause?: unknown): void => {
    if (cancel === undefined) return
    const message = `the log in ${path} was deleted, moved or replaced while the store was running`
    lost.resolve(new StoreError('STORE_DIRECTORY_LOST', message, { path }, { cause }))
  }
  const later = (): void => {
    cancel = clock.setTimer(intervalMs, () => void isIntact().then(onChecked, onError))
  }
  const next = (): void => cancel && later()
  const onChecked = (intact: boolean): void => (intact ? next() : lose())
  // Any other error proves no loss. If the disk fails, the log reports that.
  const onError = (error: unknown): void =>
    ['ENOENT', 'ENOTDIR', 'ESTALE'].includes(errorCode(error) ?? '') ? lose(error) : next()
  later()
  return {
    lost: lost.promise,
    async close() {
      cancel?.()
      cancel = undefined
    },
  }
}
