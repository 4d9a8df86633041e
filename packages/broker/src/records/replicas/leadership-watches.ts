import { defer } from '@quorate/base/internal'
import type { Replica } from './replica.ts'
import type { LeadershipChange } from './replicas.ts'

interface Watch {
  readonly topicName: string
  readonly listener: (change: LeadershipChange) => void
  /** The leader epoch of each replica that the listener was told it leads. */
  readonly led: Map<Replica, number>
}

/** Tells listeners which partitions of a topic this broker serves as the leader. */
export class LeadershipWatches {
  readonly #watches = new Set<Watch>()
  readonly #isServing: () => boolean
  readonly #onError: (error: unknown) => void

  constructor(isServing: () => boolean, onError: (error: unknown) => void) {
    this.#isServing = isServing
    this.#onError = onError
  }

  /** Adds a listener, which hears nothing until the next {@link LeadershipWatches.refresh}. Returns its removal. */
  add(topicName: string, listener: Watch['listener']): () => void {
    const watch: Watch = { topicName, listener, led: new Map() }
    this.#watches.add(watch)
    return () => void this.#watches.delete(watch)
  }

  /** Refreshes every watched topic. */
  refreshTopics(replicasOf: (topicName: string) => Iterable<Replica>): void {
    // The metadata may already lack a topic that is still led.
    for (const { topicName, led } of this.#watches) this.refresh([...replicasOf(topicName), ...led.keys()])
  }

  /** Reports the differences between `replicas` and what the listeners know. */
  refresh(replicas: Iterable<Replica>): void {
    if (this.#watches.size === 0) return
    for (const replica of replicas)
      for (const watch of this.#watches) {
        if (watch.topicName !== replica.partition.topicName) continue
        const known = watch.led.get(replica)
        const current = this.#isServing() ? replica.leader?.leaderEpoch : undefined
        if (known === current) continue
        if (current === undefined) watch.led.delete(replica)
        else watch.led.set(replica, current)
        if (known !== undefined) this.#tell(watch, replica, false, known)
        if (current !== undefined) this.#tell(watch, replica, true, current)
      }
  }

  #tell({ listener }: Watch, { partition }: Replica, isLeader: boolean, leaderEpoch: number): void {
    const { topicId, topicName, partitionId } = partition
    try {
      listener({ topicId, topicName, partitionId, isLeader, leaderEpoch })
    } catch (error) {
      // The broker may be in the middle of a state change.
      defer.microtask(() => this.#onError(error))
    }
  }
}
