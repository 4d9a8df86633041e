import type { Replicated } from '../../node/replica/snapshot.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { type BackupSource, readSource, resolved } from './backup-io.ts'
import { piecesIn, readBackup, skimBackup } from './read-backup.ts'
import { spool } from './spool.ts'

/** How far a restore is. */
export interface RestoreProgress {
  /** `verifying` reads the backup, and leaves the target alone. `writing` fills the target. */
  readonly phase: 'verifying' | 'writing'
  /** The bytes that this phase has handled. */
  readonly bytes: number
  /** The size of the backup, which `bytes` approaches but need not reach. Absent while it is being verified. */
  readonly totalBytes?: number
}

/** Options of {@link openBackup}. */
export interface RestoreSourceOptions {
  readonly signal: AbortSignal | undefined
  readonly tableCacheBytes: number | undefined
  readonly onProgress: ((progress: RestoreProgress) => void) | undefined
}

/** A verified backup, in the form that `writeAdvanced` takes. */
export interface RestoreSource extends AsyncDisposable {
  readonly replicated: Replicated
  readonly events: AsyncIterable<Uint8Array> | undefined
  readonly records: AsyncIterable<Uint8Array>
}

/**
 * Verifies a backup. If the definition has disk tables and wrote the backup itself, the records stay in the file, and only the
 * target builds the tables. Otherwise the rows must be checked against the definition, so they are loaded first.
 *
 * @param mustFit - see {@link skimBackup}
 * @throws what `verifyBackup` throws
 */
export async function openBackup(
  engine: Machine,
  from: BackupSource,
  { signal, tableCacheBytes, onProgress }: RestoreSourceOptions,
  mustFit = true,
): Promise<RestoreSource> {
  const skims = engine.diskTables.length > 0 || !mustFit
  const spooled = await spool(resolved(from), signal, skims)
  const { source } = spooled
  const progress: { -readonly [Key in keyof RestoreProgress]: RestoreProgress[Key] } = {
    phase: 'verifying',
    bytes: 0,
  }
  async function* counted(
    pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
    start = progress.bytes,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    let bytes = start
    for await (const piece of pieces) {
      yield piece
      bytes = Math.min(bytes + piece.length, progress.totalBytes ?? Infinity)
      if (bytes <= progress.bytes) continue
      progress.bytes = bytes
      onProgress?.({ ...progress })
    }
  }
  try {
    const canSkim = skims && typeof source === 'string'
    const skimmed = canSkim
      ? await skimBackup(engine, counted(readSource(source, signal), 0), mustFit)
      : undefined
    const { info, replicated } =
      skimmed ?? (await readBackup(engine, counted(readSource(source, signal), 0), signal, tableCacheBytes))
    Object.assign(progress, { phase: 'writing', bytes: 0, totalBytes: info.bytes })
    const records = skimmed
      ? after(skimmed.startBytes, piecesIn(source as string, 'snapshot', info))
      : recordsOf(engine, replicated)
    const events = replicated.history && counted(piecesIn(source as string, 'history', info))
    return { ...spooled, replicated, events, records: { [Symbol.asyncIterator]: () => counted(records) } }
  } catch (error) {
    await spooled[Symbol.asyncDispose]()
    throw error
  }
}

function* recordsOf(engine: Machine, { state }: Replicated): Generator<Uint8Array, void, undefined> {
  const pieces = engine.snapshot(state)
  pieces.next()
  yield* pieces
}

async function* after(
  bytes: number,
  pieces: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  let left = bytes
  for await (const piece of pieces) {
    if (left < piece.length) yield piece.subarray(Math.max(0, left))
    left -= piece.length
  }
}
