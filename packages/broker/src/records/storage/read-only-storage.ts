import { join } from 'node:path'
import { LogError } from '@quorate/log'
import { ifMissing, ioError } from './files/disk-errors.ts'
import { compareNames, Entry } from './files/layout.ts'
import { NewDirectories } from './files/log-directory.ts'
import { OpenFiles } from './files/open-files.ts'
import { recover, type RecoveryContext } from './files/recover.ts'
import { StoredLog } from './files/stored-log.ts'

/** The logs of a storage as a start would find them. They can only be read. */
export interface ReadOnlyStorage extends AsyncDisposable {
  names(): Promise<string[]>
  /** @throws LOG_NOT_FOUND */
  stored(name: string): StoredLog
}

/** Opens a storage of version 2 without writing, so also on a read-only mount. @throws LOG_LOCKED, LOG_NOT_WRITABLE, LOG_DAMAGED, LOG_IO */
export async function openReadOnly(options: RecoveryContext): Promise<ReadOnlyStorage> {
  const { path, disk, tuning, logger } = options
  let lock
  try {
    lock = await disk.open(join(path, Entry.lock), 'read').catch(ifMissing)
    if (lock?.tryLock() === false)
      throw new LogError('LOG_LOCKED', `the partition storage in ${path} is already open`, { path })
    const { catalog, logs } = await recover(options)
    const openFiles = new OpenFiles(disk, tuning, (err) => logger.warn({ err }, 'cannot close a file'))
    const admitFiles = (): Promise<void> =>
      Promise.reject(new LogError('LOG_READ_ONLY', `${path} is open for reading`))
    const context = { ...options, catalog, openFiles, directories: new NewDirectories(options), admitFiles }
    const states = new Map(logs.map((state) => [state.name, state]))
    const held = lock
    return {
      names: async () => [...states.keys()].toSorted(compareNames),
      stored(name) {
        const state = states.get(name)
        if (state === undefined)
          throw new LogError('LOG_NOT_FOUND', `there is no log named ${name}`, { name })
        return new StoredLog(context, state)
      },
      async [Symbol.asyncDispose]() {
        await using _lock = held
        await openFiles.close()
      },
    }
  } catch (error) {
    await lock?.[Symbol.asyncDispose]()
    throw ioError('read the partition storage in', path, error)
  }
}
