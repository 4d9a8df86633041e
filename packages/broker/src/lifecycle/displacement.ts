import type { Clock } from '@quorate/base'
import type { ControllerImage } from '@quorate/controller'
import { inTurns, type Turns } from '../delta-applier/in-turns.ts'
import {
  type LocalPartition,
  type LocalPartitions,
  localPartitionsIn,
  partitionKey,
} from '../delta-applier/local-partitions.ts'
import type { AssignedPartition, DeltaPublisher, LocalChanges } from '../delta-applier/publisher.ts'

/**
 * Hides the leaderships of a broker's id from a process that another one has displaced. The metadata names leaders by id alone, so a
 * process that only seemed dead would lead beside its successor, and copy its old data to the followers.
 *
 * The displaced process keeps running, because two supervised processes that stopped would displace each other forever. It can only
 * return through a registration, which ends every leader epoch of its id.
 */
export class Displacement {
  /** The epoch of this process's first registration. Only restored metadata has an earlier one. */
  firstEpoch = Infinity
  readonly #brokerId: number
  readonly #incarnationId: string
  readonly #clock: Clock

  constructor(brokerId: number, incarnationId: string, clock: Clock) {
    this.#brokerId = brokerId
    this.#incarnationId = incarnationId
    this.#clock = clock
  }

  /** Whether the leaderships in `image` belong to another process, or to a registration that the controller is still removing. */
  isIn({ brokers, sweeps }: ControllerImage): boolean {
    const cause = sweeps.size === 0 ? undefined : sweeps.get(this.#brokerId)?.cause
    if (cause === 'gone' || cause === 'lost') return true
    const registered = brokers.get(this.#brokerId)
    if (registered === undefined) return false
    return registered.brokerEpoch > this.firstEpoch && registered.incarnationId !== this.#incarnationId
  }

  /** A publisher that gets the other process's leaderships as followers without a leader. */
  publisher(inner: DeltaPublisher): DeltaPublisher {
    let mayLead = true
    const publishDemoted: DeltaPublisher['publish'] = async (changes, options) => {
      const turns = { clock: this.#clock, signal: options.signal }
      await inner.publish(await this.#demoted(changes, mayLead && !changes.reset, turns), options)
      mayLead = false
    }
    return {
      name: inner.name,
      scansImage: inner.scansImage === true,
      publish: (changes, options) => {
        if (this.isIn(changes.image)) return publishDemoted(changes, options)
        mayLead = true
        return inner.publish(changes, options)
      },
    }
  }

  /** The same for `broker.partitions`. */
  partitions(inner: LocalPartitions, newest: () => ControllerImage): LocalPartitions {
    const own = (partition: LocalPartition): LocalPartition =>
      partition.role === 'leader' && this.isIn(newest()) ? leaderless(partition) : partition
    return {
      get size() {
        return inner.size
      },
      get(topicId, partitionId) {
        const partition = inner.get(topicId, partitionId)
        return partition && own(partition)
      },
      *[Symbol.iterator]() {
        for (const partition of inner) yield own(partition)
      },
    }
  }

  /** @param listsUnchanged - the successor of the only live broker inherits its leaderships without a change of any partition */
  async #demoted(changes: LocalChanges, listsUnchanged: boolean, turns: Turns): Promise<LocalChanges> {
    const led = new Map<string, AssignedPartition>()
    const add = (partition: LocalPartition): void => {
      if (partition.role !== 'leader') return
      led.set(partitionKey(partition.topicId, partition.partitionId), {
        isNew: false,
        ...leaderless(partition),
      })
    }
    if (listsUnchanged) await inTurns(localPartitionsIn(changes.image, this.#brokerId), add, turns)
    for (const list of [changes.leaders, changes.isrChanges]) await inTurns(list, add, turns)
    return {
      ...changes,
      leaders: [],
      followers: [...changes.followers, ...led.values()],
      isrChanges: changes.isrChanges.filter(({ role }) => role !== 'leader'),
    }
  }
}

function leaderless(partition: LocalPartition): LocalPartition {
  return { ...partition, leader: -1, role: 'follower' }
}
