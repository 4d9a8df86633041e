import { partitionKey, type PartitionName } from '../delta-applier/local-partitions.ts'
import type { PartitionStorage } from '../storage/partition-log.ts'

/**
 * A `damaged` copy is deleted when its replica is repaired or removed. A `kept` log is deleted only by the operator. A `salvaged` one
 * is empty, and says that the partition's own log has lost records although it is readable.
 */
type Kind = 'damaged' | 'kept' | 'salvaged'

/** What the name of a log says: `<topic id>-<partition>`, and `.<kind>-<number>` if it is set aside. */
export interface LogName extends PartitionName {
  readonly name: string
  /** The name of the partition's own log. */
  readonly key: string
  readonly kind: Kind | undefined
  readonly number: number
}

/** @returns `undefined` if the log is not that of a partition */
function parseLogName(name: string): LogName | undefined {
  const [, topicId, partition, kind, number = 0] =
    /^(.+?)-(\d+)(?:\.(damaged|kept|salvaged)-(\d+))?$/.exec(name) ?? []
  if (topicId === undefined) return undefined
  const partitionId = Number(partition)
  const key = partitionKey(topicId, partitionId)
  return { name, key, topicId, partitionId, kind: kind as Kind | undefined, number: Number(number) }
}

/** The logs in a broker's storage that no replica uses. */
export class SetAsideLogs {
  readonly #storage: PartitionStorage
  /** By the name of the partition's own log, oldest first. */
  readonly #logs = new Map<string, readonly LogName[]>()

  constructor(storage: PartitionStorage) {
    this.#storage = storage
  }

  get canRename(): boolean {
    return this.#storage.rename !== undefined
  }

  /** Reads the names in the storage. @returns the logs of all partitions, whether set aside or not */
  async load(): Promise<LogName[]> {
    const names = await this.#storage.names()
    const logs = names.flatMap((name) => this.findKept(name) ?? parseLogName(name) ?? [])
    this.#logs.clear()
    for (const log of logs.toSorted((a, b) => a.number - b.number)) if (log.kind !== undefined) this.#add(log)
    return logs
  }

  of(key: string, kind: Kind): readonly LogName[] {
    return this.#logs.get(key)?.filter((log) => log.kind === kind) ?? []
  }

  kept(): LogName[] {
    return [...this.#logs.keys()].flatMap((key) => this.of(key, 'kept'))
  }

  findKept(name: string): LogName | undefined {
    return this.of(parseLogName(name)?.key ?? '', 'kept').find((log) => log.name === name)
  }

  /** Sets a closed log aside, as one of the partition `key`. Without `rename`, it is kept under its own name. */
  async setAside(name: string, key: string, kind: Kind): Promise<void> {
    if (this.#storage.rename === undefined) return this.#add({ ...parseLogName(name)!, kind: 'kept' })
    const newName = `${key}.${kind}-${(this.of(key, kind).at(-1)?.number ?? 0) + 1}`
    await this.#storage.rename(name, newName)
    this.#forget(name)
    this.#add(parseLogName(newName)!)
  }

  /** Makes a log its partition's own again. The partition must have none. */
  async putBack({ name, key }: LogName): Promise<void> {
    if (name !== key) await this.#storage.rename!(name, key)
    this.#forget(name)
  }

  async delete(name: string): Promise<void> {
    this.#forget(name)
    await this.#storage.delete(name)
  }

  #add(log: LogName): void {
    this.#logs.set(log.key, [...(this.#logs.get(log.key) ?? []), log])
  }

  #forget(name: string): void {
    const { key } = parseLogName(name)!
    const others = this.#logs.get(key)?.filter((log) => log.name !== name) ?? []
    if (others.length === 0) this.#logs.delete(key)
    else this.#logs.set(key, others)
  }
}
