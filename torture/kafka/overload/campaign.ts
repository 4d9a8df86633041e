import { setTimeout as sleep } from 'node:timers/promises'
import { ApiVersions } from '@quorate/kafka-protocol/messages'
import type { Outcome } from '../../runner/campaign.ts'
import { ProcessCluster, quorate, withAdmin } from '../cluster.ts'
import { Connection } from './connection.ts'
import { Batches, consume, firstPositions, partitions } from './healthy.ts'
import { PeakMemory } from './peak-memory.ts'
import { unhealthyClients } from './unhealthy.ts'

/** Options of {@link runOverload}. */
export interface OverloadOptions {
  /** Multiplies the number of clients of every kind. */
  readonly scale: number
  /** Batches that each producer sends, and their size. */
  readonly batches: number
  readonly batchBytes: number
  readonly heapMb: number
  readonly directory: string
  readonly report: (line: string) => void
}

const mebibyte = 2 ** 20
const budgetBytes = 256 * mebibyte
/** What docs/kafka/replication.md states for the memory beside the budget. */
const constantBytes = 384 * mebibyte
const connectionBytes = 256 * 1024
/** The default `request.timeout.ms` of Kafka's clients. */
const requestTimeoutMs = 30_000

/** Runs all clients at once against one broker. */
export async function runOverload(options: OverloadOptions): Promise<Outcome> {
  const { directory, report, scale } = options
  const server = quorate()
  await using cluster = await ProcessCluster.format({
    server: {
      ...server,
      start: (file) => server.start(file).toSpliced(1, 0, `--max-old-space-size=${options.heapMb}`),
    },
    directory,
    nodes: 1,
    properties: { 'quorate.memory.budget.bytes': budgetBytes, 'auto.create.topics.enable': 'false' },
  })
  cluster.start()
  await cluster.settled()
  const topics = ['backlog', 'burst', 'idle'].map((topic) => ({ topic, numPartitions: partitions }))
  await withAdmin(cluster.brokers, (admin) => admin.createTopics({ topics }))
  using memory = new PeakMemory(cluster.process(1).pid!)
  const idleBytes = memory.anonymousBytes
  using load = new Load(cluster.brokers[0]!, options)
  await load.run()
  const totalBytes = memory.totalBytes
  report('reading everything back')
  await load.verify()
  const { violations, slowestMs } = load
  if (cluster.process(1).exitCode !== null || cluster.process(1).signalCode !== null)
    return { figures: {}, violations: ['the broker has stopped', ...violations] }
  const peakBytes = memory.anonymousBytes
  const limitBytes = budgetBytes + constantBytes + load.connections * connectionBytes
  if (!(peakBytes <= limitBytes))
    violations.push(`anonymous memory reached ${peakBytes} bytes; the limit is ${limitBytes}`)
  // The time that a queue takes grows with its length.
  for (const [kind, ms] of Object.entries(slowestMs))
    if (ms > requestTimeoutMs * scale) violations.push(`a ${kind} request took ${Math.round(ms)} ms`)
  const figures = {
    connections: load.connections,
    'batches stored': load.stored,
    'batches consumed': load.consumed,
    'stalled clients closed': load.evicted,
    'slowest Produce, ms': slowestMs.Produce,
    'slowest Fetch, ms': slowestMs.Fetch,
    'slowest ApiVersions, ms': slowestMs.ApiVersions,
    'anonymous memory when idle, MiB': idleBytes / mebibyte,
    'peak anonymous memory, MiB': peakBytes / mebibyte,
    'peak with mapped files, under load, MiB': totalBytes / mebibyte,
    'limit, MiB': limitBytes / mebibyte,
  }
  return {
    figures: Object.fromEntries(Object.entries(figures).map(([name, value]) => [name, Math.round(value)])),
    violations,
  }
}

/** The clients of one run, and what they observe. */
class Load implements Disposable {
  readonly violations: string[] = []
  readonly slowestMs = { Produce: 0, Fetch: 0, ApiVersions: 0 }
  connections = 0
  stored = 0
  consumed = 0
  evicted = 0
  readonly #address: string
  readonly #options: OverloadOptions
  readonly #batches: Batches
  readonly #open: Connection[] = []
  /** The offsets of the batches that were sent, by producer and sequence. */
  readonly #sent = new Map<string, number | undefined>()
  #isOver = false

  constructor(address: string, options: OverloadOptions) {
    this.#address = address
    this.#options = options
    this.#batches = new Batches(options.batchBytes)
  }

