/** The hosts and the network of one run, and the counting of what happens there. */
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { type Clock, type Logger, type Random, silentLogger, sleep, systemClock } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'
import type { RaftMetrics } from '@quorate/raft'
import type { StoreStatus } from '@quorate/store'
import { FrameKind, type Transport } from '@quorate/transport'
import { type MemoryNetwork, memoryNetwork, type SentFrame } from '@quorate/transport-memory'
import { type Costs, countNames, type Counts, type Setting } from './costs.ts'

export interface Ports {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

/** Uncounted work that restarts periodic timers before a step. It is given a fixed time, so that its own speed moves nothing. */
export interface Preparation {
  readonly work: () => Promise<unknown>
  readonly ms: number
}

interface Closable {
  close(): Promise<unknown>
}

interface Node extends Closable {
  status(): Promise<StoreStatus>
}

export class World {
  readonly setting: Setting
  readonly steps: Record<string, Costs> = {}
  /** For every Raft node. It counts the records and the elections. */
  readonly metrics: RaftMetrics = {
    set: (name, value) => {
      if (name === 'raft_current_epoch') this.#counts.elections = Math.max(this.#counts.elections, value)
    },
    add: (name, by) => {
      if (name === 'raft_append_records') this.#counts.records += by
    },
    record: () => undefined,
  }
  readonly #directory: string
  readonly #network: MemoryNetwork
  readonly #counts = Object.fromEntries(countNames.map((name) => [name, 0])) as Counts
  readonly #open = new Set<Closable>()
  readonly #nodes = new Set<Closable>()
  readonly #pausedUntilMs = new Map<string, number>()
  #signals: Record<string, number> = {}
  #generators = 0
  /** The host to which a frame is being sent. The network sets the timer of its arrival next. */
  #receiver = ''

  constructor(setting: Setting, directory: string) {
    this.setting = setting
    this.#directory = directory
    Math.random = seededRandom(setting.seed)
    const setTimer: Clock['setTimer'] = (delayMs, arrive) => {
      const host = this.#receiver
      this.#receiver = ''
      return this.#setTimer(host, delayMs, arrive)
    }
    this.#network = memoryNetwork({ clock: { ...systemClock, setTimer }, latencyMs: setting.roundTripMs / 2 })
    this.#network.inspect({ label: (sent) => this.#onSent(sent) })
  }

  /** Each call gives a generator of its own, so that one more draw in one component changes no other. */
  ports(host: string): Ports {
    const warn: Logger['warn'] = ({ code }: { code?: string }, message) => this.signal(code ?? message)
    return {
      clock: { ...systemClock, setTimer: (delayMs, callback) => this.#setTimer(host, delayMs, callback) },
      random: seededRandom(crc32(`${this.setting.seed} ${(this.#generators += 1)}`)),
      logger: { ...silentLogger, warn, error: warn },
    }
  }

  /** What the host `client` sends is also counted separately. */
  transport(host: string): Transport {
    return this.#network.transport(host)
  }

  path(host: string): string {
    return join(this.#directory, host)
  }

  /** Holds back the timers of `host` and the frames for it, as if its process were stopped. */
  pause(host: string, ms: number): void {
    this.#pausedUntilMs.set(host, systemClock.now() + ms)
  }

  sleep(ms: number): Promise<void> {
    return sleep(systemClock, ms)
  }

  /** Polls in steps of half a round trip, or of 1% of the time so far if that is more. */
  async until(condition: () => boolean): Promise<void> {
    const startMs = systemClock.now()
    while (!condition())
      await this.sleep(
        Math.max(this.setting.roundTripMs / 2, Math.floor((systemClock.now() - startMs) / 100)),
      )
  }

  /** Counts a frame that the host `from` has sent. */
  sent(from: string, kind: number, bytes: number): void {
    const requests = kind === FrameKind.request ? 1 : 0
    this.#counts.requests += requests
    this.#counts.bytes += bytes
    if (from !== 'client') return
    this.#counts.clientRequests += requests
    this.#counts.clientBytes += bytes
  }

  /** Counts a call of one of the user's functions. */
  called(): void {
    this.#counts.calls += 1
  }

  /** Counts a warning or problem. Texts that differ only in their numbers are the same. */
  signal(text: string): void {
    const name = text.replaceAll(/\d+/g, 'N')
    this.#signals[name] = (this.#signals[name] ?? 0) + 1
  }

  /** Records the costs of `work` on all hosts. */
  async step<Value>(
    name: string,
    work: () => Promise<Value>,
    preparations: readonly Preparation[] = [],
  ): Promise<Value> {
    const earliestMs = preparations.reduce((sum, { ms }) => sum + ms, systemClock.now())
    // The nodes of a store poll each other every second. Without a fixed phase, a faster step would move a poll into a later one.
    if (this.#nodes.size > 0) await this.sleep((1_500 - (earliestMs % 1_000)) % 1_000)
    for (const each of preparations) await Promise.all([each.work(), this.sleep(each.ms)])
    const before = { ...this.#counts, ms: systemClock.now() }
    const value = await work()
    const counts = { ...this.#counts, ms: systemClock.now() }
    for (const count of countNames) counts[count] = Math.round(10 * (counts[count] - before[count])) / 10
    const statuses = await Promise.all(Array.from(this.#nodes, (node) => (node as Node).status()))
    for (const { code } of statuses.flatMap(({ problems }) => problems)) this.signal(`problem ${code}`)
    this.steps[name] = { ...counts, signals: this.#signals }
    this.#signals = {}
    // The followers learn of the last commit, so that the next step does not pay for this one.
    await this.sleep(2 * this.setting.roundTripMs)
    return value
  }

  /** Closes `resource` at the end of the run. */
  own<Resource extends Closable>(resource: Resource): Resource {
    this.#open.add(resource)
    return resource
  }

  /** Owns `node`, and counts its problems. */
  watch<Watched extends Node>(node: Watched): Watched {
    this.#nodes.add(node)
    return this.own(node)
  }

  async close(resource: Closable): Promise<void> {
    this.#open.delete(resource)
    this.#nodes.delete(resource)
    await resource.close()
  }

  async closeAll(): Promise<void> {
    for (const resource of [...this.#open].toReversed()) await this.close(resource)
  }

  #setTimer(host: string, delayMs: number, callback: () => void): () => void {
    let cancel = systemClock.setTimer(delayMs, () => {
      const remainingMs = (this.#pausedUntilMs.get(host) ?? 0) - systemClock.now()
      if (remainingMs > 0) cancel = systemClock.setTimer(remainingMs, callback)
      else callback()
    })
    return () => cancel()
  }

  #onSent({ from, to, kind, frame }: SentFrame): undefined {
    this.#receiver = to
    this.sent(from, kind, frame.byteLength)
  }
}
