import { isTopicId, type LogKind, type LogName, parseLogName } from '../partition/log-name.ts'
import { visitAll } from '../../serial.ts'
import { markSalvaged } from '../storage/gaps.ts'
import type { PartitionStorage } from '../storage/partition-log.ts'
import { copyBatches } from './copy-batches.ts'

/** The logs in a broker's storage that no replica uses. */
export class SetAsideLogs {
  readonly #storage: PartitionStorage
  /** By the name of the partition's own log, oldest first. */
  readonly #logs = new Map<string, readonly LogName[]>()
  #removals = 0

  constructor(storage: PartitionStorage) {
    this.#storage = storage
  }

  get canRename(): boolean {
    return this.#storage.rename !== undefined
  }

  /** Reads the names in the storage. @returns the logs of all partitions, whether set aside or not */
  async load(): Promise<LogName[]> {
    const removals = this.#removals
    const names = await this.#storage.names()
    const logs: LogName[] = []
    const aside: LogName[] = []
    await visitAll(names, (name) => {
      const log = (this.#logs.size > 0 ? this.findKept(name) : undefined) ?? parseLogName(name)
      if (log === undefined || (!isTopicId(log.topicId) && this.isForeign(name))) return
      logs.push(log)
      if (log.kind !== undefined) aside.push(log)
    })
    // An operator has removed or moved a kept log meanwhile.
    if (removals !== this.#removals) return this.load()
    this.#logs.clear()
    for (const log of aside.toSorted((a, b) => a.number - b.number)) this.#add(log)
    return logs
  }

  isForeign(name: string): boolean {
    return this.#storage.isForeign?.(name) === true
  }

  of(key: string, kind: LogKind): readonly LogName[] {
    return this.#logs.get(key)?.filter((log) => log.kind === kind) ?? []
  }

  kept(): LogName[] {
    return [...this.#logs.keys()].flatMap((key) => this.of(key, 'kept'))
  }

  findKept(name: string): LogName | undefined {
    return this.of(parseLogName(name)?.key ?? '', 'kept').find((log) => log.name === name)
  }

  /** Sets a closed log aside, as one of the partition `key`. Without `rename`, it is kept under its own name. */
  async setAside(name: string, key: string, kind: LogKind): Promise<void> {
    if (this.#storage.rename === undefined) return this.#add({ ...parseLogName(name)!, kind: 'kept' })
    const newName = this.#nextName(key, kind)
    await this.#storage.rename(name, newName)
    this.#forget(name)
    this.#add(parseLogName(newName)!)
  }

  /** Copies batches of the partition `key` into a new kept log. @returns its name */
  async keep(key: string, pieces: Parameters<typeof copyBatches>[2]): Promise<string> {
    const name = this.#nextName(key, 'kept')
    await copyBatches(this.#storage, name, pieces)
    this.#add(parseLogName(name)!)
    return name
  }

  async markSalvaged(key: string): Promise<void> {
    if (this.of(key, 'salvaged').length > 0) return
    await markSalvaged(this.#storage, key)
    this.#add(parseLogName(`${key}.salvaged-1`)!)
  }

  /** Makes a log its partition's own again. The partition must have none. */
  async putBack({ name, key }: LogName): Promise<void> {
    if (name !== key) await this.#storage.rename!(name, key)
    this.#forget(name)
  }

  async delete(name: string): Promise<void> {
    this.#forget(name)
    await this.#storage.delete(name)
    // A concurrent `load` may still have found it.
    this.#forget(name)
  }

  #nextName(key: string, kind: LogKind): string {
    return `${key}.${kind}-${(this.of(key, kind).at(-1)?.number ?? 0) + 1}`
  }

  #add(log: LogName): void {
    this.#logs.set(log.key, [...(this.#logs.get(log.key) ?? []), log])
  }

  #forget(name: string): void {
    this.#removals++
    const { key } = parseLogName(name)!
    const others = this.#logs.get(key)?.filter((log) => log.name !== name) ?? []
    if (others.length === 0) this.#logs.delete(key)
    else this.#logs.set(key, others)
  }
}
