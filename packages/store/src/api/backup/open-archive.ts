import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import { makeTemporaryDirectory, removeTemporaryDirectory } from '@quorate/log/internal'
import { type Manifest, segmentsOf, unknownHash } from '../../features/archive/format/documents.ts'
import { singleName } from '../../features/archive/format/names.ts'
import { ArchiveObjects, ifDamaged } from '../../features/archive/objects.ts'
import { basesFor } from '../../features/archive/planner.ts'
import { contentsOf } from '../../features/archive/read/base-contents.ts'
import { type Destination, findRoute, type Route, whyNoBase } from '../../features/archive/read/find-route.ts'
import { lineageFor } from '../../features/archive/read/forks.ts'
import { withLateForks } from '../../features/archive/read/late-forks.ts'
import { LaterErasures } from '../../features/archive/read/later-erasures.ts'
import { endOf, lineagesIn } from '../../features/archive/read/lineages.ts'
import { StoreError } from '../../errors.ts'
import { Spool } from '../../client/events/spool.ts'
import { type BackupContents, takeBackup } from '../../node/take-backup.ts'
import { recordedSchemaId } from '../../protocol/announcements.ts'
import { purgedAnswer } from '../../protocol/history/rejection.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import type { Engine } from '../../state-machine/engine.ts'
import { openGated, takeOverEmpty } from '../open/open-gated.ts'
import { parseStoreOptions, type ValidOptions } from '../open/options.ts'
import { parseOptions } from '../open/parse-options.ts'
import { scratchPlace } from '../open/scratch-file.ts'
import { ArchiveProgress } from './archive-progress.ts'
import { type ArchiveSource, archiveSource } from './archive-source.ts'
import { encodeBackup } from './backup-format.ts'
import { assertFits, readBackup } from './read-backup.ts'
import { RestoreRequests } from './restore-requests.ts'
import { openBackup, type RestoreSource, type RestoreSourceOptions } from './restore-source.ts'

type Options = RestoreSourceOptions & Pick<ValidOptions, 'clock' | 'random' | 'logger'>

const maxListedErasures = 10_000

const replayFailures: ReadonlySet<string | undefined> = new Set([
  'STORE_SNAPSHOT_INVALID',
  'STORE_FOLD_FAILED',
  'STORE_RECORD_UNREADABLE',
])

/**
 * Turns a point of an archive into a verified backup. The chunks are replayed in a temporary store, so that the target is written
 * as from any backup: only after everything has been checked, and under the same guard against a crash.
 */
export async function openArchive<D extends Definition>(
  engine: Engine<D>,
  given: ArchiveSource,
  options: Options,
): Promise<RestoreSource> {
  const source = parseOptions(archiveSource, given, 'restoreStore')
  const { bucket, key, until: last, erasures: choice, acceptOtherHash, onPoint } = source
  const { clock, logger } = options
  using requests = new RestoreRequests(source.retryMs, options)
  const objects = new ArchiveObjects({
    bucket,
    key,
    clock,
    signal: requests.signal,
    retries: () => requests.retries(),
  })
  const progress = new ArchiveProgress(clock, options.onProgress)
  const onRead = (bytes: number): void => progress.read(bytes)
  const warn = (err: StoreError): void =>
    logger.warn({ code: err.code, err }, `${err.message}; restoring without it`)
  const until =
    last === undefined ? {} : typeof last === 'number' ? { offset: last } : { timeMs: last.getTime() }
  let archive = await lineagesIn(objects, (err, id) => (source.lineage ?? id) === id && warn(err))
  for (const error of source.lineage === undefined ? archive.unreadable.values() : []) {
    // A caller who has forgotten the key must not get another store that happens to have none.
    if (key === undefined) throw error
    warn(error)
  }
  const lineage = await lineageFor(objects, archive, until, source.lineage).catch(async (error: unknown) => {
    if (errorCode(error) !== 'STORE_ARCHIVE_LINEAGES') throw error
    archive = await withLateForks(objects, archive)
    return lineageFor(objects, archive, until, source.lineage)
  })
  const heir = archive.lineages.find(({ id }) => id === source.lineage && id !== lineage.id)
  const end = await endOf(objects, lineage)
  const destination: Destination = { lineage, heir, all: archive.lineages, until, end }
  const reading = { objects, onRead, undone: new Set(typeof choice === 'object' ? choice.undo : []) }
  let damage: StoreError | undefined
  for (const { name } of basesFor(lineage.bases, until).usable) {
    const skip = (error: StoreError): void => warn((damage = damage ?? error))
    const base = await objects.manifest(name).catch(ifDamaged(skip))
    if (base === undefined) continue
    try {
      await using spool = new Spool(scratchPlace(), logger)
      const route = await findRoute(objects, base, destination, spool, onRead)
      const point = { lineage: lineage.id, offset: route.point.offset, timeMs: route.point.timeMs }
      const headLost = `the archive's head is missing or damaged (${singleName('heads', lineage.id)}), so its last writes may be ones that a rollback has undone`
      const [doubt] = lineage.head === undefined ? [{ message: headLost }] : route.warnings
      if (doubt !== undefined && until.offset === undefined) {
        // The damage to a newer base is not the reason.
        damage = undefined
        const { message, ...jump } = doubt
        const remedy = `To restore offset ${point.offset} of the lineage ${lineage.id} regardless, pass that offset as \`until\``
        throw new StoreError('STORE_ARCHIVE_GAP', `${message}. ${remedy}`, { ...point, ...jump })
      }
      const later = (): Promise<LaterErasures> =>
        LaterErasures.read(reading, archive.lineages, lineage, route.point.offset).catch(
          explainUnknownErasures(route),
        )
      const erasures = choice === 'undo' ? undefined : toRepeat(await later(), route, choice)
      const backup = await replay(
        engine,
        objects,
        { base, route, erasures, acceptOtherHash, progress },
        options,
      )
      if (route.unlinkedAt !== undefined)
        logger.warn(
          { code: 'STORE_ARCHIVE_GAP', ...point, after: route.unlinkedAt },
          `nothing links offset ${point.offset} to the writes that follow the gap after offset ${route.unlinkedAt}; if a copy of the store has archived to this folder, the restored rows may be the copy's`,
        )
      for (const { message, ...jump } of route.warnings)
        logger.warn({ code: 'STORE_ARCHIVE_GAP', ...point, ...jump }, message)
      logger.info(point, `restoring the archive to offset ${point.offset}`)
      await Promise.resolve(point)
        .then(onPoint)
        .catch((error: unknown) => backup[Symbol.asyncDispose]().then(() => Promise.reject(error)))
      return backup
    } catch (error) {
      // Only damage to a segment of this base is worth trying an older base, which would need the same chunks.
      if (!(error instanceof StoreError)) throw error
      if (!segmentsOf(base).includes(error.details['object'] as string))
        throw error.code === 'STORE_ARCHIVE_GAP' ? (damage ?? error) : error
      ifDamaged(skip)(error)
    }
  }
  throw damage ?? (await whyNoBase(objects, destination))
}

