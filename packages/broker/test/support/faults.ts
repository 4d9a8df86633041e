import type { PartitionLog, PartitionStorage, PartitionWrite } from '../../src/index.ts'

type Operation = 'open' | 'offsetForTimestamp' | 'read' | 'replace' | 'write'

const coded = (code: string): Error => Object.assign(new Error(code), { code })

const isRefusable = ({ batches, usesReserve }: PartitionWrite): boolean =>
  batches !== undefined && usesReserve !== true

/** Injects faults into a memory storage. Damage belongs to a log, so it follows a rename. */
export class StorageFaults {
  isFull = false
  /** Refuses writes although the disk has room. */
  refusal: Error | undefined
  readonly #damage = new Map<PartitionLog, Operation>()
  readonly #patched = new WeakSet<PartitionLog>()
  readonly #open: PartitionStorage['open']

  constructor(storage: PartitionStorage) {
    this.#open = storage.open.bind(storage)
    storage.space = async () => ({ freeBytes: this.isFull ? 0 : 1e9, isFull: this.isFull })
    storage.open = async (name) => {
      const log = await this.#open(name)
      if (this.#damage.get(log) === 'open') throw coded('LOG_DAMAGED')
      if (!this.#patched.has(log)) this.#patch(log)
      return log
    }
  }

  async damage(name: string, operation: Operation): Promise<void> {
    this.#damage.set(await this.#open(name), operation)
  }

  /** What `quorate salvage` does, if nothing was lost. */
  salvage(): void {
    this.#damage.clear()
  }

  #patch(log: PartitionLog): void {
    this.#patched.add(log)
    for (const operation of ['offsetForTimestamp', 'read', 'replace', 'write'] as const) {
      const original = log[operation].bind(log) as (...given: unknown[]) => Promise<never>
      log[operation] = async (...given: unknown[]) => {
        if (this.#damage.get(log) === operation) throw coded('LOG_CORRUPT')
        if (this.isFull && operation === 'write' && isRefusable(given[0] as PartitionWrite))
          throw coded('LOG_DISK_FULL')
        if (this.refusal !== undefined && operation === 'write') throw this.refusal
        return original(...given)
      }
    }
  }
}
