import { errorCode, type Offset, sleep } from '@quorate/base'
import type { EventFilter, Store, StoredEvent, StoreError } from '@quorate/store'
import { check, type Rule, Violation } from '../checks/violation.ts'
import type { ApplicationOptions, Host } from '../cluster/application.ts'
import { numberIn, tagOf, textOf } from '../text.ts'
import type { ErasureModel } from './erasure-model.ts'
import { canRead, type EventModel, type Post, type Posted, type StreamQuery } from './event-model.ts'
import type { Release } from './ledger.ts'
import { type EventType, eventTypes, type newerStreams, prefixes, streamsOf } from './streams.ts'

/** A node or a client, of any version. */
export type Streaming = Pick<Store<typeof newerStreams>, 'events' | 'subscribe' | 'execute'>

/** The process that a {@link StreamUser} runs in. */
export interface StreamProcess {
  readonly name: string
  readonly release: Release
  readonly store: Streaming
  /** The start of the history, and the offset that a read must reach. Undefined until the history is on. */
  readonly range: () => readonly [start: Offset, end: Offset] | undefined
  readonly isClient?: boolean
}

type Options = ApplicationOptions & { readonly model: EventModel; readonly erasures: ErasureModel }

const streamCount = 6
const retryMs = 200
const commands = { posted: 'post', replied: 'reply', pinned: 'pin' } as const
/** What a call or a read may fail with while nodes and disks fail. */
export const expectedErrors: ReadonlySet<string | undefined> = new Set([
  'STORE_CLOSED',
  'STORE_FAILED',
  'STORE_INDEX_FAILED',
  'STORE_INDEX_PENDING',
  'STORE_NO_LEADER',
  'STORE_OUTCOME_UNKNOWN',
  'STORE_OVERLOADED',
  'STORE_UNREACHABLE',
  'STORE_UPGRADE_PENDING',
])

/** Reads, appends to and subscribes to streams in one process, and compares every result with the model. */
export class StreamUser {
  readonly #host: Host
  readonly #options: Options
  readonly #process: StreamProcess
  readonly #subscribed: StreamQuery
  /** The subscriber has handled every event up to here. */
  #position: Offset | undefined

  constructor(host: Host, options: Options, process: StreamProcess) {
    this.#host = host
    this.#options = options
    this.#process = process
    const query = this.#someQuery()
    const everything = { streams: [[]], prefix: 'stream', types: eventTypes[process.release] }
    this.#subscribed = options.random.chance(0.4) ? everything : query
    void this.#subscribe()
  }

