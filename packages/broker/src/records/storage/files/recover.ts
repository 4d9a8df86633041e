import { type Clock, type Logger, nextOffset, type Offset, type Random } from '@quorate/base'
import { visitAll } from '../../../serial.ts'
import { Catalog, type CatalogPlace } from './catalog.ts'
import { markerBytes } from './journal-format.ts'
import { directoryOf, Entry, logNameOf } from './layout.ts'
import { holdsSegments, removeDirectory } from './log-directory.ts'
import { foundLog, isForeign, Kind, type LogState } from './log-state.ts'
import { emptyReplay, type Replay, replayJournal, type TornGroup } from './replay.ts'
import { readUnlistedJournal } from './unlisted-journal.ts'
import { readWitness, type Testimony } from './witness.ts'

/** What recovery works with. */
export interface RecoveryContext extends CatalogPlace {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

/** The logs of a storage as its last process left them. */
export interface Recovered extends Pick<Replay, 'end' | 'hasDamage' | 'hasGap'> {
  readonly catalog: Catalog
  readonly testimony: Testimony
  readonly logs: readonly LogState[]
  /** Whether the storage had an entry for a log. One without needs no file operation. */
  readonly hasDirectory: (logName: string) => boolean
  /** The logs that differ from the catalog. */
  readonly changed: ReadonlySet<LogState>
  /** The logs that a discarded last group may have changed, if nothing else is wrong: see `PartitionStorage.doubt`. */
  readonly doubted: ReadonlyMap<string, Offset | undefined> | undefined
  /** Prepares the catalog for commits, and completes the deletions that a crash interrupted. */
  readonly prepare: () => Promise<void>
}

/** Reads the catalog, and after a crash replays the journal. It changes no file. */
export async function recover(context: RecoveryContext): Promise<Recovered> {
  const { path, disk, clock, random, logger } = context
  const entries = await disk.list(path)
  // A file system may ignore case.
  const present = new Set<string>()
  await visitAll(entries, ({ name }) => present.add(name.toLowerCase()))
  const hasDirectory = (logName: string): boolean => present.has(directoryOf(logName).toLowerCase())
  const loaded = await Catalog.load(context, (file) =>
    logger.warn({ path: file }, 'a copy of the catalog is damaged, and is restored from the other'),
  )
  if (loaded === undefined && entries.some(({ name }) => Entry.catalogs.some((catalog) => catalog === name)))
    logger.error({ path }, 'both copies of the catalog are damaged; every log needs a repair')
  const marker = Uint8Array.from({ length: markerBytes }, () => 1 + Math.floor(random() * 255))
  const catalog = loaded?.catalog ?? new Catalog(context, { marker, firstSequence: 1, nextLogId: 1 })
  const { summary } = catalog
  const logs = new Map<number, LogState>()
  await visitAll(loaded?.logs ?? [], (log) => logs.set(log.id, log))
  const testimony = await readWitness(context, summary.marker)
  const durableSequence = loaded === undefined ? 0 : testimony.sequence
  const replay =
    loaded?.wasClosed === false || durableSequence >= summary.firstSequence
      ? await replayJournal(context, summary, logs, {
          wallTimeMs: clock.wallTime(),
          durableSequence,
          hasDirectory,
        })
      : emptyReplay(summary)
  const { end, hasGap, deleted } = replay
  if (hasGap) logger.error({ path }, 'a part of the journal is missing; every log needs a repair')
  else if (end.torn) logger.warn({ path }, 'the last write of the journal is incomplete, and is discarded')

  let nextLogId = [...logs.values(), ...deleted].reduce(
    (id, log) => Math.max(id, log.id + 1),
    summary.nextLogId,
  )
  const changed = new Set(replay.changed)
  for (const log of logs.values()) {
    if (!isForeign(log) || !log.isDamaged || (await holdsSegments(context, log.name))) continue
    // The operator has taken the directory away again.
    logs.delete(log.id)
    changed.delete(log)
    catalog.delete(log.id)
  }
  const names = new Set<string | null>()
  await visitAll(logs.values(), ({ name, previousName }) => names.add(name).add(previousName))
  // After a gap, the directory may be that of a later log with the same name.
  const removed = hasGap ? [] : deleted.filter(({ name }) => !names.has(name))
  for (const { name } of removed) names.add(name)
  for (const { id } of deleted) catalog.delete(id)

  let { hasDamage } = replay
  const unknown: string[] = []
  await visitAll(entries, (entry) => {
    const name = entry.isDirectory ? logNameOf(entry.name) : undefined
    if (name !== undefined && !names.has(name)) unknown.push(name)
  })
  for (const name of unknown) {
    if (!(await holdsSegments(context, name))) continue
    const log = foundLog(nextLogId++, name)
    logs.set(log.id, log)
    changed.add(log)
    hasDamage = true
  }
  const journaled =
    loaded === undefined ? await readUnlistedJournal(context, [...logs.values()], () => nextLogId++) : []
  for (const log of journaled) {
    logs.set(log.id, log)
    changed.add(log)
    hasDamage = true
  }
  const foreign = [...logs.values()].filter((log) => isForeign(log) && log.isDamaged).map(({ name }) => name)
  if (foreign.length > 0)
    logger.error(
      { count: foreign.length, logs: foreign.slice(0, 10) },
      'the catalog does not know these directories, which are kept; move them away, or run quorate salvage to use their logs',
    )
  catalog.summary = { ...summary, nextLogId }
  const prepare = async (): Promise<void> => {
    await loaded?.prepare()
    for (const log of removed) await removeDirectory(context, log)
  }
  const isUnlisted = loaded === undefined && hasDamage
  // Without the witness, any number of groups may have vanished after the incomplete one.
  const isConfined = !hasDamage && durableSequence > 0 && !testimony.isInDoubt
  return {
    catalog,
    testimony,
    hasDirectory,
    doubted: end.torn && isConfined ? logsChangedBy(end.torn, logs) : undefined,
    logs: [...logs.values()],
    changed,
    end,
    hasDamage,
    hasGap: hasGap || isUnlisted,
    prepare,
  }
}

function logsChangedBy(
  { changes }: TornGroup,
  logs: ReadonlyMap<number, LogState>,
): Map<string, Offset | undefined> {
  if (changes === undefined) return new Map(Array.from(logs.values(), ({ name }) => [name, undefined]))
  const ends = new Map<string, Offset | undefined>()
  for (const { kind, id, offset, batches } of changes) {
    const name = logs.get(id)?.name
    const onlyAppends = kind === Kind.write && offset === undefined
    // A creation holds no records, and an older checkpoint only means a longer replay.
    if (name === undefined || (onlyAppends && batches.length === 0)) continue
    ends.set(name, onlyAppends ? nextOffset(batches.at(-1)!) : undefined)
  }
  return ends
}
