import { type Clock, sleep } from '@quorate/base'
import { memoryPartitionStorage, type PartitionLog, type PartitionStorage } from '@quorate/broker'
import type { ApplicationOptions } from '../cluster/application.ts'
import type { Weather } from './weather.ts'

/** The partitions of one node. Changes take time, and a crash may or may not have applied the ones in progress. */
export class PartitionDisk {
  /** The registrations that were made with this disk. */
  readonly brokerEpochs = new Set<number | undefined>()
  /** The logs as they are durable, by name. */
  readonly logs = new Map<string, PartitionLog>()
  readonly #storage = memoryPartitionStorage()
  readonly #options: ApplicationOptions
  readonly #weather: Weather
  readonly #inProgress = new Set<() => Promise<void>>()

  constructor(options: ApplicationOptions, weather: Weather) {
    this.#options = options
    this.#weather = weather
  }

  /** The storage of a new process, which ends with its clock. */
  mount(clock: Clock): PartitionStorage {
    for (const apply of this.#inProgress) if (this.#options.random.chance(0.5)) void apply()
    this.#inProgress.clear()
    const storage = this.#storage
    return {
      ...storage,
      open: async (name) => {
        await sleep(clock, this.#weather.diskMs())
        const log = await storage.open(name)
        this.logs.set(name, log)
        return this.#slowed(name, log, clock)
      },
      rename: (from, to) =>
        this.#change(clock, () => {
          this.logs.delete(from)
          return storage.rename!(from, to)
        }),
      delete: (name) =>
        this.#change(clock, () => {
          this.logs.delete(name)
          return storage.delete(name)
        }),
    }
  }

  #slowed(logName: string, log: PartitionLog, clock: Clock): PartitionLog {
    const { reach } = this.#options.monitor
    const slow: Partial<PartitionLog> = {
      write: async (change) => {
        if (change.batches !== undefined && this.#weather.isDiskFull()) {
          reach.partitionDisksFull += 1
          throw Object.assign(new Error('the disk is full'), { code: 'LOG_DISK_FULL' })
        }
        if (change.truncateTo !== undefined) reach.replicasTruncated += 1
        await this.#change(clock, () => log.write(change))
      },
      setStartOffset: (offset) => this.#change(clock, () => log.setStartOffset(offset)),
      reset: (offset, checkpoint) => {
        if (offset !== log.endOffset) reach.replicasReset += 1
        return this.#change(clock, () => log.reset(offset, checkpoint))
      },
      replace: (batches) => {
        reach.rangesCompacted += 1
        return this.#change(clock, () => log.replace(batches))
      },
      read: async (from, maxBytes) => {
        if (this.#options.random.chance(0.2)) await sleep(clock, this.#weather.diskMs())
        // The next process can read the log again, as if it had been salvaged without loss.
        if (this.#weather.damagesLog() && !logName.includes('.')) {
          reach.replicasDamaged += 1
          throw Object.assign(new Error('a batch fails its checksum'), { code: 'LOG_CORRUPT' })
        }
        return log.read(from, maxBytes)
      },
    }
    return new Proxy(log, {
      get: (_, name: keyof PartitionLog) => {
        const value: unknown = slow[name] ?? log[name]
        return typeof value === 'function' ? (value.bind(log) as unknown) : value
      },
    })
  }

  async #change(clock: Clock, apply: () => Promise<void>): Promise<void> {
    this.#inProgress.add(apply)
    await sleep(clock, this.#weather.diskMs())
    this.#inProgress.delete(apply)
    await apply()
  }
}
