import { setImmediate } from 'node:timers/promises'
import { sleep } from '@quorate/base'
import { type Disk, type DiskFile, systemDisk } from '../../src/records/storage/files/disk.ts'
import { ifMissing } from '../../src/records/storage/files/disk-errors.ts'
import type { Tuning } from '../../src/records/storage/files/tuning.ts'
import { storageOptions } from './file-storage.ts'

/** Storage options whose disk takes `syncMs` of the manual clock to sync a segment file, and no time for anything else. */
export function onSlowDisk(path: string, syncMs: number, tuning: Partial<Tuning> = {}) {
  const options = storageOptions(path, tuning)
  const { clock } = options
  let running = 0
  const real = <Result>(call: Promise<Result>): Promise<Result> => (running++, call.finally(() => running--))
  const open = async (name: string, mode: Parameters<Disk['open']>[1]): Promise<DiskFile> =>
    mode === 'synced'
      ? ((await systemDisk.open(name, 'existing').catch(ifMissing)) ?? systemDisk.open(name, 'empty'))
      : systemDisk.open(name, mode)
  const disk: Disk = {
    async open(name, mode) {
      const file = await real(open(name, mode))
      return {
        ...file,
        size: () => real(file.size()),
        read: (position, length) => real(file.read(position, length)),
        write: (position, pieces) => real(file.write(position, pieces)),
        truncate: (size) => real(file.truncate(size)),
        hasName: () => real(file.hasName()),
        sync: async () => (/\.(log|side)$/.test(name) ? sleep(clock, syncMs) : undefined),
        [Symbol.asyncDispose]: () => real(Promise.resolve(file[Symbol.asyncDispose]())),
      }
    },
    list: (name) => real(systemDisk.list(name)),
    size: (name) => real(systemDisk.size(name)),
    makeDirectory: (name, how) => real(systemDisk.makeDirectory(name, how)),
    syncDirectory: async () => undefined,
    rename: (from, to) => real(systemDisk.rename(from, to)),
    remove: (name) => real(systemDisk.remove(name)),
    space: async () => ({ freeBytes: 2 ** 40 }),
  }
  /** Waits until only the clock can make anything happen. */
  const atRest = async (): Promise<void> => {
    for (let quiet = 0; quiet < 5; quiet = running > 0 ? 0 : quiet + 1) await setImmediate()
  }
  const step = (): Promise<void> => clock.advance(syncMs).then(atRest)
  return {
    options: { ...options, disk, witnessClock: clock },
    /** Advances the clock only while `task` waits for it. @returns by how much */
    timed: async (task: Promise<unknown>): Promise<number> => {
      const startMs = clock.now()
      const state = { isDone: false }
      const done = task.finally(() => (state.isDone = true))
      done.catch(() => undefined)
      for (await atRest(); !state.isDone;) await step()
      await done
      return clock.now() - startMs
    },
    pass: async (ms: number): Promise<void> => {
      await atRest()
      for (const endMs = clock.now() + ms; clock.now() < endMs;) await step()
    },
  }
}
