import { readKeys, readValue } from '../database.ts'
import type { LogDatabase } from '../database.ts'
import { formatVersion } from '../format/format.ts'
import { Keys } from '../format/keys.ts'
import { possibleNames } from '../format1/old-names.ts'
import type { LevelLog, LogLimits } from '../level-log.ts'
import { openMember } from '../opening/open-member.ts'
import { openStorage } from '../opening/open-storage.ts'
import { replaceVolume } from '../sharing/opener.ts'
import type { parseOpenSetOptions } from './options.ts'

type SetOptions = ReturnType<typeof parseOpenSetOptions>

/**
 * The logs that `createLog` made in a caller's database before the set existed. The set lists, opens and deletes them like
 * its other logs, but each keeps its own volume and writer.
 */
export class StandaloneLogs {
  readonly #database: LogDatabase
  readonly #options: SetOptions

  constructor(database: LogDatabase, options: SetOptions) {
    this.#database = database
    this.#options = options
  }

  async names(): Promise<string[]> {
    const names: string[] = []
    for await (const name of possibleNames(this.#database)) if (await this.has(name)) names.push(name)
    return names
  }

  async has(name: string): Promise<boolean> {
    const record = await readValue(this.#database, new Keys(name).format)
    return record !== undefined && formatVersion(name, record) !== undefined
  }

  /** @param onClosed called when the log has been closed */
  async open(name: string, limits: LogLimits, onClosed: () => void): Promise<LevelLog> {
    const { clock, metrics } = this.#options
    const storage = await openStorage(name, { ...this.#options, readOnly: false })
    const release = (): Promise<void> => storage.release().finally(onClosed)
    try {
      return await openMember(storage, name, { allowDamaged: false, limits, clock, metrics, release })
    } catch (error) {
      await storage.release()
      throw error
    }
  }

  /** Deletes all keys of the log in one atomic write. */
  async delete(name: string): Promise<void> {
    // Opening migrates format 1, after which one range holds the log.
    await (await this.open(name, this.#options, () => {})).close()
    const { format, all } = new Keys(name)
    await replaceVolume(this.#database, name, async () =>
      [format, ...(await readKeys(this.#database, all))].map((key) => ({ type: 'del', key })),
    )
    await this.#database.compactRange?.(all.gte, all.lt, { keyEncoding: 'view' })
  }
}
