import { setMaxListeners } from 'node:events'
import { checkedOptions, integer, matching, onlyFields, optional, withDefault } from '@quorate/base'
import { afterOthers, errorMessage } from '@quorate/base/internal'
import type { z } from 'zod'
import type { ShardCallOptions } from '../client/calls.ts'
import { EventPolls, type PollPorts } from '../client/event-polls.ts'
import { ShardError } from '../errors.ts'
import type { Place } from '../protocol/event-apis.ts'
import type { Events, ShardDefinition } from './definition.ts'
import { decodeCursor, encodeCursor, eventsIn, headerOf, origin, partsOfLabel } from './event-format.ts'
import { type Arrival, readShard, type ReaderPorts } from './event-reader.ts'
import { DeclaredTables } from './table-record.ts'
import { readValue } from './values.ts'

/** Options of `subscribe`. Its `signal` ends the iteration. */
export interface ShardSubscribeOptions extends ShardCallOptions {
  /** The last cursor of each shard, in any order. A shard without one begins at its first event. @default none */
  readonly after?: readonly (string | undefined)[] | undefined
  /** Follows only the shard with this number, and ignores the cursors of the others. @default all shards */
  readonly shard?: number | undefined
}

/** An acknowledged event of a definition with these `events`. Its `type` narrows its `data`. */
export type ShardEventOf<All extends Events = Events> = {
  [Name in keyof All]: {
    readonly type: All[Name]['name']
    readonly data: z.output<All[Name]['data']>
    /** The key of its command, or null if that has named a shard's number. */
    readonly key: string | null
    readonly shard: number
    /** Opaque ASCII text of up to 60 characters. Pass it in `after` to continue its shard with the next event. */
    readonly cursor: string
  }
}[keyof All]

export interface SubscriptionPorts extends Omit<PollPorts, 'room' | 'signal'>, Pick<ReaderPorts, 'report'> {
  /** Aborts when the client closes. */
  readonly closed: AbortSignal
  readonly readerWith: (signal: AbortSignal) => Pick<ReaderPorts, 'check' | 'routeTo'>
}

/** No request is sent while more waits for the consumer. */
const maxBufferedBytes = 1_048_576
/** What a block takes in memory beside its bytes. */
const overheadBytes = 100
/** A synchronous consumer would otherwise stop the timers and sockets of its process for a whole backlog. */
const maxTurnMs = 10
const done = { done: true, value: undefined } as const

/** Merges the shards' events for one consumer. It sends nothing before the first `next`. */
export class Subscription implements AsyncIterableIterator<ShardEventOf, undefined> {
  readonly #definition: ShardDefinition
  readonly #ports: SubscriptionPorts
  readonly #schemas: ReadonlyMap<string, z.ZodType>
  readonly #signal: AbortSignal | undefined
  readonly #stop = new AbortController()
  /** An error takes its place behind the events that have arrived before it. */
  readonly #arrivals: (Arrival | { readonly error: unknown })[] = []
  /** Undefined once it has begun. */
  #starts: ReadonlyMap<number, Place> | undefined
  #events: Iterator<ShardEventOf> = [].values()
  #bytes = 0
  #turnEndMs = -Infinity
  #nextTurn: Promise<void> | undefined
  #arrived: PromiseWithResolvers<void> | undefined
  #room: PromiseWithResolvers<void> | undefined

