import {
  checkedOptions,
  fields,
  flag,
  integer,
  onlyFields,
  optional,
  text,
  withDefault,
  withMethods,
} from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import { OfflineDirectory } from '@quorate/controller'
import {
  directoryOf,
  isOffline,
  type LocalPartitions,
  type Partition,
  partitionKey,
  type PartitionName,
} from '../delta-applier/local-partitions.ts'
import type { DeltaPublisher } from '../delta-applier/publisher.ts'
import { BrokerError } from '../errors.ts'
import type { OfflineReplicas } from '../isr/directory-assignments.ts'

/** Options of `broker.suspend`. */
export interface SuspendOptions {
  /** The replica no longer has every acknowledged write, or the caller is about to erase it. @default false */
  readonly hasLostData?: boolean
  /** Ends the wait, but not the suspension. */
  readonly signal?: AbortSignal
}

/** Options of {@link Suspensions}. */
export interface SuspensionsOptions {
  readonly brokerId: number
  /** By the newest image. */
  readonly partitions: Pick<LocalPartitions, 'get'>
  /** There is something to report. */
  readonly onChange: (partition: PartitionName) => void
  /** Resolves when no callback of a shard server uses the suspended replica. */
  readonly untilUnused: (partition: PartitionName) => Promise<void> | undefined
}

interface Suspension extends PartitionName {
  readonly hasLostData: boolean
  /** Settles the calls of `suspend`. */
  readonly recorded: PromiseWithResolvers<void>
  isReported: boolean
  isResumed: boolean
}

const nameCheck = fields({ topicId: text(1_000), partitionId: integer(0) })
const optionsCheck = onlyFields({
  hasLostData: withDefault(flag, false),
  signal: optional(withMethods<AbortSignal>('throwIfAborted')),
})

/**
 * The replicas that the application has taken out of service. The controller learns of every suspension, also of one that has been
 * resumed since. It would otherwise keep trusting a replica that has lost its data.
 */
export class Suspensions implements OfflineReplicas, DeltaPublisher {
  readonly name = 'suspended replicas of the broker'
  readonly #options: SuspensionsOptions
  readonly #all = new Map<string, Suspension>()
  #wasPublished = false
  #isClosed = false

  constructor(options: SuspensionsOptions) {
    this.#options = options
  }

  get size(): number {
    return this.#all.size
  }

  has({ topicId, partitionId }: PartitionName): boolean {
    if (this.#all.size === 0) return false
    const found = this.#all.get(partitionKey(topicId, partitionId))
    return found !== undefined && !(found.isResumed && found.isReported)
  }

  suspend(partition: PartitionName, options: SuspendOptions): Promise<void> {
    const { topicId, partitionId } = checkedOptions('suspend', nameCheck, partition)
    const { hasLostData, signal } = checkedOptions('suspend', optionsCheck, options)
    if (this.#isClosed) return handled(Promise.reject(this.#closed()))
    const key = partitionKey(topicId, partitionId)
    const last = this.#all.get(key)
    if (last === undefined || last.isResumed || (hasLostData && !last.hasLostData)) {
      const unreported = last?.isReported === false ? last : undefined
      const recorded = unreported?.isResumed === false ? unreported.recorded : Promise.withResolvers<void>()
      this.#all.set(key, {
        topicId,
        partitionId,
        hasLostData: hasLostData || unreported?.hasLostData === true,
        recorded,
        isReported: false,
        isResumed: false,
      })
      this.#options.onChange({ topicId, partitionId })
    }
    const suspension = this.#all.get(key)!
    return handled(
      raceSignal(
        hasLostData ? handled(this.#untilErasable(suspension)) : suspension.recorded.promise,
        signal,
      ),
    )
  }

  resume(partition: PartitionName): void {
    const { topicId, partitionId } = checkedOptions('resume', nameCheck, partition)
    const found = this.#all.get(partitionKey(topicId, partitionId))
    if (found === undefined) return
    found.isResumed = true
    found.recorded.reject(resumedFirst(found))
    this.#options.onChange(found)
  }

  /** It comes after the application's publishers, whose first call repeats the suspensions of the previous process. */
  publish(): void {
    this.#wasPublished = true
  }

  /** Also ends the suspensions of replicas that have left this broker. */
  candidates(): Iterable<PartitionName> {
    for (const [key, { topicId, partitionId, recorded }] of this.#all) {
      if (this.#options.partitions.get(topicId, partitionId) !== undefined) continue
      this.#all.delete(key)
      recorded.resolve()
    }
    return this.#all.values()
  }

  wanted(partition: Partition): ReturnType<OfflineReplicas['wanted']> {
    const { brokerId, onChange } = this.#options
    const key = partitionKey(partition.topicId, partition.partitionId)
    const found = this.#all.get(key)
    const current = directoryOf(partition, brokerId)
    if (found === undefined || !this.has(partition)) {
      if (!isOffline(current)) this.#all.delete(key)
      const mayReturn = this.#wasPublished || !isOffline(current)
      return { directory: mayReturn ? 'online' : undefined, onReported: () => undefined }
    }
    const directory = found.hasLostData ? OfflineDirectory.damaged : OfflineDirectory.suspended
    const onReported = (): void => {
      found.isReported = true
      if (this.#all.get(key) === found) found.recorded.resolve()
      if (found.isResumed) onChange(found)
    }
    return { directory: found.isReported && current === directory ? undefined : directory, onReported }
  }

  close(): void {
    this.#isClosed = true
    for (const { recorded } of this.#all.values()) recorded.reject(this.#closed())
  }

  async #untilErasable(suspension: Suspension): Promise<void> {
    await Promise.all([suspension.recorded.promise, this.#options.untilUnused(suspension)])
    if (suspension.isResumed) throw resumedFirst(suspension)
  }

  #closed(): BrokerError {
    const message = `suspend: broker ${this.#options.brokerId} stopped before the controller recorded the suspension`
    return new BrokerError('BROKER_CLOSED', message)
  }
}

function resumedFirst({ topicId, partitionId }: PartitionName): BrokerError {
  const message = `suspend: partition ${partitionId} of topic id ${topicId} was resumed first; do not erase its replica`
  return new BrokerError('BROKER_REPLICA_RESUMED', message, { topicId, partitionId })
}

/** Only a caller that erases the replica needs the outcome. */
function handled(promise: Promise<void>): Promise<void> {
  promise.catch(() => undefined)
  return promise
}
