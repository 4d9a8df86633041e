import type { Broker, Partition, PartitionId, Replicas } from '@quorate/broker'
import type { ApplicationOptions, Host } from '../cluster/application.ts'
import { CommittedRecords } from './committed-records.ts'
import { batchOf, Producer, type Send } from './producer.ts'

/** A broker that clients can reach. */
export interface Target {
  readonly host: Host
  readonly broker: Broker
}

/** The clients of one partition: idempotent producers, a producer with `acks=1`, a consumer and an operator. */
export class PartitionWorkload {
  readonly id: PartitionId
  readonly topicName: string
  readonly name: string
  readonly committed: CommittedRecords
  /** By broker: the offset up to which its log was compared with `committed`. */
  readonly verified = new Map<number, number>()
  readonly #options: ApplicationOptions
  readonly #producers: Producer[] = []
  #nextId = 0
  /** The end of the last fetch that began at the log's start. */
  #readAllTo = 0

  constructor({ topicId, partitionId }: Partition, topicName: string, options: ApplicationOptions) {
    this.id = { topicId, partitionId }
    this.topicName = topicName
    this.name = `${topicName}-${partitionId}`
    this.committed = new CommittedRecords(this.name, topicName === 'compacted')
    this.#options = options
  }

  /** What a partition that can commit must still do. */
  get missing(): string | undefined {
    if (this.committed.isUnclean) return undefined
    if (!this.#producers.every(({ isIdle }) => isIdle)) return `${this.name} does not acknowledge a batch`
    return this.#readAllTo < this.committed.endOffset ? `${this.name} does not serve all records` : undefined
  }

  /** Clients use any broker that takes itself for the leader, so deposed leaders get requests too. */
  step(targets: readonly Target[], { isCalm }: { readonly isCalm: boolean }): void {
    const { random } = this.#options
    const { topicId, partitionId } = this.id
    const leaders = targets.filter(
      ({ broker }) => broker.partitions.get(topicId, partitionId)?.role === 'leader',
    )
    if (leaders.length === 0 || this.committed.isUnclean) return
    const on = (action: (replicas: Replicas) => void): void => {
      const { host, broker } = random.pick(leaders)
      host.enter(() => action(broker.replicas!))
    }
    const send: Send = (batch, onResponse) => {
      const isLost = !isCalm && random.chance(0.05)
      if (isLost && random.chance(0.5)) return
      on(
        (replicas) =>
          void replicas
            .append({ ...this.id, batch, acks: -1 })
            .then((result) => isLost || onResponse(result)),
      )
    }
    if (!isCalm) this.#replaceProducer()
    for (const producer of this.#producers)
      producer.step(send, isCalm || random.chance(0.6) ? 0 : 1 + random.upTo(3))
    if (isCalm || random.chance(0.3)) on((replicas) => void this.#consume(replicas, isCalm))
    if (!isCalm && random.chance(0.15)) on((replicas) => this.#produceUnreplicated(replicas))
    if (!isCalm && random.chance(0.01)) on((replicas) => this.#deleteRecords(replicas))
  }

  /** First batches are a case of their own, so producers come and go. */
  #replaceProducer(): void {
    const [oldest] = this.#producers
    if (oldest?.isIdle === true && this.#options.random.chance(0.05)) this.#producers.shift()
    if (this.#producers.length < 2)
      this.#producers.push(new Producer(this.#nextId++, this.committed, this.#options))
  }

  async #consume(replicas: Replicas, readsAll: boolean): Promise<void> {
    const { monitor, random, fetchTimeoutMs } = this.#options
    const { logStartOffset = 0, highWatermark = 0 } = replicas.status(this.id) ?? {}
    if (readsAll && this.#readAllTo >= Math.max(highWatermark, this.committed.endOffset)) return
    const fetchOffset = Math.max(logStartOffset, readsAll ? 0 : highWatermark - random.upTo(20))
    const partitions = [{ ...this.id, fetchOffset, maxBytes: Infinity }]
    const [result] = await replicas.fetch({ partitions, maxBytes: Infinity, maxWaitMs: fetchTimeoutMs / 4 })
    if (result === undefined || result.error !== undefined) return
    monitor.reach.batchesConsumed += result.batches.length
    monitor.check(() => this.committed.consumed(fetchOffset, result))
    if (readsAll) this.#readAllTo = highWatermark
  }

  /** These records may be lost, which makes logs diverge. */
  #produceUnreplicated(replicas: Replicas): void {
    const batch = batchOf([{ key: 'other', value: `${this.#nextId++}:0` }])
    void replicas.append({ ...this.id, batch, acks: 1 })
  }

  #deleteRecords(replicas: Replicas): void {
    const offset = (replicas.status(this.id)?.highWatermark ?? 0) - this.#options.random.pick([0, 3, 30])
    if (offset > 0) void replicas.deleteRecords({ ...this.id, offset })
  }
}
