import type { PartitionName } from '@quorate/broker/internal-shards'
import { ShardError } from '../errors.ts'
import { keyOf } from '../format/keys.ts'
import type { ShardStorage } from '../storage.ts'
import type { CheckedRows } from './checked-rows.ts'
import type { ShardDefinition } from './definition.ts'
import { below } from './format.ts'
import { checkRedeployment } from './redeployment.ts'
import { DeclaredTables } from './table-record.ts'
import { type TablePorts, TableReplica } from './table-replica.ts'

const format = 'Quorate shard tables 1'

/**
 * The replicas of one server, in one database.
 *
 *     format      tables      replica/KEY -> generation      version/KEY -> version      unused/GENERATION      GENERATION/ROW -> value
 */
export class TableStorage implements ShardStorage {
  readonly #replicas = new Map<string, TableReplica>()
  #rows!: CheckedRows
  #ports!: TablePorts
  #lastGeneration = 0

  /** The server starts it once it has locked the disk. @throws SHARD_STORAGE_MISMATCH, SHARD_STORAGE_FAILED */
  async start(
    definition: ShardDefinition,
    ports: Pick<TablePorts, 'checkRoomForCopy' | 'cleaner' | 'clock' | 'rows'>,
  ): Promise<void> {
    const { name, numPartitions: shards } = definition.topic
    // A generation begins with a digit, and so with no other key's prefix.
    const newGeneration = (): string => String(++this.#lastGeneration)
    const tables = new DeclaredTables(definition.tables, Object.values(definition.events))
    this.#rows = ports.rows
    await this.#checkFormat()
    const used = [...(await this.#textsBelow('replica')).values()]
    const record = await checkRedeployment(ports.rows, used, definition.topic, tables)
    this.#ports = { ...ports, name, shards, tables, record, newGeneration }
    const unused = [...(await this.#textsBelow('unused')).keys()]
    for (const generation of [...used, ...unused])
      this.#lastGeneration = Math.max(this.#lastGeneration, Number(generation))
    for (const generation of used) ports.cleaner.hasDeletions(generation)
    for (const generation of unused) ports.cleaner.discard(generation)
  }

  /** This server's record of its tables. */
  get record(): Uint8Array {
    return this.#ports.record
  }

  get replicas(): Iterable<TableReplica> {
    return this.#replicas.values()
  }

  /** The replica may have been removed. */
  interrupt(partition: PartitionName): void {
    this.#replicas.get(keyOf(partition))?.feed.interrupt()
  }

  /** The server has opened it. */
  replicaOf(partition: PartitionName): TableReplica {
    return this.#replicas.get(keyOf(partition))!
  }

  async list(): Promise<string[]> {
    return [...(await this.#textsBelow('replica')).keys()]
  }

  async open(key: string, { partitionId }: PartitionName): Promise<TableReplica> {
    const stored = this.#text(`replica/${key}`)
    const generation = stored ?? this.#ports.newGeneration()
    if (stored === undefined) await this.#rows.write([[`replica/${key}`, Buffer.from(generation)]])
    const replica = new TableReplica(key, partitionId, generation, this.#ports)
    this.#replicas.set(key, replica)
    return replica
  }

  async remove(key: string): Promise<void> {
    this.#replicas.delete(key)
    const generation = this.#text(`replica/${key}`)
    if (generation === undefined) return
    await this.#rows.write([
      [`replica/${key}`, undefined],
      [`version/${key}`, undefined],
      [`unused/${generation}`, new Uint8Array()],
    ])
    this.#ports.cleaner.discard(generation)
  }

  async #checkFormat(): Promise<void> {
    const stored = this.#text('format')
    if (stored === undefined) await this.#rows.write([['format', Buffer.from(format)]])
    else if (stored !== format)
      throw new ShardError('SHARD_STORAGE_MISMATCH', `the tables are from a later release: ${stored}`)
  }

  #text(key: string): string | undefined {
    const bytes = this.#rows.get(key)
    return bytes && Buffer.from(bytes).toString()
  }

  async #textsBelow(prefix: string): Promise<Map<string, string>> {
    const texts = new Map<string, string>()
    for await (const page of this.#rows.pages(below(prefix)))
      for (const [key, value] of page) texts.set(key.slice(prefix.length + 1), Buffer.from(value).toString())
    return texts
  }
}
