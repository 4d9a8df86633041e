import { type Clock, nextOffset, sleep } from '@quorate/base'
import { memoryPartitionStorage, type PartitionLog, type PartitionStorage } from '@quorate/broker'
import type { ApplicationOptions } from '../cluster/application.ts'
import type { Weather } from './weather.ts'

/** A change of one log. */
interface Write {
  readonly name: string
  /** The offsets that it adds, if it only appends. */
  readonly appended?: { readonly from: number; readonly to: number } | undefined
  readonly apply: () => Promise<void>
}

/** The log whose checkpoint has the stamps. */
const ownerLog = 'owner'

const failure = (code: string, message: string): Error => Object.assign(new Error(message), { code })

/** The storage in memory accepts any name, but the one on disk does not. */
function checkName(name: string): void {
  if (name.length > 255) throw new TypeError('the name of a log has at most 255 characters')
}

/** The partitions of one node. Changes take time. A crash leaves those in progress applied, not begun, or half written. */
export class PartitionDisk {
  /** The registrations that were made with this disk. */
  readonly brokerEpochs = new Set<number | undefined>()
  /** The logs as they are durable, by name. */
  readonly logs = new Map<string, PartitionLog>()
  /** The logs that a restart has found in doubt. */
  readonly doubted = new Set<string>()
  /** The logs whose last write was damaged, until the broker has registered again. */
  readonly damaged = new Set<string>()
  /** The logs whose replica has been in the ISR or eligible on this disk. */
  readonly electable = new Set<string>()
  /** The number of processes that have used it. */
  mounts = 0
  /** It is an older copy, and no process has stamped it and registered. */
  isCopy = false
  /** The last stamp before the registration of its last process was stored. */
  isStamped = false
  readonly #storage = memoryPartitionStorage()
  readonly #options: ApplicationOptions
  readonly #weather: Weather
  readonly #inProgress = new Set<Write>()
  #last: Write | undefined
  #doubt: PartitionStorage['doubt']

  constructor(options: ApplicationOptions, weather: Weather) {
    this.#options = options
    this.#weather = weather
  }

  get isWriting(): boolean {
    return this.#inProgress.size > 0
  }

  get isStamping(): boolean {
    return this.#inProgress.values().some(({ name }) => name === ownerLog)
  }

