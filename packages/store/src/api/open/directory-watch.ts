import { stat } from 'node:fs/promises'
import { resolve } from 'node:path'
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
  // LevelDB keeps this file open, so the file system cannot give its number to a new one.
  const file = resolve(layoutOf(path).log, 'leveldb', 'LOCK')
  const numberOf = async (): Promise<bigint> => (await stat(file, { bigint: true })).ino
  const own = await numberOf()
  const lost = Promise.withResolvers<Error>()
  /** Undefined once the watch is closed. */
  let cancel: Cancel | undefined
  const lose = (cause?: unknown): void => {
    if (cancel === undefined) return
    const message = `the log in ${path} was deleted, moved or replaced while the store was running`
    lost.resolve(new StoreError('STORE_DIRECTORY_LOST', message, { path }, { cause }))
  }
  const later = (): void => {
    cancel = clock.setTimer(intervalMs, () => void numberOf().then(onNumber, onError))
  }
  const next = (): void => cancel && later()
  const onNumber = (number: bigint): void => (number === own ? next() : lose())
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