/**
 * Adds the remedy for later erasures that cannot be read. The usual one, an earlier restore point, would read
 * the same objects and fail again.
 */
function explainUnknownErasures({ point }: Route): (error: unknown) => never {
  return (error) => {
    const code = errorCode(error)
    if (code !== 'STORE_ARCHIVE_DAMAGED' && code !== 'STORE_ARCHIVE_GAP' && code !== 'STORE_ARCHIVE_LINEAGES')
      throw error
    const { message, details } = error as StoreError
    const why =
      code === 'STORE_ARCHIVE_GAP'
        ? `the archive has a gap after offset ${String(details['offset'])}`
        : message
    const remedy = `To restore offset ${point.offset} without them, set \`erasures\` to 'undo', and repeat them yourself`
    throw new StoreError(
      code,
      `cannot read the erasures after the restore point: ${why}. ${remedy}`,
      details,
      { cause: error },
    )
  }
}

/** @throws STORE_ARCHIVE_ERASURES */
function toRepeat(
  erasures: LaterErasures,
  { point }: Route,
  choice: Exclude<ArchiveSource['erasures'], 'undo'>,
): LaterErasures | undefined {
  const { offsets } = erasures
  const unknown = typeof choice === 'object' ? choice.undo.find((offset) => !offsets.has(offset)) : undefined
  if (unknown === undefined && (offsets.size === 0 || choice !== undefined))
    return erasures.isAnyRepeated ? erasures : undefined
  const listed = [...offsets].slice(0, maxListedErasures)
  const some = `${listed.slice(0, 10).join(', ')}${offsets.size > 10 ? ' and more' : ''}`
  const message =
    unknown === undefined
      ? `events up to offset ${point.offset} were erased afterwards, by ${offsets.size} of the later commands, at the offsets ${some}; set \`erasures\` to 'repeat', 'undo' or { undo: offsets }`
      : `no erasure at offset ${unknown} has erased events up to offset ${point.offset}; choose among [${some}]`
  const ofHeirs = listed.filter((offset) => erasures.ofHeirs.has(offset))
  const lineages = [...new Set(erasures.ofHeirs.values())]
  const hint =
    ofHeirs.length === 0
      ? ''
      : `. The erasures in \`details.inOtherLineages\` were made in ${lineages.join(' and ')}, which began from this lineage; undo them if that is a copy, such as staging`
  throw new StoreError('STORE_ARCHIVE_ERASURES', message + hint, {
    offset: point.offset,
    count: offsets.size,
    erasures: listed,
    ...(ofHeirs.length > 0 && { inOtherLineages: ofHeirs, lineages }),
  })
}

