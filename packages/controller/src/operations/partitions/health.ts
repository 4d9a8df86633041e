import type { Image } from '@quorate/store'
import type { HealthCheck, HealthReport } from '@quorate/store/internal'
import { isActive } from '../../state/activity.ts'
import type { cluster } from '../../state/cluster.ts'
import { isBelowMinimum } from '../../state/minimum-isr.ts'
import type { Partition } from '../../state/partition.ts'
import { configByTopic } from '../configs/effective.ts'
import { suspensionOf, waitingOf } from './waiting.ts'

type ClusterImage = Image<typeof cluster>

/** A partition is a problem once it has been unavailable for longer than a restart takes. */
const boundMs = 20_000
/** One check reads at most this many partitions for each condition: a few milliseconds. */
const maxRead = 5_000
const maxWatched = 100

/** One way in which partitions are unavailable. */
interface Condition {
  /** Only these topics can have such partitions. */
  readonly topics: Iterable<string>
  /** Returns the test for a topic's partitions, or `undefined` if none can be affected. */
  readonly testFor: (topicId: string) => ((partition: Partition) => boolean) | undefined
}

const leaderless = ({ partitions }: ClusterImage): Condition => ({
  topics: partitions.rows.offline.topics(),
  testFor: () => (partition) => partition.leader === -1,
})

function belowMinimum(image: ClusterImage): Condition {
  const minimumOf = configByTopic(image, 'min.insync.replicas')
  return {
    topics: image.partitions.rows.underReplicated.topics(),
    testFor(topicId) {
      const minimum = Number(minimumOf(image.topics.get(topicId)!.name))
      return minimum > 1
        ? (partition) => partition.leader !== -1 && isBelowMinimum(partition, minimum)
        : undefined
    },
  }
}

interface Watched {
  readonly partition: Partition
  /** The brokers that it lacked at first, because they had stopped. */
  readonly away: readonly number[]
  readonly sinceMs: number
}

/**
 * Counts the partitions in one condition, in steps and only after the image has changed. It times single partitions, because the
 * count of a rolling restart need never return to zero.
 */
class Survey {
  /** By the last complete scan. */
  count = 0
  readonly #conditionIn: (image: ClusterImage) => Condition
  /** Oldest first. */
  readonly #watched = new Map<string, Watched>()
  #nowMs = 0
  #scanned: WeakRef<ClusterImage> | undefined
  #scan: Generator<void, void, undefined> | undefined

  constructor(conditionIn: (image: ClusterImage) => Condition) {
    this.#conditionIn = conditionIn
  }

  /** @returns a partition that has been in the condition for too long */
  check(image: ClusterImage, nowMs: number): Partition | undefined {
    this.#nowMs = nowMs
    this.#dropRecovered(image, nowMs)
    if (this.#scanned?.deref() !== image) this.#scan ??= this.#read(image)
    if (this.#scan?.next().done === true) this.#scan = undefined
    const [oldest] = this.#watched.values()
    if (oldest === undefined || nowMs - oldest.sinceMs < boundMs) return undefined
    return image.partitions.get([oldest.partition.topicId, oldest.partition.partitionId])
  }

  #dropRecovered(image: ClusterImage, nowMs: number): void {
    const { testFor } = this.#conditionIn(image)
    for (const [key, { partition, away, sinceMs }] of this.#watched) {
      const now = image.partitions.get([partition.topicId, partition.partitionId])
      const isAffected = now !== undefined && testFor(now.topicId)?.(now) === true
      // The next server of a rolling restart can stop before a check has seen the partition recover.
      const hasReturned = (id: number): boolean => away.includes(id)
      const isNext = nowMs - sinceMs < boundMs && now?.isr.some(hasReturned) === true
      if (!isAffected || isNext) this.#watched.delete(key)
    }
  }

  *#read(image: ClusterImage): Generator<void, void, undefined> {
    this.#scanned = new WeakRef(image)
    const { topics, testFor } = this.#conditionIn(image)
    let count = 0
    let read = 0
    for (const topicId of topics) {
      if (++read % maxRead === 0) yield
      const isAffected = testFor(topicId)
      if (isAffected === undefined) continue
      for (const partition of image.partitions.rows.of(topicId)) {
        if (++read % maxRead === 0) yield
        if (!isAffected(partition)) continue
        count += 1
        const key = `${topicId}-${partition.partitionId}`
        if (this.#watched.size === maxWatched || this.#watched.has(key)) continue
        const away = partition.replicas.filter((id) => !isActive(image, id) && !partition.isr.includes(id))
        this.#watched.set(key, { partition, away, sinceMs: this.#nowMs })
      }
    }
    this.count = count
  }
}

/** The gauges and problems of the partitions and brokers, for one node. */
export function partitionHealth(): HealthCheck<typeof cluster> {
  const offline = new Survey(leaderless)
  const small = new Survey(belowMinimum)
  return ({ image, nowMs }) => {
    // A definition may have these tables under other names.
    if (!['brokers', 'configs', 'partitions', 'topics'].every((name) => name in image))
      return { gauges: [], troubles: [] }
    const waiting = offline.check(image, nowMs)
    const unwritable = small.check(image, nowMs)
    const named = ({ topicId, partitionId }: Partition, count: number): string =>
      `partition ${image.topics.get(topicId)!.name}-${partitionId}${count > 1 ? `, like ${count - 1} more,` : ''}`
    return {
      gauges: gaugesOf(image, small.count),
      troubles: [
        waiting && {
          code: 'STORE_PARTITIONS_OFFLINE',
          message: `${named(waiting, image.partitions.rows.offline.total)} has no leader: ${waitingOf(image, waiting).message}`,
        },
        unwritable && {
          code: 'STORE_PARTITIONS_UNDER_MIN_ISR',
          message: `${named(unwritable, small.count)} has fewer replicas in sync than min.insync.replicas: ${remediesFor(image, unwritable)}; or move those replicas with quorate reassign`,
        },
      ],
    }
  }
}

function remediesFor(image: ClusterImage, partition: Partition): string {
  const { replicas, isr, leader } = partition
  const remedy = (id: number): string =>
    isActive(image, id)
      ? (suspensionOf(image, partition, id) ??
        `check why broker ${id} does not catch up with broker ${leader}`)
      : `start broker ${id}`
  return replicas
    .filter((id) => !isr.includes(id))
    .map(remedy)
    .join('; ')
}

function gaugesOf(
  { brokers, partitions: { rows } }: ClusterImage,
  underMinimum: number,
): HealthReport['gauges'] {
  const fenced = Array.from(brokers).filter((broker) => broker.fenced).length
  const { total: underReplicated } = rows.underReplicated
  const gauges = [
    ['active_brokers', 'Unfenced brokers', brokers.size - fenced],
    ['fenced_brokers', 'Fenced brokers', fenced],
    ['partitions', 'Partitions', rows.size],
    ['offline_partitions', 'Partitions without a leader', rows.offline.total],
    ['under_replicated_partitions', 'Partitions whose ISR lacks a replica', underReplicated],
    [
      'under_min_isr_partitions',
      'Partitions with a leader whose ISR is smaller than min.insync.replicas',
      Math.min(underMinimum, underReplicated),
    ],
  ] as const
  return gauges.map(([name, help, value]) => ({ name: `controller_${name}`, help, value }))
}
