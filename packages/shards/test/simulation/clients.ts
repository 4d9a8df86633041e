import { errorCode, silentLogger } from '@quorate/base'
import { randomId } from '@quorate/base/internal'
import type { Run } from '../../../broker/test/shards/simulation/run.ts'
import { decodeEffects } from '../../src/built-in/format.ts'
import { connectAs } from '../../src/built-in/typed-client.ts'
import {
  type Chunks,
  encodeSnapshot,
  SnapshotDecoder,
  type SnapshotHeader,
} from '../../src/format/snapshot-stream.ts'
import { connectShards, type ShardClient, type ShardName } from '../../src/index.ts'
import { History, type Operation } from './history.ts'
import { drawMark, nameOf } from './marks.ts'
import type { Observer } from '../../../broker/test/shards/simulation/observer.ts'
import { padding } from './storage.ts'
import type { Lists } from './system.ts'
import { asPlainClient, chunksOf, drawKeys, type ListsClient, listsIn, marksIn } from './tables/definition.ts'

type Client = ShardClient<string, number, null, string[]>

/** The errors that faults explain, by operation. All but the unknown outcome and an abort promise that nothing is written. */
const expected = {
  write: /^SHARD_(UNAVAILABLE|STORAGE_FAILED|OUTCOME_UNKNOWN)$/,
  read: /^SHARD_(UNAVAILABLE|STORAGE_FAILED)$/,
  export: /^SHARD_(UNAVAILABLE|STORAGE_FAILED|TRANSFER_LOST)$/,
  import: /^SHARD_(UNAVAILABLE|STORAGE_FAILED|TRANSFER_LOST|OUTCOME_UNKNOWN)$/,
}
/** With tables, also these. */
const expectedOfCommands = /^(SHARD_(LEADERS_LOST|DISK_FULL|OUTCOME_UNKNOWN)|parity)$/
/** Of the steady load. */
const maxPending = 8
/** Between two steps of the load. */
const maxIntervalMs = 300

interface Reach {
  readonly isCutFrom?: (machine: number) => boolean
  readonly timeoutMs?: number
}

/** An export. */
interface Backup {
  readonly pieces: Chunks
  readonly header: SnapshotHeader
  readonly marks: readonly string[]
}

/** Sends requests through `connectShards`, and records their histories. Each method resolves with `undefined` after an expected error. */
export class Clients {
  /** The shards that the load uses. */
  shards: number[]
  /** A machine that the writers cannot reach. */
  onlyRead: number | undefined
  writeShare = 0.7
  /** The share of callers that give up early. */
  abortShare = 0
  /** With tables, the share of writes that refuse at one parity of the length. */
  refusalShare = 0
  readonly writer: Client
  /** Only a refusal changes its routes, so it stays with a deposed leader that responds. */
  readonly reader: Client
  /** It has the default timeout, and so outlasts a backlog. */
  readonly patient: Client
  /** With tables, the key of each shard's calls. */
  readonly keys: readonly string[]
  /** It is odd from the deletion of a topic until the next has been created. */
  era = 0
  /** When that has last happened. */
  createdMs = -Infinity
  readonly #run: Run<Lists>
  readonly #observer: Observer
  readonly #all: Pick<Client, 'close'>[] = []
  readonly #histories: History[] = []
  #serial = 0
  #pausedUntilMs = Infinity
  #isClosed = false

  constructor(run: Run<Lists>, machines: readonly number[], observer: Observer) {
    this.#run = run
    this.#observer = observer
    this.keys = run.system.hasTables ? drawKeys(run.random, run.system.shardCount) : []
    this.shards = [...run.system.names.keys()]
    this.writer = this.connect(machines, { isCutFrom: (machine) => machine === this.onlyRead })
    this.reader = this.connect(machines.toReversed())
    this.patient = this.connect(machines, { timeoutMs: 30_000 })
    this.#tick()
  }

  get pending(): number {
    return this.#histories.reduce((sum, { pending }) => sum + pending, 0)
  }