  /** What the subscriber has yet to receive. It may wait for a tag that the version of the leader does not give. */
  missing(leader: Release | undefined): string | undefined {
    const { model } = this.#options
    if (model.start === undefined || !hasPrefix(leader ?? 'older', this.#subscribed)) return undefined
    const [next] = model.matching(this.#subscribed, this.#position ?? model.start)
    return next && `the subscriber of ${this.#describe(this.#subscribed)} lacks the event at ${next.offset}`
  }

  /** Reads some streams and appends if they are unchanged, or repeats an earlier call of any process. */
  step(): void {
    const { random, model } = this.#options
    const range = this.#process.range()
    if (range === undefined) return
    const index = random.chance(0.3) ? model.repeatable.findIndex((post) => this.#canSend(post)) : -1
    const done = index < 0 ? this.#readAndPost(...range) : this.#post(model.repeatable.splice(index, 1)[0]!)
    done.catch((error: unknown) => this.#onError(error))
  }

  async #readAndPost(start: Offset, until: Offset): Promise<void> {
    const { random, monitor, model } = this.#options
    const { store, release, isClient } = this.#process
    const [query, backwards, skips] = [this.#someQuery(), random.chance(0.5), random.chance(0.2)]
    const after = start + Math.floor(random.pick([0, random(), 0.95]) * (until - start))
    const limit = random.pick([1, 3, 100])
    const all = model.matching(query, after, until).filter((event) => !skips || canRead(release, event))
    const due = (backwards ? all.toReversed() : all).slice(0, limit)
    const options = {
      ...optionsOf(query),
      after,
      until,
      backwards,
      limit,
      unknown: skips ? 'skip' : 'fail',
    } as const
    try {
      for await (const event of store.events(options))
        this.#compare('every node has every event', query, event, due.shift())
      this.#compare('every node has every event', query, undefined, due[0])
      monitor.reach[isClient === true ? 'clientReads' : 'streamsRead'] += 1
      if (query.prefix !== 'stream') monitor.reach.readsByNewTag += 1
    } catch (error) {
      if (skips) throw error
      this.#unreadable(error, query, due[0], backwards)
    }
    // A writer that has seen only the events that it can decode.
    const seen = all.findLast((event) => canRead(release, event))?.offset ?? after
    const unchanged = random.chance(0.8) ? { query, after: seen } : undefined
    const streams = [...new Set([...query.streams[0]!, this.#someStream()])]
    await this.#post(model.issue({ type: random.pick(eventTypes[release]), streams, unchanged }))
  }

  async #post(post: Post): Promise<void> {
    const { monitor, random, model } = this.#options
    const { id, type, streams, unchanged } = post
    const wasCommitted = model.has(post)
    const options = {
      unchanged: unchanged && { ...optionsOf(unchanged.query), after: unchanged.after },
      idempotencyKey: textOf(id, 255),
      metadata: { id },
    }
    // The repetition may race with this call, or follow the death of this process.
    if (random.chance(0.4)) model.repeatable.push(post)
    try {
      const offset = await this.#process.store.execute[commands[type]]({ id, streams: [...streams] }, options)
      monitor.check(() => model.acknowledged(post, offset))
      monitor.reach[wasCommitted ? 'keysRepeated' : 'eventsAppended'] += 1
    } catch (error) {
      if (errorCode(error) === 'STORE_RESULT_PURGED') {
        monitor.reach.resultsPurged += 1
        return monitor.check(() =>
          check(model.has(post), 'what is acknowledged is committed', () => `post ${id} is in no log`),
        )
      }
      if (errorCode(error) !== 'STORE_CONDITION_FAILED') throw error
      const { offset } = (error as StoreError).details
      const isAfterErased =
        !wasCommitted && offset === unchanged?.after && this.#options.erasures.hasErased(offset as Offset)
      if (!isAfterErased) monitor.check(() => model.conflicted(post, offset, wasCommitted))
      monitor.reach.conditionsFailed += 1
    }
  }

  /** Each process subscribes from the start of the history, so a replaced disk must get all of it. */
  async #subscribe(): Promise<void> {
    const { monitor, model } = this.#options
    for (;;) {
      await sleep(this.#host.clock, retryMs)
      const [start] = this.#process.range() ?? []
      if (start === undefined) continue
      if (model.start === undefined) monitor.reach[start > 0 ? 'historiesBegunLate' : 'historiesBegun'] += 1
      monitor.check(() => model.begins(start))
      this.#position ??= start
      try {
        while (await this.#follow());
        return
      } catch (error) {
        this.#onError(error)
        if (errorCode(error) === 'STORE_FAILED') return
      }
    }
  }

  /** @returns true after an event that this version cannot read, which the subscriber then steps over */
  async #follow(): Promise<boolean> {
    const { monitor, model } = this.#options
    const query = this.#subscribed
    let due: Posted[] = []
    const next = (): Posted | undefined =>
      (due.length > 0 ? due : (due = model.matching(query, this.#position!))).shift()
    try {
      for await (const event of this.#process.store.subscribe({
        ...optionsOf(query),
        after: this.#position!,
      })) {
        this.#compare('a subscription delivers each event once', query, event, next())
        this.#position = event.offset
        monitor.reach.eventsDelivered += 1
      }
      return false
    } catch (error) {
      this.#position = this.#unreadable(error, query, next(), false)
      return true
    }
  }

  #compare(rule: Rule, query: StreamQuery, event: StoredEvent | undefined, due: Posted | undefined): void {
    const { monitor } = this.#options
    const data = event?.data as Parameters<typeof streamsOf>[0] & { readonly isUpcast?: boolean }
    const found =
      event && `${event.type} ${String(event.metadata['id'])} in ${streamsOf(data).join()} at ${event.offset}`
    const wanted = due && `${due.type} ${due.id} in ${due.streams.join()} at ${due.offset}`
    if (event !== undefined && data.isUpcast === true) monitor.reach.eventsUpcast += 1
    monitor.check(() =>
      check(found === wanted, rule, () => `${this.#describe(query)} gave ${found}, not ${wanted}`),
    )
  }

  /** A reader must fail exactly at an event that it cannot decode. @returns that offset @throws any other `error` */
  #unreadable(error: unknown, query: StreamQuery, due: Posted | undefined, backwards: boolean): Offset {
    if (errorCode(error) !== 'STORE_EVENT_UNREADABLE') throw error
    const { monitor, model } = this.#options
    const offset = (error as StoreError).details['offset'] as number
    const isBeforeDue = due === undefined || (backwards ? offset > due.offset : offset < due.offset)
    const event = isBeforeDue ? model.untagged(0).find((each) => each.offset === offset) : due
    monitor.check(() =>
      check(
        event?.offset === offset && !canRead(this.#process.release, event),
        'only an unknown event is unreadable',
        () => `${this.#describe(query)} failed at ${offset}, and its next event is at ${due?.offset}`,
      ),
    )
    monitor.reach.eventsUnreadable += 1
    return offset
  }

  #onError(error: unknown): void {
    const { monitor } = this.#options
    if (errorCode(error) === 'STORE_UPGRADE_PENDING') monitor.reach.tagsPending += 1
    if (!this.#host.isCurrent || expectedErrors.has(errorCode(error))) return
    const what = `${this.#process.name} (${this.#process.release}): ${errorCode(error)}: ${String(error)}`
    monitor.report(new Violation('every node has every event', what, { cause: error }))
  }

  #describe(query: StreamQuery): string {
    return `${JSON.stringify(query)} on ${this.#process.name} (${this.#process.release})`
  }

  #canSend({ type, unchanged }: Post): boolean {
    const { release } = this.#process
    const known: readonly EventType[] = eventTypes[release]
    const hasTypes = [type, ...(unchanged?.query.types ?? [])].every((each) => known.includes(each))
    return hasTypes && (unchanged === undefined || hasPrefix(release, unchanged.query))
  }

  #someStream(): number {
    return numberIn(this.#options.seed, this.#options.random.upTo(streamCount))
  }

  #someQuery(): StreamQuery {
    const { random } = this.#options
    const { release } = this.#process
    const [one, other] = [this.#someStream(), this.#someStream()]
    return {
      streams: random.pick([[[one]], [[one]], [[one], [other]], [[one, other]]]),
      prefix: random.pick(prefixes[release]),
      types: random.chance(0.5)
        ? undefined
        : random.shuffled(eventTypes[release]).slice(0, 1 + random.upTo(2)),
    }
  }
}

function hasPrefix(release: Release, { prefix }: StreamQuery): boolean {
  return prefixes[release].some((own) => own === prefix)
}

function optionsOf({ streams, prefix, types }: StreamQuery): {
  readonly anyOf: readonly EventFilter<EventType>[]
} {
  return {
    anyOf: streams.map((all) => ({
      tags: all.map((stream) => tagOf(prefix, stream)),
      ...(types && { types }),
    })),
  }
}
