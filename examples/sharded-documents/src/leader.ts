import { setTimeout as sleep } from 'node:timers/promises'
import type { IsrCandidate, LocalPartition } from '@quorate/broker'
import type { Store } from '@quorate/store'
import type { Document, Documents } from './documents.ts'
import { type Metadata, minInSync } from './metadata.ts'
import { replicate, shardOf } from './peers.ts'

interface Copy {
  readonly brokerEpoch: number
  /** From `promised` on, the controller may elect the replica. */
  state: 'copying' | 'complete' | 'promised'
}

/** Replicates one shard for one leader epoch. */
export class Leader {
  readonly #store: Store<Metadata>
  readonly #documents: Documents
  #partition: LocalPartition
  /** The followers outside the ISR that also get every write, by broker id. */
  readonly #copies = new Map<number, Copy>()
  #hasResigned = false

  constructor(store: Store<Metadata>, documents: Documents, partition: LocalPartition) {
    this.#store = store
    this.#documents = documents
    this.#partition = partition
  }

  get epoch(): number {
    return this.#partition.leaderEpoch
  }

  update(partition: LocalPartition): void {
    // A higher partition epoch settles every promise: the replica is now electable, or must be confirmed again.
    if (partition.partitionEpoch > this.#partition.partitionEpoch)
      for (const [brokerId, { state }] of this.#copies)
        if (state === 'promised') this.#copies.delete(brokerId)
    this.#partition = partition
  }

  resign(): void {
    this.#hasResigned = true
    this.#copies.clear()
  }

  isCaughtUp({ brokerId, brokerEpoch, partitionEpoch }: IsrCandidate): boolean {
    if (partitionEpoch !== this.#partition.partitionEpoch) return false
    const copy = this.#copies.get(brokerId)
    if (copy?.brokerEpoch !== brokerEpoch) {
      if (copy?.state !== 'promised') void this.#copyTo(brokerId, { brokerEpoch, state: 'copying' })
      return false
    }
    if (copy.state === 'complete') copy.state = 'promised'
    return copy.state === 'promised'
  }

  /** Resolves when every replica that could be elected has the document. After a failure, the outcome is unknown. */
  async write(id: string, text: string, signal: AbortSignal): Promise<void> {
    this.#assertWritable()
    const document = await this.#documents.put(shardOf(this.#partition), { id, text, epoch: this.epoch })
    const acknowledged = new Set([this.#partition.leader])
    const deadline = performance.now() + this.#settings.maxLagMs
    const send = async (brokerId: number): Promise<void> => {
      try {
        await this.#send(brokerId, [document])
        acknowledged.add(brokerId)
      } catch (error) {
        if (performance.now() >= deadline) await this.#dropLagging(brokerId, error)
        await sleep(100)
      }
    }
    // The set can grow during each wait, so it is read again before the response.
    for (;;) {
      signal.throwIfAborted()
      this.#assertWritable()
      const { isr, eligibleLeaderReplicas } = this.#partition
      const awaited = new Set([...isr, ...eligibleLeaderReplicas, ...this.#copies.keys()])
      const missing = [...awaited].filter((brokerId) => !acknowledged.has(brokerId))
      if (missing.length === 0) return
      await Promise.all(missing.map(send))
    }
  }

  get #settings(): { readonly maxLagMs: number; readonly copyPauseMs: number } {
    const index = this.#store.image.indexes.get(this.#partition.topicName)
    if (index === undefined) throw new Error(`${this.#partition.topicName} is not an index`)
    return index
  }

  #assertWritable(): void {
    if (this.#hasResigned) throw new Error('the leader has changed')
    if (this.#partition.isr.length < minInSync) throw new Error('too few replicas are in sync')
  }

  /** The snapshot has the earlier writes, and `write` sends the later ones. */
  async #copyTo(brokerId: number, copy: Copy): Promise<void> {
    this.#copies.set(brokerId, copy)
    const shard = shardOf(this.#partition)
    try {
      // Even an empty shard needs a follower that responds.
      await this.#send(brokerId, [])
      console.log(`copying ${shard} to ${brokerId}`)
      for await (const batch of this.#documents.batches(shard)) {
        if (this.#copies.get(brokerId) !== copy) return
        await this.#send(brokerId, batch)
        await sleep(this.#settings.copyPauseMs)
      }
      copy.state = 'complete'
    } catch (error) {
      console.warn(`cannot copy ${shard} to ${brokerId}: ${String(error)}`)
      if (this.#copies.get(brokerId) === copy) this.#copies.delete(brokerId)
    }
  }

  /** Writes keep waiting for an electable replica until the image shows its removal. */
  async #dropLagging(follower: number, error: unknown): Promise<void> {
    const { topicId, partitionId, leader, leaderEpoch, partitionEpoch, isr } = this.#partition
    console.warn(`${follower} lags in ${shardOf(this.#partition)}: ${String(error)}`)
    if (this.#copies.get(follower)?.state !== 'promised') this.#copies.delete(follower)
    if (!isr.includes(follower)) return
    const newIsrWithEpochs = isr.filter((id) => id !== follower).map((brokerId) => ({ brokerId }))
    const partitions = [{ partitionIndex: partitionId, leaderEpoch, partitionEpoch, newIsrWithEpochs }]
    const brokerEpoch = this.#store.image.brokers.get(leader)?.brokerEpoch ?? -1
    await this.#store.execute.alterPartition({
      brokerId: leader,
      brokerEpoch,
      topics: [{ topicId, partitions }],
    })
  }

  #send(brokerId: number, documents: Document[]): Promise<void> {
    const { topicId, partitionId, leaderEpoch } = this.#partition
    const request = { topicId, partitionId, leaderEpoch, documents }
    return replicate(this.#store.image, brokerId, request, AbortSignal.timeout(this.#settings.maxLagMs))
  }
}
