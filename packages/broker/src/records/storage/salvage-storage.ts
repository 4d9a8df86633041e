import type { Offset } from '@quorate/base'
import { LogError } from '@quorate/log'
import { toBytes } from './files/byte-string.ts'
import { ifMissing, ioError } from './files/disk-errors.ts'
import type { FileStorage, FileStorageOptions } from './files/file-storage.ts'
import { Entry } from './files/layout.ts'
import {
  type Amendment,
  type CheckpointFacts,
  type Remainder,
  type Repairer,
  salvageLog,
} from './files/salvage.ts'
import type { StoredLog } from './files/stored-log.ts'
import { markSalvaged, type OffsetRange } from './gaps.ts'
import { openDirectory } from './open-directory.ts'
import type { PartitionStorage } from './partition-log.ts'
import { openReadOnly, type ReadOnlyStorage } from './read-only-storage.ts'

/** What `salvagePartitionStorage` found in one log. */
export interface SalvagedLog {
  readonly name: string
  readonly startOffset: Offset
  readonly endOffset: Offset
  readonly isDamaged: boolean
  /** The offsets whose records could not be read. */
  readonly lost: readonly OffsetRange[]
  /** The journal or the catalog was damaged, so changes after `endOffset` may be missing too. */
  readonly mayHaveLostMore: boolean
  /**
   * Present if transactions may have lost their markers, and no file shows their outcome. Their records between `from` and `to` are
   * moved from the log to a kept log.
   */
  readonly undecidedTransactions?: readonly (OffsetRange & { readonly producerId: number })[]
}

/** The other logs of a storage that is being salvaged. */
export interface Neighbors extends Pick<ReadOnlyStorage, 'names' | 'stored'> {
  /** Absent in a dry run. */
  readonly writable?: PartitionStorage
}

/** What becomes of the transactions of a damaged log. */
export interface Review extends Amendment {
  readonly undecided: NonNullable<SalvagedLog['undecidedTransactions']>
}

/** What the user of a storage knows about its logs. */
interface LogKnowledge {
  readonly factsOf: (name: string, checkpoint: Uint8Array) => CheckpointFacts | undefined
  readonly review: (name: string, remainder: Remainder, neighbors: Neighbors) => Promise<Review | undefined>
}

export async function salvageDirectory(
  options: FileStorageOptions,
  names: readonly string[] | undefined,
  isDryRun: boolean,
  { factsOf, review }: Partial<LogKnowledge> = {},
): Promise<SalvagedLog[]> {
  const { path, disk } = options
  const unreadable = (cause: unknown): never => {
    throw ioError('read', path, cause)
  }
  const entries = (await disk.list(path).catch(ifMissing).catch(unreadable)) ?? []
  if (entries.length === 0) throw new LogError('LOG_NOT_FOUND', `${path} holds no partitions`, { path })
  if (isDryRun && entries.some(({ name, isDirectory }) => name === Entry.level && isDirectory))
    throw new LogError(
      'LOG_READ_ONLY',
      `a dry run cannot verify ${path}, whose partitions must be migrated first`,
      { path },
    )
  const lostInMigration = new Map<string, OffsetRange[]>()
  const salvage = async (log: StoredLog, neighbors: Neighbors, repairer?: Repairer): Promise<SalvagedLog> => {
    const { name } = log.state
    const checkpoint = toBytes(log.state.checkpoint)
    const facts = (checkpoint && factsOf?.(name, checkpoint)) ?? { usedOffset: 0, uncompacted: checkpoint }
    let undecided: SalvagedLog['undecidedTransactions'] = []
    const { isDamaged, lost, mayHaveLostMore } = await salvageLog(log, facts, repairer, async (remainder) => {
      const amendment = await review?.(name, remainder, neighbors)
      undecided = amendment?.undecided ?? []
      return amendment
    })
    const { startOffset, endOffset } = log.state
    const earlier = lostInMigration.get(name) ?? []
    return {
      name,
      startOffset,
      endOffset,
      isDamaged: isDamaged || earlier.length > 0,
      lost: [...earlier, ...lost],
      mayHaveLostMore,
      ...(undecided.length > 0 && { undecidedTransactions: undecided }),
    }
  }
  const results: SalvagedLog[] = []
  if (isDryRun) {
    await using storage = await openReadOnly(options)
    const logs = [...new Set(names ?? (await storage.names()))].map((name) => storage.stored(name))
    for (const log of logs) results.push(await salvage(log, storage).catch(unreadable))
    return results
  }
  const opened = await openDirectory(options, {
    onLoss: (name, range) => lostInMigration.getOrInsert(name, []).push(range),
    onRefusal: (error) => {
      throw error
    },
  })
  await using _lock = opened.lock
  await using storage = opened.storage as FileStorage
  const logs = [...new Set([...(names ?? (await storage.names())), ...lostInMigration.keys()])].map((name) =>
    storage.stored(name),
  )
  const neighbors = {
    names: () => storage.names(),
    stored: (name: string) => storage.stored(name),
    writable: storage,
  }
  for (const log of logs) {
    const begin = (): Promise<void> => markSalvaged(storage, log.state.name)
    results.push(await storage.repair((commit) => salvage(log, neighbors, { begin, commit })))
  }
  return results
}
