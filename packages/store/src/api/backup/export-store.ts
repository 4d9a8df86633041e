import { isInstance } from '@quorate/base/internal'
import { type Replicated, writeReplicated } from '../../node/replica/snapshot.ts'
import type { Store } from '../../assembly/store.ts'
import type { Complete, Definition } from '../../schema/definition/parts.ts'
import { type Engine, passiveEngineOf } from '../../state-machine/engine.ts'
import { nodeOf } from '../node-of.ts'
import { recordsInSnapshot } from '../offline/snapshot-records.ts'
import { type BackupDestination, type BackupSource, resolved, writeDestination } from './backup-io.ts'
import { assertNotEmpty, type BackupOptions } from './backup-store.ts'
import { readBackup } from './read-backup.ts'

/** Describes a complete export. */
export interface ExportInfo {
  /** The offset of the exported image. */
  readonly offset: number
  readonly lines: number
}

/**
 * Writes the image of a running store as JSON Lines, one row to a line: `{"type":"flags","set":{"name":"dark-mode"}}`.
 *
 * It is as consistent as `backupStore`. Dates become ISO strings, bytes Base64, sets and maps arrays, and bigints and non-finite
 * numbers strings. An export is for other tools; it cannot be restored.
 *
 * @throws what `backupStore` throws
 */
export async function exportStore<D extends Definition>(
  store: Store<D>,
  to: BackupDestination,
  { allowStale = false, signal }: BackupOptions = {},
): Promise<ExportInfo> {
  const node = nodeOf(store, 'exportStore')
  const load = async (): Promise<Replicated> => {
    if (!allowStale) await node.barrier(signal && { signal })
    assertNotEmpty(node)
    return node.replicated()
  }
  return writeLines(node.parts.engine, load, to, signal)
}

/**
 * Verifies a backup, then writes it as {@link exportStore} does.
 *
 * @throws what `verifyBackup` throws, before any line is written; STORE_BACKUP_IO, or the error of the stream `to`
 */
export async function exportBackup<D extends Definition>(
  definition: D & Complete<D>,
  from: BackupSource,
  to: BackupDestination,
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<ExportInfo> {
  const engine = passiveEngineOf<D>(definition)
  from = resolved(from)
  return writeLines(engine, async () => (await readBackup(engine, from, signal)).replicated, to, signal)
}

async function writeLines<D extends Definition>(
  engine: Engine<D>,
  load: () => Promise<Replicated>,
  to: BackupDestination,
  signal: AbortSignal | undefined,
): Promise<ExportInfo> {
  const info = { offset: 0, lines: 0 }
  async function* pieces(): AsyncGenerator<Uint8Array, void, undefined> {
    const replicated = await load()
    info.offset = replicated.state.offset
    for await (const piece of recordsInSnapshot(writeReplicated(engine, replicated))) {
      const lines = engine.recordsOf(piece).map((record) => `${JSON.stringify(record, toJson)}\n`)
      info.lines += lines.length
      yield Buffer.from(lines.join(''))
    }
  }
  await writeDestination(to, pieces(), signal)
  return info
}

function toJson(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  // `value` has been through `toJSON`, which turns a Buffer into an object.
  const original = this[key]
  if (original instanceof Uint8Array) return Buffer.from(original).toString('base64')
  if (isInstance(value, Set) || isInstance(value, Map)) return [...value]
  if (typeof value === 'bigint' || (typeof value === 'number' && !Number.isFinite(value)))
    return String(value)
  return value
}