  connect(machines: readonly number[], how: Reach = {}): Client {
    const { system, random } = this.#run
    if (system.hasTables)
      return asPlainClient(
        this.connectTyped(machines, how),
        this.keys,
        random,
        () => this.refusalShare,
      ) as Client
    const client: Client = connectShards(this.#optionsOf(machines, how))
    this.#all.push(client)
    return client
  }

  connectTyped(machines: readonly number[], how: Reach = {}): ListsClient {
    const { system, random } = this.#run
    const definition = listsIn(system.shardCount, system.keepEventsMs)
    const client = connectAs(randomId(random), definition, this.#optionsOf(machines, how))
    this.#all.push(client)
    return client
  }

  historyOf(shard: number): History {
    return (this.#histories[shard] ??= new History())
  }

  /** A deleted shard's number passes to its successor. */
  forget(shard: number): void {
    this.#histories[shard] = new History()
  }

  /** Stops the load for `ms`. It begins paused. */
  pause(ms: number): void {
    this.#pausedUntilMs = this.#run.system.cluster.clock.now() + ms
  }

  /** @returns its mark */
  async write(shard: number, client = this.writer, signal = this.#drawSignal()): Promise<string | undefined> {
    const mark = this.#drawMark()
    const length = await this.#record('write', shard, [mark], (name) => client.write(name, mark, { signal }))
    return length === undefined ? undefined : mark
  }

  read(shard: number, client = this.reader): Promise<string[] | undefined> {
    return this.#record('read', shard, [], (name) => client.read(name, null, { signal: this.#drawSignal() }))
  }

  /** Sends `count` writes and reads at once. */
  send(shard: number, count: number): void {
    const { random } = this.#run
    for (let index = 0; index < count; index++) {
      if (random.chance(this.writeShare)) void this.write(shard)
      else void this.read(shard, random.chance(0.8) ? this.reader : this.writer)
    }
  }

  async export(shard: number, client = this.reader): Promise<Backup | undefined> {
    const pieces: Uint8Array[] = []
    const items: (SnapshotHeader | Uint8Array)[] = []
    const marks = await this.#record('export', shard, [], async (name) => {
      for await (const piece of client.export(name, { signal: this.#drawSignal() })) pieces.push(piece)
      items.push(...new SnapshotDecoder().push({ bytes: Buffer.concat(pieces), isLast: true }))
      const chunks = items.slice(1) as Uint8Array[]
      if (this.#run.system.hasTables) return marksIn(chunks.flatMap((chunk) => decodeEffects(chunk)!))
      return chunks.map((chunk) => Buffer.from(chunk).toString())
    })
    return marks && { pieces, header: items[0] as SnapshotHeader, marks }
  }

  /** @returns the number of its marks */
  import(shard: number, { pieces, marks }: Backup, client = this.writer): Promise<number | undefined> {
    return this.#record('import', shard, marks, async (name) => {
      await client.import(name, pieces, { signal: this.#drawSignal() })
      return marks.length
    })
  }

  /** A backup of several pieces, whose marks no other import has. */
  variantOf({ header, marks: originals }: Backup, shard = 0): Backup {
    const marks = originals.map(() => this.#drawMark())
    const chunks = this.#run.system.hasTables
      ? chunksOf(shard, this.keys, marks, this.#run.system.keepEventsMs && this.#serial)
      : marks.map((mark) => Buffer.from(mark))
    return { header, marks, pieces: encodeSnapshot(header, [padding, ...chunks]) }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.#all.map((client) => client.close()))
  }

  #optionsOf(machines: readonly number[], { isCutFrom, timeoutMs = 3_000 }: Reach) {
    const { system, random } = this.#run
    const name = `client-${this.#all.length}`
    return {
      servers: machines.map((machine) => `broker-${machine}:1`),
      transport: system.wires.transport(name, isCutFrom),
      timeoutMs,
      clock: system.clocks.of(name, system.cluster.clock),
      random,
      logger: silentLogger,
    }
  }

  #drawMark(): string {
    const { system, random } = this.#run
    const mark = drawMark(random, ++this.#serial)
    system.drawnMs.set(mark, system.cluster.clock.now())
    return mark
  }

  #drawSignal(): AbortSignal | undefined {
    const { system, random } = this.#run
    if (!random.chance(this.abortShare)) return undefined
    const caller = new AbortController()
    system.cluster.clock.setTimer(random() ** 3 * 1_000, () => caller.abort())
    return caller.signal
  }

  async #record<Result extends number | string[]>(
    kind: keyof typeof expected,
    shard: number,
    marks: readonly string[],
    request: (name: ShardName) => Promise<Result>,
  ): Promise<Result | undefined> {
    const { count, trace } = this.#observer
    const history = this.historyOf(shard)
    const name = `${kind} ${kind === 'write' ? nameOf(marks[0]!) : ++this.#serial} of shard ${shard}`
    const operation = history.begin(name, marks)
    trace?.(`${name} begins`)
    history.pending += 1
    try {
      const result = await request(this.#run.system.names[shard]!)
      history.succeed(operation, result)
      count(`${kind}s`)
      trace?.(`${name} ends at ${operation.length}`)
      return result
    } catch (error) {
      this.#fail(kind, shard, operation, error)
      return undefined
    } finally {
      history.pending -= 1
    }
  }

  #fail(kind: keyof typeof expected, shard: number, operation: Operation, error: unknown): void {
    const { violate, count, trace } = this.#observer
    const { names, passingTopic, hasTables } = this.#run.system
    const { name, marks } = operation
    const code = errorCode(error) ?? ''
    trace?.(`${name} fails with ${code}: ${String(error)}`)
    const isAborted = (error as Error).name === 'AbortError'
    const isOvertaken = code === 'SHARD_NOT_EMPTY' && this.historyOf(shard).isContested(hasTables)
    const isDeleted = code === 'SHARD_NOT_FOUND' && names[shard]!.topicName === passingTopic
    const isExpected = expected[kind].test(code) || (hasTables && expectedOfCommands.test(code))
    if (!isExpected && !isAborted && !isDeleted && !isOvertaken)
      violate(`${name} fails with ${code}: ${String(error)}`)
    operation.isRefused = code !== 'SHARD_OUTCOME_UNKNOWN' && !isAborted
    count(`${kind}s ${isAborted ? 'aborted' : operation.isRefused ? 'refused' : 'with an unknown outcome'}`)
    if (kind !== 'write' || operation.isRefused || !this.#run.system.applied.has(marks[0]!)) return
    count('orphaned writes')
    this.historyOf(shard).orphan(marks[0]!)
  }

  #tick(): void {
    if (this.#isClosed) return
    const { system, random } = this.#run
    const { clock } = system.cluster
    // With tables, the shards of one step share their requests.
    const width = system.hasTables ? random.pick([1, Infinity]) : 1
    const limit = Math.max(maxPending, this.shards.length)
    if (clock.now() >= this.#pausedUntilMs)
      for (const shard of random.shuffled(this.shards).slice(0, width))
        this.send(shard, Math.min(random.pick([1, 1, 2, 4]), limit - this.pending))
    clock.setTimer(random.between(0, maxIntervalMs), () => this.#tick())
  }
}