  async run(): Promise<void> {
    const { scale, report } = this.#options
    const [bystander] = await this.#connect(1)
    const backlog = new Batches(1_000_000)
    for (let producerId = 0; producerId < partitions; producerId++)
      await backlog.produce(bystander!, { topic: 'backlog', producerId, sequence: 0, acks: -1 })
    const [producers, consumers] = [await this.#connect(500 * scale), await this.#connect(100 * scale)]
    const unhealthy = []
    for (const { count, bytes } of Object.values(unhealthyClients))
      for (const connection of await this.#connect(count * scale)) unhealthy.push({ connection, bytes })
    report(
      `${producers.length} producers, ${consumers.length} consumers, ${unhealthy.length} stalled or pipelining clients`,
    )

    for (const { connection, bytes } of unhealthy) {
      void connection.write(bytes)
      void connection.closed.then(() => (this.evicted += Number(!this.#isOver)))
    }
    using _progress = setInterval(
      () =>
        report(
          `${this.#sent.size} batches sent, ${this.consumed} consumed, ${this.evicted} stalled clients closed`,
        ),
      10_000,
    )
    const watching = this.#healthy(() => this.#watch(bystander!))
    await Promise.all([
      ...producers.map((connection, index) => this.#healthy(() => this.#produce(connection, index))),
      ...consumers.map((connection, index) => this.#healthy(() => this.#catchUp(connection, index))),
    ])
    this.#isOver = true
    await watching
    for (const { connection } of unhealthy) connection[Symbol.dispose]()
  }

  /** Checks that every batch is stored once, at the offset that was acknowledged. */
  async verify(): Promise<void> {
    await this.#healthy(async () => {
      using connection = await Connection.open(this.#address)
      const positions = firstPositions()
      for (let isAtEnd = false; !isAtEnd;) {
        const fetched = await consume(connection, 'burst', positions)
        for (const { producerId, baseSequence, baseOffset } of fetched.batches) {
          const key = `${producerId} ${baseSequence}`
          const offset = this.#sent.get(key) ?? baseOffset
          if (this.#sent.delete(key) && offset === baseOffset) this.stored++
          else this.violations.push(`batch ${key} is unexpected at offset ${baseOffset}`)
        }
        isAtEnd = fetched.isAtEnd
      }
    })
    if (this.#sent.size > 0) this.violations.push(`${this.#sent.size} batches are lost`)
  }

  [Symbol.dispose](): void {
    for (const connection of this.#open) connection[Symbol.dispose]()
  }

  /** Every tenth producer uses acks=0. */
  async #produce(connection: Connection, producerId: number): Promise<void> {
    const acks = producerId % 10 === 0 ? 0 : -1
    for (let sequence = 0; sequence < this.#options.batches; sequence++) {
      const offset = await this.#timed('Produce', () =>
        this.#batches.produce(connection, { topic: 'burst', producerId, sequence, acks }),
      )
      this.#sent.set(`${producerId} ${sequence}`, offset)
    }
    // Responses keep their order, so this one follows the appends.
    if (acks === 0) await connection.request(ApiVersions, 0, {})
  }

  /** Every fifth consumer reads at 50 Mbit/s. Together they read 5 GB, however many they are. */
  async #catchUp(connection: Connection, index: number): Promise<void> {
    if (index % 5 === 0) connection.bytesPerMs = 6_250
    const positions = firstPositions()
    for (let count = 0; count < partitions / this.#options.scale;) {
      const { batches } = await this.#timed('Fetch', () => consume(connection, 'backlog', positions))
      count += batches.length
      this.consumed += batches.length
    }
  }

  async #watch(connection: Connection): Promise<void> {
    for (; !this.#isOver; await sleep(100))
      await this.#timed('ApiVersions', () => connection.request(ApiVersions, 0, {}))
  }

  async #connect(count: number): Promise<Connection[]> {
    const connections: Connection[] = []
    while (connections.length < count) connections.push(await Connection.open(this.#address))
    this.#open.push(...connections)
    this.connections += count
    return connections
  }

  async #timed<Result>(kind: keyof Load['slowestMs'], request: () => Promise<Result>): Promise<Result> {
    const startMs = performance.now()
    const result = await request()
    this.slowestMs[kind] = Math.max(this.slowestMs[kind], performance.now() - startMs)
    return result
  }

  async #healthy(client: () => Promise<void>): Promise<void> {
    await client().catch((error: unknown) =>
      this.violations.push(`a healthy client failed: ${String(error)}`),
    )
  }
}
