import { afterOthers } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import { readStart, type Replicated, ReplicatedReader } from '../../node/replica/snapshot.ts'
import { recordedSchemaId } from '../../protocol/announcements.ts'
import { decodeEntries } from '../../protocol/history/history-entry.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { Outline } from '../../schema/codecs/shape.ts'
import type { Complete, Definition } from '../../schema/definition/parts.ts'
import { differences, reconcile } from '../../schema/evolution/outline-changes.ts'
import { passiveEngineOf } from '../../state-machine/engine.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { definitionChanged } from '../../state-machine/migrations/recorded-schema.ts'
import { explainMisfit } from '../../state-machine/migrations/type-check.ts'
import { temporaryTables } from '../open/temporary-tables.ts'
import { type BackupInfo, type BackupPart, decodeBackup, invalid } from './backup-format.ts'
import { type BackupSource, readSource, resolved } from './backup-io.ts'

/** A backup that is verified. */
export interface ReadBackup {
  readonly info: BackupInfo
  readonly replicated: Replicated
}

/** Options of {@link verifyBackup}. */
export interface VerifyOptions<D extends Definition> {
  /** Also loads every row with this definition, as a restore would. That takes the memory of the image, and temporary files for its disk tables. @default only checksums */
  readonly definition?: D & Complete<D>
  /** Cancels the verification. */
  readonly signal?: AbortSignal
}

/**
 * Reads a backup to its end and verifies its checksums. It writes nothing.
 *
 * @throws STORE_BACKUP_INVALID (damaged, truncated, or not a backup), STORE_BACKUP_IO, STORE_DEFINITION_CHANGED (`definition`
 *   cannot read it), the stream's error, the signal's reason
 */
export async function verifyBackup<D extends Definition>(
  from: BackupSource,
  { definition, signal }: VerifyOptions<D> = {},
): Promise<BackupInfo> {
  if (definition !== undefined) return (await readBackup(passiveEngineOf<D>(definition), from, signal)).info
  return verified(readSource(resolved(from), signal), () => undefined)
}

/** The schema in the header of a backup. @throws STORE_BACKUP_INVALID, STORE_BACKUP_IO */
export async function backupOutline(path: string): Promise<Outline> {
  for await (const part of decodeBackup(readSource(path, undefined)))
    if (part.kind === 'header') return part.header.outline
  throw invalid('it has no header', undefined)
}

/** The pieces of one kind in a backup that was verified before. @throws STORE_BACKUP_INVALID if it has changed */
export async function* piecesIn(
  path: string,
  kind: 'history' | 'snapshot',
  { checksum }: BackupInfo,
): AsyncGenerator<Uint8Array, void, undefined> {
  for await (const part of decodeBackup(readSource(path, undefined))) {
    if (part.kind === kind) yield part.piece
    if (part.kind === 'end' && part.info.checksum !== checksum)
      throw invalid('it was replaced during the restore', undefined)
  }
}

async function verified(
  source: AsyncIterable<Uint8Array>,
  onPart: (part: BackupPart) => Promise<void> | void,
): Promise<BackupInfo> {
  let info: BackupInfo | undefined
  for await (const part of decodeBackup(source)) {
    if (part.kind === 'end') info = part.info
    else await onPart(part)
  }
  return info as BackupInfo
}

/**
 * Verifies the checksums of a backup whose rows `engine` has written itself, and so need not load to check them.
 *
 * @param mustFit - false takes any backup, because later writes follow that may repair what the definition rejects
 * @returns its state without any record, and the bytes of the snapshot before the records; undefined, early, for another backup
 * @throws what {@link verifyBackup} throws
 */
