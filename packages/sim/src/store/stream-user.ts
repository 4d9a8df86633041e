import { errorCode, type Offset, sleep } from '@quorate/base'
import type { EventFilter, Store, StoredEvent } from '@quorate/store'
import { check, type Rule, Violation } from '../checks/violation.ts'
import type { ApplicationOptions, Host } from '../cluster/application.ts'
import type { EventModel, Post, Posted, Streams } from './event-model.ts'
import type { streamParts } from './ledger.ts'

type Streaming = Pick<Store<typeof streamParts>, 'events' | 'subscribe' | 'offset' | 'historyStart'> & {
  readonly execute: Pick<Store<typeof streamParts>['execute'], 'post'>
}

const streamCount = 6
const retryMs = 200
/** What a call or a read may fail with while nodes and disks fail. */
const expected: ReadonlySet<string | undefined> = new Set([
  'STORE_CLOSED',
  'STORE_FAILED',
  'STORE_INDEX_FAILED',
  'STORE_INDEX_PENDING',
  'STORE_NO_LEADER',
  'STORE_OUTCOME_UNKNOWN',
  'STORE_OVERLOADED',
  'STORE_UPGRADE_PENDING',
])

/** Reads, appends to and subscribes to streams in one process, and compares every result with the model. */
export class StreamUser {
  readonly #host: Host
  readonly #store: Streaming
  readonly #model: EventModel
  readonly #options: ApplicationOptions
  readonly #subscribed: Streams
  readonly #prefixes: readonly string[]
  /** The subscriber has handled every event up to here. */
  #position: Offset | undefined

  /** @param prefixes - of the tags that this process gives each stream. Every version has the first */
  constructor(
    host: Host,
    store: Streaming,
    model: EventModel,
    options: ApplicationOptions,
    prefixes: readonly string[],
  ) {
    this.#prefixes = prefixes
    this.#host = host
    this.#store = store
    this.#model = model
    this.#options = options
    this.#subscribed = options.random.chance(0.5) ? [[]] : this.#someStreams()
    void this.#subscribe()
  }

  /** What the subscriber has yet to receive. */
  get missing(): string | undefined {
    const { node } = this.#host
    const { start } = this.#model
    // A node cannot index the damaged part of its log.
    if (start === undefined || node.disk.hasDamage) return undefined
    const [next] = this.#model.matching(this.#subscribed, this.#position ?? start)
    return next && `the subscriber on node ${node.id} lacks the event at ${next.offset}`
  }

  /** Reads some streams and appends if they are unchanged, or repeats an earlier call of any node. */
  step(): void {
    const { random } = this.#options
    const start = this.#store.historyStart
    if (start === undefined) return
    const repeated = random.chance(0.3) ? this.#model.repeatable.shift() : undefined
    const done = repeated === undefined ? this.#readAndPost(start) : this.#post(repeated)
    done.catch((error: unknown) => this.#onError(error))
  }

  async #readAndPost(start: Offset): Promise<void> {
    const { random, monitor } = this.#options
    const [streams, until, backwards] = [this.#someStreams(), this.#store.offset, random.chance(0.5)]
    const after = start + Math.floor(random.pick([0, random(), 0.95]) * (until - start))
    const limit = random.pick([1, 3, 100])
    const read: StoredEvent[] = []
    for await (const event of this.#store.events({
      ...queryOf(streams, random.pick(this.#prefixes)),
      after,
      until,
      backwards,
      limit,
    }))
      read.push(event)
    const all = this.#model.matching(streams, after, until)
    this.#compare('every node has every event', read, (backwards ? all.toReversed() : all).slice(0, limit))
    monitor.reach.streamsRead += 1
    const unchanged = random.chance(0.8) ? { streams, after: all.at(-1)?.offset ?? after } : undefined
    const written = [...new Set([...streams[0]!, random.upTo(streamCount)])]
    await this.#post(this.#model.issue(written, unchanged))
  }

  async #post(post: Post): Promise<void> {
    const { monitor, random } = this.#options
    const { id, streams, unchanged } = post
    const wasCommitted = this.#model.has(post)
    const options = {
      unchanged: unchanged && {
        ...queryOf(unchanged.streams, random.pick(this.#prefixes)),
        after: unchanged.after,
      },
      idempotencyKey: String(id),
      metadata: { id },
    }
    // The repetition may race with this call, or follow the death of this process.
    if (random.chance(0.4)) this.#model.repeatable.push(post)
    try {
      const offset = await this.#store.execute.post({ id, streams: [...streams] }, options)
      monitor.check(() => this.#model.acknowledged(post, offset))
      monitor.reach[wasCommitted ? 'keysRepeated' : 'eventsAppended'] += 1
    } catch (error) {
      if (errorCode(error) !== 'STORE_CONDITION_FAILED') throw error
      monitor.check(() => this.#model.conflicted(post, wasCommitted))
      monitor.reach.conditionsFailed += 1
    }
  }

  /** Each process subscribes from the start of the history, so a replaced disk must get all of it. */
  async #subscribe(): Promise<void> {
    const { monitor } = this.#options
    for (;;) {
      await sleep(this.#host.clock, retryMs)
      const start = this.#store.historyStart
      if (start === undefined) continue
      if (this.#model.start === undefined)
        monitor.reach[start > 0 ? 'historiesBegunLate' : 'historiesBegun'] += 1
      monitor.check(() => this.#model.begins(start))
      try {
        const after = (this.#position ??= start)
        const due: Posted[] = []
        for await (const event of this.#store.subscribe({
          ...queryOf(this.#subscribed, this.#prefixes[0]!),
          after,
        })) {
          if (due.length === 0) due.push(...this.#model.matching(this.#subscribed, this.#position))
          this.#compare('a subscription delivers each event once', [event], due.splice(0, 1))
          this.#position = event.offset
          monitor.reach.eventsDelivered += 1
        }
        return
      } catch (error) {
        this.#onError(error)
        if (errorCode(error) === 'STORE_FAILED') return
      }
    }
  }

  #compare(rule: Rule, read: readonly StoredEvent[], due: readonly Posted[]): void {
    const found = read.map(({ offset, metadata }) => `${String(metadata['id'])}@${offset}`).join(' ')
    const wanted = due.map(({ offset, id }) => `${id}@${offset}`).join(' ')
    this.#options.monitor.check(() =>
      check(found === wanted, rule, () => `node ${this.#host.node.id} has [${found}], not [${wanted}]`),
    )
  }

  #onError(error: unknown): void {
    if (!this.#host.isCurrent || expected.has(errorCode(error))) return
    const what = `node ${this.#host.node.id}: ${String(error)}`
    this.#options.monitor.report(new Violation('every node has every event', what, { cause: error }))
  }

  #someStreams(): Streams {
    const { random } = this.#options
    const [one, other] = [random.upTo(streamCount), random.upTo(streamCount)]
    return random.pick([[[one]], [[one]], [[one], [other]], [[one, other]]])
  }
}

function queryOf(streams: Streams, prefix: string): { readonly anyOf: readonly EventFilter<'posted'>[] } {
  return {
    anyOf: streams.map((all) => ({ tags: all.map((stream) => `${prefix}:${stream}`), types: ['posted'] })),
  }
}