  /** Another disk with what is durable now. */
  async copy(): Promise<PartitionDisk> {
    const copy = new PartitionDisk(this.#options, this.#weather)
    copy.isCopy = true
    for (const name of await this.#storage.names()) {
      const [from, to] = [await this.#storage.open(name), await copy.#storage.open(name)]
      const { startOffset, endOffset, epochs, checkpoint } = from
      await to.write({ batches: await from.read(startOffset, Infinity) })
      copy.logs.set(name, Object.assign(to, { startOffset, endOffset, epochs: [...epochs], checkpoint }))
    }
    return copy
  }

  /** The storage of a new process, which ends with its clock. */
  mount(clock: Clock, isRegistered: () => boolean = () => false): PartitionStorage {
    this.mounts += 1
    this.#recover()
    const doubt = (): PartitionStorage['doubt'] => this.#doubt
    const storage = this.#storage
    return {
      ...storage,
      get doubt() {
        return doubt()
      },
      open: async (name) => {
        checkName(name)
        await sleep(clock, this.#weather.diskMs())
        const log = await storage.open(name)
        this.logs.set(name, log)
        return this.#slowed(name, log, clock, isRegistered)
      },
      rename: (from, to) => {
        checkName(to)
        return this.#change(clock, from, () => {
          this.logs.delete(from)
          return storage.rename!(from, to)
        })
      },
      delete: (name) =>
        this.#change(clock, name, () => {
          this.logs.delete(name)
          return storage.delete(name)
        }),
    }
  }

  #recover(): void {
    const { random, monitor } = this.#options
    const [writes, last] = [[...this.#inProgress], this.#last]
    this.#inProgress.clear()
    this.#last = undefined
    const discarded = random.chance(0.6) ? writes.filter(() => random.chance(0.8)) : []
    if (discarded.length > 0) monitor.reach.writesInterrupted += 1
    else if (
      last?.appended !== undefined &&
      last.appended.from > this.logs.get(last.name)!.startOffset &&
      this.#weather.damagesLastWrite()
    ) {
      monitor.reach.lastWritesDamaged += 1
      void this.logs.get(last.name)!.write({ truncateTo: last.appended.from })
      this.brokerEpochs.clear()
      this.damaged.add(last.name)
      discarded.push(last)
    } else for (const { apply } of writes) if (random.chance(0.5)) void apply()
    if (discarded.length === 0) return
    const isHeaderLost = random.chance(0.25)
    const logs = new Map(
      isHeaderLost
        ? Array.from(this.logs.keys(), (name) => [name, undefined])
        : discarded.map(({ name, appended }) => [name, appended?.to]),
    )
    // A write with a doubt pending has extended it to the whole storage.
    const isConfined = this.#doubt === undefined
    for (const name of (isConfined ? logs : this.logs).keys()) this.doubted.add(name)
    this.#doubt = { logs: isConfined ? logs : undefined, clear: async () => (this.#doubt = undefined) }
  }

  #slowed(logName: string, log: PartitionLog, clock: Clock, isRegistered: () => boolean): PartitionLog {
    const { reach } = this.#options.monitor
    const slow: Partial<PartitionLog> = {
      write: async (change) => {
        if (logName === ownerLog) return this.#stamp(clock, () => log.write(change), !isRegistered())
        if (change.batches !== undefined && this.#weather.isDiskFull()) {
          reach.partitionDisksFull += 1
          throw failure('LOG_DISK_FULL', 'the disk is full')
        }
        if (change.truncateTo !== undefined) reach.replicasTruncated += 1
        const lastBatch = change.truncateTo === undefined ? change.batches?.at(-1) : undefined
        const appended = lastBatch && { from: log.endOffset, to: nextOffset(lastBatch) }
        await this.#change(clock, logName, () => log.write(change), appended)
      },
      setStartOffset: (offset) => this.#change(clock, logName, () => log.setStartOffset(offset)),
      reset: (offset, checkpoint) => {
        if (offset !== log.endOffset) reach.replicasReset += 1
        return this.#change(clock, logName, () => log.reset(offset, checkpoint))
      },
      replace: (batches) => {
        reach.rangesCompacted += 1
        return this.#change(clock, logName, () => log.replace(batches))
      },
      read: async (from, maxBytes) => {
        if (this.#options.random.chance(0.2)) await sleep(clock, this.#weather.diskMs())
        // The next process can read the log again, as if it had been salvaged without loss.
        if (this.#weather.damagesLog() && !logName.includes('.')) {
          reach.replicasDamaged += 1
          throw failure('LOG_CORRUPT', 'a batch fails its checksum')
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

  /** @param isClaim - it precedes the registration, where any failure but a full disk would stop the broker */
  async #stamp(clock: Clock, apply: Write['apply'], isClaim: boolean): Promise<void> {
    const { monitor, random, fetchTimeoutMs } = this.#options
    const drawn = this.#weather.stampFault()
    const fault = isClaim && (drawn === 'failed' || drawn === 'unconfirmed') ? undefined : drawn
    if (isClaim) this.isStamped = fault !== 'full'
    if (fault !== undefined)
      monitor.reach[
        fault === 'slow' ? 'stampsSlowed' : fault === 'full' ? 'stampsRefused' : 'stampsFailed'
      ] += 1
    if (fault === 'full') throw failure('LOG_DISK_FULL', 'the disk is full')
    const stallMs = fault === 'slow' ? random() * 6 * fetchTimeoutMs : 0
    if (fault !== 'failed') await this.#change(clock, ownerLog, apply, undefined, stallMs)
    if (fault === 'failed' || fault === 'unconfirmed') throw failure('EIO', 'the write has failed')
  }

  async #change(
    clock: Clock,
    name: string,
    apply: Write['apply'],
    appended?: Write['appended'],
    stallMs = 0,
  ): Promise<void> {
    const write = { name, appended, apply }
    this.#doubt &&= { ...this.#doubt, logs: undefined }
    this.#inProgress.add(write)
    await sleep(clock, stallMs + this.#weather.diskMs())
    this.#inProgress.delete(write)
    this.#last = write
    await apply()
  }
}
