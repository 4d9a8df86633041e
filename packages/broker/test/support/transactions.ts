import { readBatchHeader, readRecords } from '@quorate/kafka-protocol'
import type {
  Appended,
  Fetched,
  MarkerRequest,
  PartitionResult,
  TransactionalAppend,
} from '../../src/index.ts'
import { batchOf, ok, type RecordCluster, textsOf } from './record-cluster.ts'

/** A transactional producer together with its coordinator. */
export class TestProducer {
  epoch = 0
  sequence = 0
  readonly id: number
  readonly #cluster: RecordCluster

  constructor(cluster: RecordCluster, id: number) {
    this.#cluster = cluster
    this.id = id
  }

  verify(): PartitionResult<{ readonly token: object | undefined }> {
    const cluster = this.#cluster
    return cluster
      .replicas()
      .verificationFor({ ...cluster.id, producerId: this.id, producerEpoch: this.epoch })
  }

  batch(records: readonly string[], timestamp = -1): Buffer {
    const { id: producerId, epoch: producerEpoch, sequence: baseSequence } = this
    return batchOf(records, { producerId, producerEpoch, baseSequence, isTransactional: true, timestamp })
  }

  /** Verifies the transaction, unless `options` has a token, and appends the next batch. */
  async send(
    records: readonly string[],
    options: Partial<TransactionalAppend> & { readonly acks?: 1 | -1; readonly timestamp?: number } = {},
  ): Promise<PartitionResult<Appended>> {
    const { acks = -1, timestamp, ...given } = options
    const token = 'token' in given ? given.token : ok(this.verify()).token
    const transaction = { version: 1, ...given, token } as const
    const result = await this.#cluster.append(this.batch(records, timestamp), { acks, transaction })
    if (result.error === undefined) this.sequence += records.length
    return result
  }

  end(outcome: 'abort' | 'commit', fields: Partial<MarkerRequest> = {}): Promise<PartitionResult<Appended>> {
    const cluster = this.#cluster
    const marker = {
      producerId: this.id,
      producerEpoch: this.epoch,
      coordinatorEpoch: 0,
      version: 1,
    } as const
    return cluster.clock.settle(
      cluster.replicas().writeMarker({ ...cluster.id, ...marker, isCommit: outcome === 'commit', ...fields }),
    )
  }

  /** A whole transaction of one batch. */
  async transact(outcome: 'abort' | 'commit', ...records: readonly string[]): Promise<void> {
    ok(await this.send(records))
    ok(await this.end(outcome))
  }
}

export async function fetchStable(
  cluster: RecordCluster,
  fetchOffset: number,
  { maxBytes = 1e8, maxWaitMs = 0 } = {},
): Promise<PartitionResult<Fetched>> {
  const partitions = [{ ...cluster.id, fetchOffset, maxBytes }]
  const fetching = cluster.replicas().fetch({ partitions, maxBytes, maxWaitMs, upTo: 'last-stable-offset' })
  return (await cluster.clock.settle(fetching))[0]!
}

/** What a `read_committed` consumer delivers. Like kafkajs, it activates at most one abort for each record. */
export async function readCommitted(
  cluster: RecordCluster,
  { from = cluster.status()!.logStartOffset, maxBytes = 1e8 } = {},
): Promise<string[]> {
  const delivered: string[] = []
  for (let position = from; ;) {
    const { batches, abortedTransactions } = ok(await fetchStable(cluster, position, { maxBytes }))
    if (batches.length === 0) return delivered
    const [waiting, aborted] = [[...abortedTransactions!], new Set<number>()]
    for (const batch of batches) {
      const { producerId, isControl, isTransactional, baseOffset, lastOffsetDelta } = readBatchHeader(batch)
      const texts = textsOf([batch])
      for (const [index, { offset, key }] of readRecords(batch).entries()) {
        if (offset < position) continue
        if (offset >= (waiting[0]?.firstOffset ?? Infinity)) aborted.add(waiting.shift()!.producerId)
        if (isControl && key![3] === 0) aborted.delete(producerId)
        if (!isControl && !(isTransactional && aborted.has(producerId))) delivered.push(texts[index]!)
      }
      position = baseOffset + lastOffsetDelta + 1
    }
  }
}

/** The batches with records in a broker's storage, such as `3:a=1`, `4:a=2 (transactional)` and `5:marker`. */
export async function storedBatches(cluster: RecordCluster, id: number): Promise<string[]> {
  const log = await cluster.storages.get(id)!.open(`${cluster.id.topicId}-0`)
  return (await log.read(log.startOffset, Infinity)).flatMap(({ payload }) => {
    const { baseOffset, isControl, isTransactional } = readBatchHeader(payload)
    if (isControl) return [`${baseOffset}:marker`]
    return textsOf([payload]).map((text) => (isTransactional ? `${text} (transactional)` : text))
  })
}

/** Kills a broker, which therefore writes no last checkpoint. */
export async function crash(cluster: RecordCluster, id: number): Promise<void> {
  const log = await cluster.storages.get(id)!.open(`${cluster.id.topicId}-0`)
  const write = log.write.bind(log)
  log.write = async (change) =>
    change.batches || change.truncateTo !== undefined ? write(change) : undefined
  await cluster.kill(id)
  log.write = write
}
