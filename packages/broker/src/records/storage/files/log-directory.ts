import { join } from 'node:path'
import { errorCode, type Logger } from '@quorate/base'
import { Serial } from '../../../serial.ts'
import type { CatalogPlace } from './catalog.ts'
import { syncNames } from './disk.ts'
import { ifLost, isShortage } from './disk-errors.ts'
import { directoryOf, segmentIdOf } from './layout.ts'
import type { LogRecord } from './log-state.ts'

/** Creates the directories of logs. One sync of the storage's directory makes the names of many durable. */
export class NewDirectories {
  readonly #place: Pick<CatalogPlace, 'disk' | 'path'>
  readonly #syncs = new Serial()
  #made = 0
  #synced = 0
  #failure: Error | undefined

  constructor(place: Pick<CatalogPlace, 'disk' | 'path'>) {
    this.#place = place
  }

  /** Creates a directory unless it exists. @returns its number, for {@link NewDirectories.sync} */
  async make(path: string): Promise<number> {
    await this.#place.disk.makeDirectory(path, { syncs: false })
    return ++this.#made
  }

  /** Makes the names of the directories up to `number` durable. Only a shortage may be retried. */
  async sync(number: number): Promise<void> {
    if (number <= this.#synced) return
    await this.#syncs.run(async () => {
      if (number <= this.#synced) return
      if (this.#failure !== undefined) throw this.#failure
      const made = this.#made
      try {
        await syncNames(this.#place.disk, this.#place.path)
      } catch (error) {
        if (!isShortage(error)) this.#failure = error as Error
        throw error
      }
      this.#synced = made
    })
  }
}

/** Whether the directory of a log has segment files. */
export async function holdsSegments({ path, disk }: CatalogPlace, logName: string): Promise<boolean> {
  const entries = await disk
    .list(join(path, directoryOf(logName)))
    // Only root may list some directories of a volume.
    .catch((error: unknown) => (errorCode(error) === 'EACCES' ? undefined : ifLost(error)))
  return entries?.some(({ name }) => segmentIdOf(name) !== undefined) === true
}

/** Removes the directory of a log durably. Files that the storage did not create are kept, under a name that no log can have. */
export async function removeDirectory(
  context: CatalogPlace & { readonly logger: Logger },
  { id, name }: LogRecord,
): Promise<void> {
  const { disk, logger } = context
  const path = join(context.path, directoryOf(name))
  const entries = (await disk.list(path).catch(ifLost)) ?? []
  const own = entries.filter((entry) => segmentIdOf(entry.name) !== undefined)
  if (own.length === entries.length) await disk.remove(path)
  else {
    const kept = join(context.path, `${directoryOf(name).slice(0, 200)}+deleted-${id}`)
    for (const entry of own) await disk.remove(join(path, entry.name))
    await disk.rename(path, kept)
    logger.warn({ path: kept }, 'the directory of a deleted log has other files, which are kept')
  }
  await syncNames(disk, context.path)
}
