import { errorCode } from '@quorate/base'
import type { Run } from '../../../broker/test/shards/simulation/run.ts'
import { encodeSnapshot, SnapshotDecoder, type SnapshotHeader } from '../../src/format/snapshot-stream.ts'
import { connectShards, type ShardClient } from '../../src/index.ts'
import { History, type Operation } from './history.ts'
import type { Observer } from './observer.ts'
import { padding } from './storage.ts'
import type { Lists } from './system.ts'

type Client = ShardClient<string, number, null, string[]>

/** The errors that faults explain, by operation. All but the unknown outcome promise that nothing is written. */
const expected = {
  write: /^SHARD_(UNAVAILABLE|STORAGE_FAILED|OUTCOME_UNKNOWN)$/,
  read: /^SHARD_(UNAVAILABLE|STORAGE_FAILED)$/,
  export: /^SHARD_(UNAVAILABLE|STORAGE_FAILED|TRANSFER_LOST)$/,
  import: /^SHARD_(UNAVAILABLE|STORAGE_FAILED|TRANSFER_LOST|OUTCOME_UNKNOWN)$/,
}
const maxPending = 8
/** Between two bursts of the load. */
const maxIntervalMs = 300

/** Sends requests through `connectShards`, and records their histories. Each method resolves with `undefined` after an expected error. */
export class Clients {
  /** The shards that the load uses. */
  readonly shards: number[]
  /** A machine that the writers cannot reach. */
  onlyRead: number | undefined
  writeShare = 0.7
  pending = 0
  readonly writer: Client
  /** Only a refusal changes its routes, so it stays with a deposed leader that responds. */
  readonly reader: Client
  readonly #run: Run<Lists>
  readonly #observer: Observer
  readonly #all: Client[] = []
  readonly #histories: History[] = []
  #serial = 0
  #pausedUntilMs = Infinity
  #isClosed = false

  constructor(run: Run<Lists>, machines: readonly number[], observer: Observer) {
    this.#run = run
    this.#observer = observer
    this.shards = run.system.partitions.map(({ partitionId }) => partitionId)
    this.writer = this.connect(machines, (machine) => machine === this.onlyRead)
    this.reader = this.connect(machines.toReversed())
    this.#tick()
  }

  connect(machines: readonly number[], isCutFrom?: (machine: number) => boolean): Client {
    const { system, random } = this.#run
    const client: Client = connectShards({
      servers: machines.map((machine) => `broker-${machine}:1`),
      transport: system.wires.transport(`client-${this.#all.length}`, isCutFrom),
      timeoutMs: 3_000,
      clock: system.cluster.clock,
      random,
    })
    this.#all.push(client)
    return client
  }

  historyOf(shard: number): History {
    return (this.#histories[shard] ??= new History())
  }

  /** Stops the load for `ms`. It begins paused. */
  pause(ms: number): void {
    this.#pausedUntilMs = this.#run.system.cluster.clock.now() + ms
  }

  /** @returns its mark */
  async write(shard: number, client = this.writer): Promise<string | undefined> {
    const mark = `m${++this.#serial}`
    const length = await this.#record('write', shard, [mark], () => client.write(this.#nameOf(shard), mark))
    return length === undefined ? undefined : mark
  }

  read(shard: number, client = this.reader): Promise<string[] | undefined> {
    return this.#record('read', shard, [], () => client.read(this.#nameOf(shard), null))
  }

  /** Exports a shard, and imports the result into the unwritten shard `target`, which then joins the load. */
  async backUp(shard: number, target?: number): Promise<void> {
    const pieces: Uint8Array[] = []
    const items: (SnapshotHeader | Uint8Array)[] = []
    const marks = await this.#record('export', shard, [], async () => {
      for await (const piece of this.reader.export(this.#nameOf(shard))) pieces.push(piece)
      items.push(...new SnapshotDecoder().push({ bytes: Buffer.concat(pieces), isLast: true }))
      return items.slice(1).map((chunk) => Buffer.from(chunk as Uint8Array).toString())
    })
    if (target === undefined) return
    if (marks !== undefined && marks.length > 0) {
      const [header, ...chunks] = items as [SnapshotHeader, ...Uint8Array[]]
      const source = this.#run.random.chance(0.5) ? pieces : encodeSnapshot(header, [padding, ...chunks])
      await this.#record('import', target, marks, async () => {
        await this.writer.import(this.#nameOf(target), source)
        return marks.length
      })
    }
    this.shards.push(target)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.#all.map((client) => client.close()))
  }

  #nameOf(partitionId: number) {
    return { topicName: this.#run.system.topicName, partitionId }
  }

  async #record<Result extends number | string[]>(
    kind: keyof typeof expected,
    shard: number,
    marks: readonly string[],
    request: () => Promise<Result>,
  ): Promise<Result | undefined> {
    const { count, trace } = this.#observer
    const history = this.historyOf(shard)
    const name = `${kind} ${kind === 'write' ? marks[0] : ++this.#serial} of shard ${shard}`
    const operation = history.begin(name, marks)
    trace?.(`${name} begins`)
    this.pending += 1
    try {
      const result = await request()
      history.succeed(operation, result)
      count(`${kind}s`)
      trace?.(`${name} ends at ${operation.length}`)
      return result
    } catch (error) {
      this.#fail(kind, history, operation, error)
      return undefined
    } finally {
      this.pending -= 1
    }
  }

  #fail(kind: keyof typeof expected, history: History, operation: Operation, error: unknown): void {
    const { violate, count, trace } = this.#observer
    const { name, marks } = operation
    const code = errorCode(error) ?? ''
    trace?.(`${name} fails with ${code}: ${String(error)}`)
    if (!expected[kind].test(code)) violate(`${name} fails with ${code}: ${String(error)}`)
    operation.isRefused = code !== 'SHARD_OUTCOME_UNKNOWN'
    count(`${kind}s ${operation.isRefused ? 'refused' : 'with an unknown outcome'}`)
    if (kind !== 'write' || operation.isRefused || !this.#run.system.applied.has(marks[0]!)) return
    count('orphaned writes')
    history.orphan(marks[0]!)
  }

  #tick(): void {
    if (this.#isClosed) return
    const { system, random } = this.#run
    const { clock } = system.cluster
    const shard = random.pick(this.shards)
    const burst = clock.now() < this.#pausedUntilMs ? 0 : random.pick([1, 1, 2, 4])
    for (let index = 0; index < burst && this.pending < maxPending; index++) {
      if (random.chance(this.writeShare)) void this.write(shard)
      else void this.read(shard, random.chance(0.8) ? this.reader : this.writer)
    }
    clock.setTimer(random.between(0, maxIntervalMs), () => this.#tick())
  }
}
