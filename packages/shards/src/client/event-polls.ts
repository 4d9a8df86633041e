import { afterOthers, within } from '@quorate/base/internal'
import type { Address } from '@quorate/transport'
import { ShardError } from '../errors.ts'
import type { Limits } from '../limits.ts'
import {
  maxWaitMs,
  maxWantedShards,
  type Page,
  type Place,
  readEventsApi,
  type Wanted,
} from '../protocol/event-apis.ts'
import type { CallPorts } from './calls.ts'
import { patienceMs, replaced, type Route } from './routes.ts'

export interface PollPorts extends CallPorts, Pick<Limits, 'inputBytes' | 'pieceBytes'> {
  readonly signal: AbortSignal
  /** Resolves when the consumer can take more. */
  readonly room: () => Promise<void> | undefined
}

interface Asked extends PromiseWithResolvers<Page> {
  readonly route: Route
  readonly wanted: Wanted
}

/** A subscription's requests end together once in this time, so that those of a leader merge again. */
const periodMs = 5_000
/** What one shard takes in a request, at most. */
const wantedBytes = 32
const late = Symbol('late')

/** Sends the ReadShardEvents of one subscription. The shards that ask a leader in one turn of the event loop share a request. */
export class EventPolls {
  readonly #ports: PollPorts
  #asked: Asked[] = []

  constructor(ports: PollPorts) {
    this.#ports = ports
  }

  /** Resolves when this shard or another of its request has news, or after a few seconds. It fails as that request does. */
  read(route: Route, [block, , mark]: Place): Promise<Page> {
    const { promise, resolve, reject } = Promise.withResolvers<Page>()
    const wanted = [route.shard.partitionId, block, mark] as const
    if (this.#asked.push({ route, wanted, promise, resolve, reject }) === 1) void this.#sendSoon()
    return promise
  }

  async #sendSoon(): Promise<void> {
    const { room, inputBytes } = this.#ports
    await afterOthers()
    await room()
    const size = Math.min(maxWantedShards, Math.floor(inputBytes / wantedBytes))
    const byLeader = Map.groupBy(
      this.#asked.splice(0),
      ({ route }) => `${route.shard.topicId} ${route.address}`,
    )
    for (const all of byLeader.values())
      while (all.length > 0) {
        const some = all.splice(0, size)
        this.#send(some[0]!.route.address, some).catch((error: unknown) => {
          for (const { reject } of some) reject(error)
        })
      }
  }

  async #send(address: Address, all: readonly Asked[]): Promise<void> {
    const { connections, routes, clock, random, timeoutMs, pieceBytes, signal } = this.#ports
    const { topicName, topicId } = all[0]!.route.shard
    const leftMs = periodMs - (clock.now() % periodMs)
    const waitMs = leftMs < periodMs / 5 ? leftMs + periodMs : leftMs
    const request = {
      topicName,
      topicId,
      wanted: all.map(({ wanted }) => wanted),
      waitMs,
      maxBytes: pieceBytes,
    }
    const pending = connections.to(address).request(readEventsApi, request, {
      timeoutMs: Math.min(2 ** 31 - 1, Math.ceil(waitMs + maxWaitMs + timeoutMs)),
      signal,
    })
    let pages: readonly Page[] | typeof late
    while ((pages = await within(clock, patienceMs, pending, late)) === late) {
      if (all.some(({ route }) => route.hasMoved)) throw replaced()
      // A silent leader loses all its shards, so any one of them shows that.
      routes.check(all[Math.floor(random() * all.length)]!.route)
    }
    if (pages.length !== all.length)
      throw new ShardError('SHARD_RESULT_INVALID', 'the leader has sent another number of pages')
    // The leader fills a response in the order of the request, so those that have got nothing ask first.
    for (const isEmpty of [true, false])
      for (const [index, page] of pages.entries()) if (!page?.length === isEmpty) all[index]!.resolve(page)
  }
}
