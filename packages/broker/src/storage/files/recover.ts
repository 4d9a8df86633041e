import { join } from 'node:path'
import type { Clock, Logger, Random } from '@quorate/base'
import { Catalog, type CatalogPlace } from './catalog.ts'
import { directoryOf, Entry, logNameOf, segmentIdOf } from './layout.ts'
import { emptyRecord, type LogState, stateOf } from './log-state.ts'
import { emptyReplay, type Replay, replayJournal } from './replay.ts'

/** What recovery works with. */
export interface RecoveryContext extends CatalogPlace {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

/** The logs of a storage as its last process left them. */
export interface Recovered extends Pick<Replay, 'end' | 'hasDamage'> {
  readonly catalog: Catalog
  readonly logs: readonly LogState[]
  /** The logs that differ from the catalog. */
  readonly changed: ReadonlySet<LogState>
}

/** Reads the catalog, replays the journal and completes the deletions that a crash interrupted. It reads no segment. */
export async function recover(context: RecoveryContext): Promise<Recovered> {
  const { path, disk, clock, random, logger } = context
  const entries = await disk.list(path)
  const loaded = await Catalog.load(context, (file) =>
    logger.warn({ path: file }, 'a copy of the catalog is damaged, and is restored from the other'),
  )
  if (loaded === undefined && entries.some(({ name }) => Entry.catalogs.some((catalog) => catalog === name)))
    logger.error({ path }, 'both copies of the catalog are damaged; every log needs a repair')
  const marker = Uint8Array.from({ length: 8 }, () => 1 + Math.floor(random() * 255))
  const catalog = loaded?.catalog ?? new Catalog(context, { marker, firstSequence: 1, nextLogId: 1 })
  const logs = new Map(loaded?.logs.map((log) => [log.id, log]))
  const replay =
    loaded?.wasClosed === false
      ? await replayJournal(context, catalog.summary, logs, clock.wallTime())
      : emptyReplay(catalog.summary)
  if (replay.hasGap) logger.error({ path }, 'a part of the journal is missing; every log needs a repair')

  let nextLogId = [...logs.values(), ...replay.deleted].reduce(
    (id, log) => Math.max(id, log.id + 1),
    catalog.summary.nextLogId,
  )
  const names = new Set([...logs.values()].flatMap(({ name, previousName }) => [name, previousName]))
  for (const { name } of replay.deleted)
    if (!names.has(name)) await disk.remove(join(path, directoryOf(name)))
  if (replay.deleted.length > 0) await disk.syncDirectory(path)
  for (const { id } of replay.deleted) catalog.delete(id)

  const changed = new Set(replay.changed)
  let { hasDamage } = replay
  for (const entry of entries) {
    const name = entry.isDirectory ? logNameOf(entry.name) : undefined
    if (name === undefined || names.has(name) || !(await holdsSegments(context, entry.name))) continue
    // It was copied here, or the catalog was lost. A new log of that name must not overwrite it.
    const log = stateOf({ ...emptyRecord(nextLogId++, name), isDamaged: true })
    logger.error({ log: name }, 'the catalog does not know this directory; its log needs a repair')
    logs.set(log.id, log)
    changed.add(log)
    hasDamage = true
  }
  catalog.summary = { ...catalog.summary, nextLogId }
  return { catalog, logs: [...logs.values()], changed, end: replay.end, hasDamage }
}

async function holdsSegments({ path, disk }: CatalogPlace, directory: string): Promise<boolean> {
  // Such as `lost+found`, which only root may list.
  const entries = await disk.list(join(path, directory)).catch(() => [])
  return entries.some(({ name }) => segmentIdOf(name) !== undefined)
}
