import assert from 'node:assert/strict'
import { seededRandom, type SeededRandom } from '@quorate/base/testing'
import t from 'tap'
import { ok, RecordCluster } from '../support/record-cluster.ts'
import { crash, readCommitted, TestProducer } from '../support/transactions.ts'

const keys = 'abcdefgh'.split('')
const brokers = [11, 12, 13]
const configs = {
  'cleanup.policy': 'compact,delete',
  'min.insync.replicas': 2,
  'delete.retention.ms': 2_000,
  'retention.ms': -1,
}

interface ModelRecord {
  readonly offset: number
  readonly text: string
  /** The producer whose open transaction holds it, or its outcome. */
  state: TestProducer | 'abort' | 'commit'
}

/** Runs random operations on a partition, and on a list of what was acknowledged. */
class Run {
  readonly records: ModelRecord[] = []
  readonly #cluster: RecordCluster
  readonly #random: SeededRandom
  readonly #producers: TestProducer[]
  /** No compaction has passed it. */
  #compactedOffset = 0

  constructor(cluster: RecordCluster, random: SeededRandom) {
    this.#cluster = cluster
    this.#random = random
    this.#producers = [1, 2, 3].map((id) => new TestProducer(cluster, id))
  }

  async step(): Promise<void> {
    const cluster = this.#cluster
    const kind = this.#random.upTo(20)
    if (kind < 9) for (let count = 1 + this.#random.upTo(8); count > 0; count--) await this.#write()
    else if (kind < 10) for (let count = 0; count < 140; count++) await this.#abortOne()
    else if (kind < 15) await this.#compact()
    else if (kind < 16) await this.#deleteRecords()
    else if (kind < 18) await this.#loseWrites()
    else await this.#restart(this.#pick(brokers))
    await cluster.untilIsr(...brokers)
    await cluster.until(() => cluster.status()!.highWatermark === cluster.status()!.logEndOffset)
  }

  async verify(): Promise<void> {
    const cluster = this.#cluster
    const { logStartOffset, lastStableOffset } = cluster.status()!
    assert.equal(lastStableOffset, Math.max(logStartOffset, this.#stableOffset))
    const from =
      logStartOffset + this.#random.upTo(2) * this.#random.upTo(lastStableOffset - logStartOffset + 1)
    const committed = this.records.filter(
      ({ offset, state }) => state === 'commit' && offset >= from && offset < lastStableOffset,
    )
    const seen = await readCommitted(cluster, { from, maxBytes: this.#pick([300, 3_000, 1e6]) })
    const isRemovable = ({ offset, text }: ModelRecord): boolean =>
      committed.some(
        (later) => later.offset > offset && later.offset < this.#compactedOffset && later.text[0] === text[0],
      )
    const expected = committed.filter(
      (record) => seen.includes(`${record.offset}:${record.text}`) || !isRemovable(record),
    )
    assert.deepEqual(
      seen,
      expected.map(({ offset, text }) => `${offset}:${text}`),
    )
  }

  get #stableOffset(): number {
    return (
      this.records.find(({ state }) => typeof state !== 'string')?.offset ??
      this.#cluster.status()!.highWatermark
    )
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.upTo(items.length)]!
  }

  async #write(): Promise<void> {
    const producer = this.#pick(this.#producers)
    const kind = this.#random.upTo(7)
    if (kind < 3) return this.#send(producer)
    if (kind < 6) return this.#end(producer, this.#pick(['abort', 'commit'] as const))
    const text = `${this.#pick(keys)}=plain`
    this.records.push({ offset: ok(await this.#cluster.append([text])).baseOffset, text, state: 'commit' })
  }

  async #abortOne(): Promise<void> {
    const producer = this.#pick(this.#producers)
    await this.#send(producer)
    await this.#end(producer, 'abort')
  }

  async #send(producer: TestProducer): Promise<void> {
    const texts = Array.from({ length: 1 + this.#random.upTo(3) }, () => `${this.#pick(keys)}=${producer.id}`)
    let result = await producer.send(texts)
    // A new replica may know the producer only from a marker.
    if (result.error === 'NOT_LEADER_OR_FOLLOWER') result = await producer.send(texts)
    const { baseOffset } = ok(result)
    this.records.push(...texts.map((text, index) => ({ offset: baseOffset + index, text, state: producer })))
  }

  /** Producer 3 uses version 2. */
  async #end(producer: TestProducer, outcome: 'abort' | 'commit'): Promise<void> {
    if (producer.id === 3) Object.assign(producer, { epoch: producer.epoch + 1, sequence: 0 })
    ok(await producer.end(outcome, { version: producer.id === 3 ? 2 : 1 }))
    for (const record of this.records) if (record.state === producer) record.state = outcome
  }

  async #compact(): Promise<void> {
    const cluster = this.#cluster
    this.#compactedOffset = this.#stableOffset
    await cluster.clock.advance(1_500)
    for (const id of brokers)
      if (this.#random.chance(0.8)) ok(await cluster.clock.settle(cluster.replicas(id).compact(cluster.id)))
  }

  async #deleteRecords(): Promise<void> {
    const cluster = this.#cluster
    const { logStartOffset, highWatermark } = cluster.status()!
    const offset = logStartOffset + this.#random.upTo(highWatermark - logStartOffset + 1)
    ok(await cluster.clock.settle(cluster.replicas().deleteRecords({ ...cluster.id, offset })))
  }

  /** The leader appends what no follower receives, and truncates it after a failover. */
  async #loseWrites(): Promise<void> {
    const cluster = this.#cluster
    const { leader } = cluster.partition
    cluster.cutOff(leader)
    for (const { id, epoch, sequence } of this.#producers) {
      const twin = Object.assign(new TestProducer(cluster, id), { epoch, sequence })
      if (this.#random.chance(0.5)) await twin.send(['a=lost'], { acks: 1 })
      const marker = { producerEpoch: epoch + 1, coordinatorEpoch: 7, timeoutMs: 1 }
      if (this.#random.chance(0.7)) await twin.end(this.#pick(['abort', 'commit'] as const), marker)
    }
    await cluster.untilLeader(...brokers.filter((id) => id !== leader))
    cluster.network.heal()
  }

  async #restart(id: number): Promise<void> {
    const cluster = this.#cluster
    await (this.#random.chance(0.5) ? cluster.stop(id) : crash(cluster, id))
    await cluster.untilIsr(...brokers.filter((other) => other !== id))
    await cluster.untilLeader(...brokers.filter((other) => other !== id))
    if (this.#random.chance(0.3)) cluster.storages.delete(id)
    for (let count = this.#random.upTo(6); count > 0; count--) await this.#write()
    await cluster.startBroker(id)
  }
}

const seeds = Number(process.env['SEEDS'] ?? 3)
for (let seed = 1; seed <= seeds; seed++)
  t.test(`a read_committed consumer sees what the model has committed, with seed ${seed}`, async (t) => {
    const cluster = await RecordCluster.create(t, brokers, configs, { compactionIntervalMs: 1e9 })
    const run = new Run(cluster, seededRandom(seed))
    for (let step = 0; step < 80; step++) {
      await run.step()
      await run.verify()
    }
    t.same(cluster.logged, [])
  })