  /** @throws TypeError; SHARD_CLOSED */
  constructor(definition: ShardDefinition, options: ShardSubscribeOptions, ports: SubscriptionPorts) {
    const { topic, events } = definition
    const { after, shard, signal } = checkedOptions('subscribe', optionsCheck(topic.numPartitions), options)
    const places = placesOf(after, topic)
    const shards = shard === undefined ? Array(topic.numPartitions).keys() : [shard].values()
    this.#starts = new Map(shards.map((one) => [one, places.get(one) ?? origin]))
    this.#schemas = new Map(Object.values(events).map(({ name, data }) => [name, data]))
    if (this.#schemas.size === 0) throw new TypeError(`subscribe: the definition ${topic.name} has no events`)
    if (ports.closed.aborted) throw new ShardError('SHARD_CLOSED', 'the client is closed')
    this.#definition = definition
    this.#ports = ports
    this.#signal = signal
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  async next(): Promise<IteratorResult<ShardEventOf, undefined>> {
    if (this.#starts !== undefined) this.#begin(this.#starts)
    const { clock } = this.#ports
    if (clock.now() > this.#turnEndMs) this.#nextTurn ??= afterOthers().then(this.#beginTurn)
    if (this.#nextTurn !== undefined) await this.#nextTurn
    try {
      while (!this.#stop.signal.aborted) {
        const next = this.#events.next()
        if (next.done !== true) return next
        const arrival = this.#arrivals.shift()
        if (arrival === undefined) await (this.#arrived ??= Promise.withResolvers()).promise
        else if ('error' in arrival) throw arrival.error
        else this.#take(arrival)
      }
      return done
    } catch (error) {
      this.#end()
      throw error
    }
  }

  async return(): Promise<IteratorResult<ShardEventOf, undefined>> {
    this.#end()
    return done
  }

  #begin(starts: ReadonlyMap<number, Place>): void {
    const { signal } = this.#stop
    const { closed, readerWith } = this.#ports
    this.#starts = undefined
    if (closed.aborted || this.#signal?.aborted === true) return this.#end()
    setMaxListeners(0, signal)
    for (const cause of [closed, this.#signal]) cause?.addEventListener('abort', this.#end)
    const room = (): Promise<void> | undefined =>
      this.#bytes > maxBufferedBytes && !signal.aborted
        ? (this.#room ??= Promise.withResolvers()).promise
        : undefined
    const ports: ReaderPorts = {
      ...this.#ports,
      ...readerWith(signal),
      topicName: this.#definition.topic.name,
      declared: new DeclaredTables([], Object.values(this.#definition.events)),
      polls: new EventPolls({ ...this.#ports, signal, room }),
      deliver: (arrival) => {
        this.#bytes += bytesOf(arrival)
        this.#add(arrival)
      },
      signal,
    }
    for (const [shard, place] of starts)
      readShard(shard, place, ports).catch((error: unknown) => this.#add({ error }))
  }

  #add(arrival: Arrival | { readonly error: unknown }): void {
    if (!this.#stop.signal.aborted) this.#arrivals.push(arrival)
    if (this.#arrived === undefined) return
    this.#beginTurn()
    this.#arrived.resolve()
    this.#arrived = undefined
  }

  readonly #beginTurn = (): void => {
    this.#turnEndMs = this.#ports.clock.now() + maxTurnMs
    this.#nextTurn = undefined
  }

  #take(arrival: Arrival): void {
    this.#events = this.#eventsOf(arrival)
    if ((this.#bytes -= bytesOf(arrival)) > maxBufferedBytes) return
    this.#room?.resolve()
    this.#room = undefined
  }

  readonly #end = (): void => {
    this.#starts = undefined
    this.#stop.abort()
    this.#arrivals.length = 0
    for (const cause of [this.#ports.closed, this.#signal]) cause?.removeEventListener('abort', this.#end)
    for (const waiting of [this.#arrived, this.#room]) waiting?.resolve()
  };

  /** @throws SHARD_EVENT_UNREADABLE, SHARD_RESULT_INVALID */
  *#eventsOf({ shard, from, blocks, objections }: Arrival): Generator<ShardEventOf> {
    let [number, index] = from
    for (const block of blocks) {
      const { mark } = headerOf(block)
      const events = eventsIn(block)
      if (events === undefined) throw new ShardError('SHARD_RESULT_INVALID', 'the leader has sent no block')
      const objection = objections.find(({ test }) => test(block))
      if (objection !== undefined) throw this.#unreadable(shard, objection.message)
      for (; index < events.length; index++) {
        const [label, bytes] = events[index]!
        const [type, key] = partsOfLabel(label)
        const isLast = index === events.length - 1
        const cursor = encodeCursor(shard, isLast ? [number + 1, 0, mark] : [number, index + 1, mark])
        yield { type, data: this.#dataOf(shard, type, bytes), key, shard, cursor }
      }
      number += 1
      index = 0
    }
  }

  #dataOf(shard: number, type: string, bytes: Uint8Array): unknown {
    const schema = this.#schemas.get(type)
    const remedy = 'Deploy a subscriber that can read it, which continues there'
    if (schema === undefined) throw this.#unreadable(shard, `the definition has no event ${type}. ${remedy}`)
    try {
      return readValue(schema, bytes)
    } catch (cause) {
      throw this.#unreadable(shard, `${type} does not fit its schema. ${remedy}: ${errorMessage(cause)}`, {
        cause,
      })
    }
  }

  #unreadable(shard: number, why: string, options?: ErrorOptions): ShardError {
    const message = `cannot read the next event of ${this.#definition.topic.name}-${shard}: ${why}`
    return new ShardError('SHARD_EVENT_UNREADABLE', message, options)
  }
}

function optionsCheck(shards: number) {
  return onlyFields({
    after: withDefault(matching<readonly unknown[]>('an array of cursors', Array.isArray), []),
    shard: optional(integer(0, shards - 1)),
    signal: optional(matching<AbortSignal>('an AbortSignal', (given) => given instanceof AbortSignal)),
  })
}

/** @throws TypeError */
function placesOf(cursors: readonly unknown[], topic: ShardDefinition['topic']): Map<number, Place> {
  const places = new Map<number, Place>()
  for (const [index, cursor] of cursors.entries()) {
    if (cursor === undefined) continue
    const decoded = typeof cursor === 'string' ? decodeCursor(cursor) : undefined
    if (decoded === undefined || decoded.shard >= topic.numPartitions)
      throw new TypeError(`subscribe: after[${index}] is no cursor of a shard of ${topic.name}`)
    if (places.has(decoded.shard))
      throw new TypeError(
        `subscribe: after has two cursors of shard ${decoded.shard}; pass only the last one`,
      )
    places.set(decoded.shard, decoded.place)
  }
  return places
}

function bytesOf({ blocks }: Arrival): number {
  return blocks.reduce((sum, { length }) => sum + overheadBytes + length, 0)
}
