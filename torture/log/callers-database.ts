import { createLog, createLogSet, openLog } from '@quorate/log'
import type { LogDatabase } from '@quorate/log'
import { Level } from 'level'
import { unlessThere } from './logs.ts'
import type { LogLimits, Logs, Place } from './logs.ts'

/**
 * Logs in one LevelDB of the application, each with its own writer. They take turns to be in the root, in a sublevel, and in a set
 * in a sublevel. The database stays open when its logs close.
 */
export class CallersDatabase implements Place {
  #root: Level | undefined

  async createLogs(path: string, count: number): Promise<void> {
    for (let log = 0; log < count; log += 1) {
      const { database, name } = this.#locate(path, log)
      if (log % 3 === 2) await createLogSet({ database }).catch(unlessThere)
      await createLog({ database, name }).catch(unlessThere)
    }
  }

  async openLogs(path: string, _count: number, limits: LogLimits): Promise<Logs> {
    return {
      open: (log) => openLog({ ...this.#locate(path, log), ...limits }),
      close: () => Promise.resolve(),
    }
  }

  async close(): Promise<void> {
    await this.#root?.close()
    this.#root = undefined
  }

  #locate(path: string, log: number): { database: LogDatabase; name: string } {
    const root = (this.#root ??= new Level(path))
    const name = `log-${log}`
    return { database: log % 3 === 0 ? root : root.sublevel(name), name }
  }
}