export async function skimBackup(
  engine: Machine,
  from: AsyncIterable<Uint8Array>,
  mustFit = true,
): Promise<(ReadBackup & { readonly startBytes: number }) | undefined> {
  const begun = new ByteWriter()
  let start: ReturnType<typeof readStart>
  try {
    for await (const part of decodeBackup(from)) {
      if (part.kind === 'end') return start && { ...start, info: part.info }
      if (part.kind !== 'snapshot' || start !== undefined) continue
      begun.raw(part.piece)
      start = readStart(engine, begun.bytes.subarray(0, begun.length))
      if (start && mustFit && !engine.schema.isCurrent(start.replicated.memberSchemas.get(recordedSchemaId)))
        break
    }
    return undefined
  } catch (error) {
    throw ofBackup(error)
  }
}

/** Verifies a backup and loads its image, with the disk tables in temporary files. @throws what {@link verifyBackup} throws */
export async function readBackup(
  engine: Machine,
  from: BackupSource,
  signal: AbortSignal | undefined,
  tableCacheBytes?: number,
): Promise<ReadBackup> {
  from = resolved(from)
  await using tables = await temporaryTables(engine, tableCacheBytes)
  const disk = tables.create?.()
  const reader = new ReplicatedReader(engine, { empty: disk?.empty })
  let stored: Outline = {}
  let image: Replicated | undefined
  try {
    const info = await verified(readSource(from, signal), (part) => {
      if (part.kind === 'header') {
        stored = part.header.outline
        if (reconcile(engine.schema.aligned(stored), engine.outline, () => false).problems.length > 0)
          assertReadable(stored, engine)
      }
      // The history follows the snapshot.
      if (part.kind === 'history') assertEventsFit(engine, (image ??= reader.finish()), part.piece)
      if (part.kind !== 'snapshot') return undefined
      reader.add(part.piece)
      return disk?.spill(reader.images)
    })
    const replicated = image ?? reader.finish()
    await assertFits(engine, stored, replicated)
    return { info, replicated }
  } catch (error) {
    throw ofBackup(error)
  }
}

/** Checks a state that was written with the outline `stored` against the definition. @throws STORE_DEFINITION_CHANGED */
export async function assertFits(
  engine: Machine,
  stored: Outline,
  { memberSchemas, state }: Replicated,
): Promise<void> {
  const recorded = memberSchemas.get(recordedSchemaId)
  // A rollback may lack what the newer definition added, as it may when it opens the store.
  if (!engine.schema.hasWritten(recorded)) {
    // Any definition may be narrower where the stored values decide. A missing part suggests the backup of another store.
    const unchecked = Object.entries(stored).filter(
      ([id]) => recorded === undefined || engine.outline[id] === undefined,
    )
    assertReadable({ ...engine.outline, ...Object.fromEntries(unchecked) }, engine)
    engine.schema.assertCompatible(recorded)
  }
  let rows = 0
  for (const _ of engine.schema.verify(recorded, state, false)) if (++rows % 1_000 === 0) await afterOthers()
  for (const misfit of engine.schema.dueTypes(recorded).inState(state)) {
    if (misfit !== undefined) throw definitionChanged([explainMisfit(misfit)])
    if (++rows % 1_000 === 0) await afterOthers()
  }
}

/** @throws STORE_DEFINITION_CHANGED */
function assertEventsFit({ schema }: Machine, { memberSchemas }: Replicated, piece: Uint8Array): void {
  const check = schema.dueTypes(memberSchemas.get(recordedSchemaId))
  if (check.records.length === 0) return
  for (const entry of decodeEntries(piece))
    for (const misfit of 'record' in entry ? check.inRecords(entry.record, entry.offset - 1) : [])
      if (misfit !== undefined) throw definitionChanged([explainMisfit(misfit)])
}

function ofBackup(error: unknown): unknown {
  const isUnloadable = error instanceof StoreError && error.code === 'STORE_SNAPSHOT_INVALID'
  return isUnloadable ? invalid(error.message, undefined, error) : error
}

function assertReadable(outline: Outline, engine: Machine): void {
  const problems = differences(engine.schema.aligned(outline), engine.outline)
  if (problems.length === 0) return
  const message = `the definition cannot read the data in the backup: ${problems.join('; ')}`
  throw new StoreError('STORE_DEFINITION_CHANGED', message, { problems })
}