/** What a restore replays, and how. */
interface Replay {
  readonly base: Manifest
  readonly route: Route
  readonly erasures: LaterErasures | undefined
  readonly acceptOtherHash: boolean
  readonly progress: ArchiveProgress
}

async function replay<D extends Definition>(
  engine: Engine<D>,
  objects: ArchiveObjects,
  { base, route, erasures, acceptOtherHash, progress }: Replay,
  options: Options,
): Promise<RestoreSource> {
  const { clock, random, logger, tableCacheBytes, signal } = options
  // Only the restored point must fit the definition, because the chunks may repair the base.
  const open = ({ header, snapshot, history }: BackupContents, isLast: boolean): Promise<RestoreSource> =>
    openBackup(
      engine,
      encodeBackup(header, snapshot, history),
      {
        ...options,
        onProgress: progress.ofBackup(isLast),
      },
      isLast,
    )
  if (route.steps.length === 0 && erasures === undefined) return open(contentsOf(objects, base), true)
  // A definition that does not fit the base is the likely cause of a replay that fails, and has the better advice.
  const explain = async (error: unknown): Promise<never> => {
    if (!replayFailures.has(errorCode(error))) throw error
    const { header, snapshot, history } = contentsOf(objects, base)
    await readBackup(engine, encodeBackup(header, snapshot, history), signal, tableCacheBytes)
    throw error
  }
  await using start = await open(contentsOf(objects, base), false)
  const directory = await makeTemporaryDirectory('quorate-restore-')
  await using _ = { [Symbol.asyncDispose]: () => removeTemporaryDirectory(directory) }
  const limits = {
    maxImageBytes: Infinity,
    scrubBytesPerSecond: 0,
    ...(tableCacheBytes && { tableCacheBytes }),
  }
  const temporary = parseStoreOptions({ path: join(directory, 'store'), clock, random, logger, ...limits })
  let backup: RestoreSource | undefined
  const store = await openGated(engine, temporary, 'STORE_RESTORE_FAILED', async (copy, node) => {
    await takeOverEmpty(copy, node)
    copy.begin(node.replicated().last)
    if (start.events !== undefined) {
      copy.beginHistory(base.history!.hasTags)
      copy.addHistory(start.events)
    }
    copy.addState(engine, start.replicated, base.point.timeMs, start.records)
    for (const step of route.steps) {
      signal?.throwIfAborted()
      const batches = await step()
      copy.add(batches.map(({ bytes }) => ({ position: 0, bytes })))
      await copy.written()
      progress.read(batches.reduce((sum, { bytes }) => sum + bytes.length, 0))
    }
    await copy.written()
    const { offset, hash } = route.point
    const reached = node.replicated()
    const recorded = reached.memberSchemas.get(recordedSchemaId)
    // A misfit would otherwise be reported as a divergence, or fail to be written.
    engine.schema.assertCompatible(recorded)
    await assertFits(engine, engine.schema.storedOutline(recorded, reached.state), reached)
    await node.types.decide(false)
    if (engine.migrations.isProvisional(reached.state)) {
      const message = `at offset ${offset}, the store had not completed a migration of this definition; restore with the definition before it, or to a point after it`
      throw new StoreError('STORE_STATE_DIVERGED', message, { offset })
    }
    if (node.offset !== offset || (node.stateHash !== hash && hash !== unknownHash)) {
      const message = `the replay does not give the state that the store had at offset ${offset}; restore with the definition that the store ran then, or set \`acceptOtherHash\``
      if (node.offset !== offset || !acceptOtherHash)
        throw new StoreError('STORE_STATE_DIVERGED', message, { offset })
      logger.warn(
        { code: 'STORE_STATE_DIVERGED', offset },
        `the restored state differs from the one that the store had at offset ${offset}`,
      )
    }
    // Repeating erasures drops all stored results of commands, because they may quote the erased data.
    const purge = erasures === undefined ? route.purge : { position: 0, offset, timeMs: Infinity }
    if (purge !== undefined) node.replicated().sessions.replaceAnswers(purgedAnswer)
    await node.eventHistory.untilIndexed()
    await using taken = await takeBackup(node, { signal, purge, isReplay: true })
    const history =
      taken.history && erasures
        ? { ...taken.history, pieces: erasures.applyTo(taken.history.pieces, engine.events) }
        : taken.history
    backup = await open({ ...taken, history }, true)
  }).catch((error: unknown) => {
    // STORE_RESTORE_FAILED would blame the caller's target for a failure of the temporary store, so throw the cause.
    const { cause } = error as Error
    return explain(errorCode(error) === 'STORE_RESTORE_FAILED' && cause instanceof StoreError ? cause : error)
  })
  await store.close()
  return backup!
}
