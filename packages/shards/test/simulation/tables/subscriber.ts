import assert from 'node:assert/strict'
import { errorCode, sleep } from '@quorate/base'
import type { Context } from '../context.ts'
import { nameOf } from '../marks.ts'
import type { Appended, ListsClient } from './definition.ts'

/** How far a subscriber has read one shard. After `cursors()`, it knows only a range for the next index. */
interface Progress {
  readonly cursor: string | undefined
  readonly min: number
  readonly max: number
  /** The name of the last mark. */
  readonly previous: string | undefined
}

/** A search asks up to three servers, for 2 s each. */
const maxSearchMs = 6_000

/** Keeps cursors as an application does, and checks each event and each error. */
export class Subscriber {
  readonly errors: string[] = []
  readonly #context: Context
  readonly #client: ListsClient
  /** Undefined while it must take new cursors. */
  #progress: Progress[] | undefined
  /** The clients' era when it has begun to read. */
  #era: number
  #stop = new AbortController()

  constructor(context: Context, machines: readonly number[]) {
    this.#context = context
    this.#client = context.clients.connectTyped(machines)
    this.#era = context.clients.era
    this.#progress = context.clients.keys.map(() => ({ cursor: undefined, min: 0, max: 0, previous: '' }))
  }

  /** Whether it has every event of a list of this length. */
  hasRead(shard: number, length: number): boolean {
    const { min, max } = this.#progress?.[shard] ?? { min: Infinity, max: 0 }
    return min <= length && length <= max
  }

  /** @param restartShare - of the events after which it subscribes again, or pauses */
  start(restartShare = 0): void {
    this.stop()
    this.#stop = new AbortController()
    void this.#context.run.watch(this.#run(restartShare, this.#stop.signal))
  }

  stop(): void {
    this.#stop.abort()
  }

  async #run(restartShare: number, signal: AbortSignal): Promise<void> {
    const { system, random } = this.#context
    const { clock } = system.cluster
    while (!signal.aborted) {
      try {
        const progress = (this.#progress ??= await this.#takeCursors(signal))
        const after = progress.map(({ cursor }) => cursor)
        for await (const { data, key, shard, cursor } of this.#client.subscribe({ after, signal })) {
          assert.equal(key, this.#context.clients.keys[shard], 'an event has another key than its command')
          progress[shard] = this.#review(shard, progress[shard]!, data, cursor)
          if (random.chance(restartShare)) break
          if (random.chance(restartShare / 4)) await sleep(clock, random.between(0, 3_000), signal)
        }
      } catch (error) {
        if (signal.aborted && error === signal.reason) return
        this.#fail(error)
        await sleep(clock, 300)
      }
    }
  }

  /** As the manual has it: first the cursors, and then the tables. */
  async #takeCursors(signal: AbortSignal): Promise<Progress[]> {
    const { clients, profile } = this.#context
    this.#era = clients.era
    const seen = clients.keys.map((_, shard) => clients.historyOf(shard).seen)
    const cursors = await this.#client.cursors({ signal })
    const lengths = await Promise.all(
      clients.keys.map((key) => this.#client.read.length(key, {}, { signal })),
    )
    const isExact = !profile.mayLose && !this.#isReplaced
    return cursors.map((cursor, shard) => ({
      cursor,
      min: isExact ? seen[shard]! : 0,
      max: isExact ? lengths[shard]! : Infinity,
      previous: undefined,
    }))
  }

  get #isReplaced(): boolean {
    return this.#era % 2 === 1 || this.#era !== this.#context.clients.era
  }

  #review(shard: number, before: Progress, [index, mark, previous]: Appended, cursor: string): Progress {
    const { clients, observer } = this.#context
    const name = `the event of ${nameOf(mark)} in shard ${shard}`
    observer.trace?.(`a subscriber gets ${name}, at ${index}`)
    observer.count('events')
    assert(index >= before.min, `${name} is repeated`)
    assert(index <= before.max, `an event before ${name} is skipped`)
    assert.equal(previous, before.previous ?? previous, `${name} is from another history`)
    assert(clients.historyOf(shard).deliver(index, mark) || this.#isReplaced, `${name} was never written`)
    return { cursor, min: index + 1, max: index + 1, previous: nameOf(mark) }
  }

  #fail(error: unknown): void {
    const { system, profile, observer, clients } = this.#context
    const code = errorCode(error) ?? ''
    const mayBeLost = profile.mayLose || this.#isReplaced
    const explained: Record<string, boolean> = {
      SHARD_HISTORY_GONE: system.drawnMs.keys().some((mark) => system.isOld(mark)),
      SHARD_HISTORY_LOST: mayBeLost,
      // A call can share a search for the leader that has begun before the topic was created.
      SHARD_NOT_FOUND: this.#isReplaced || system.cluster.clock.now() - clients.createdMs <= maxSearchMs,
      // Those of `cursors` and of the queries.
      SHARD_UNAVAILABLE: this.#progress === undefined,
      SHARD_LEADERS_LOST: this.#progress === undefined,
    }
    if (explained[code] !== true) throw error
    observer.trace?.(`a subscriber fails with ${code}: ${String(error)}`)
    observer.count(`subscriptions that end with ${code}`)
    this.errors.push(code)
    if (code.startsWith('SHARD_HISTORY')) this.#progress = undefined
  }
}
