import { randomUUID } from 'node:crypto'
import * as emmett from '@event-driven-io/emmett'
import type {
  Event,
  EventStore,
  ReadEvent,
  ReadEventMetadataWithGlobalPosition,
} from '@event-driven-io/emmett'
import { command, event, type Store, StoreError } from '@quorate/store'
import { z } from 'zod'

type Metadata = ReadEventMetadataWithGlobalPosition

/** Emmett has no schemas, so one type holds all of its events. The name of the stream is the tag. */
const Recorded = event(
  1,
  { stream: z.string(), version: z.int(), json: z.string() },
  { tags: ({ stream }) => [stream] },
)

/** Appends events after `version`, and returns the offset of the last. */
const append = command(
  { Recorded },
  { stream: z.string(), version: z.int(), events: z.array(z.string()) },
  (tx, { stream, version, events }, at) => {
    for (const [index, json] of events.entries()) tx.Recorded({ stream, version: version + index + 1, json })
    return at.offset
  },
)

/** The definition. Open it with `history: 'permanent'`. */
export const streams = { Recorded, append }

/** Emmett's `EventStore`, with a subscription to all streams. */
export interface ReplicatedEventStore extends EventStore<Metadata> {
  /** Every event in commit order, and then each new one. To resume, pass the last processed `globalPosition` as `after`. */
  subscribe(options?: {
    readonly after?: bigint
    readonly signal?: AbortSignal
  }): AsyncIterable<ReadEvent<Event, Metadata>>
}

/** Serves Emmett's interface from any node of a store. No stream is held in memory, and every read is linearizable. */
export function eventStoreOn(store: Store<typeof streams>): ReplicatedEventStore {
  /** The last event of a stream that this node has. */
  async function headOf(stream: string): Promise<{ readonly version: number; readonly offset: number }> {
    for await (const { data, offset } of store.events({ tags: [stream], backwards: true, limit: 1 }))
      return { version: data.version, offset }
    return { version: 0, offset: 0 }
  }

  const eventStore: ReplicatedEventStore = {
    async appendToStream(stream, given, { expectedStreamVersion: expected, schema } = {}) {
      const stored = emmett.downcastRecordedMessages(given.map(withId), schema?.versioning as never)
      const events = stored.map((each) => JSON.stringify(each))
      for (let isCurrent = false; ; isCurrent = true) {
        const { version, offset } = await headOf(stream)
        // This node may be behind the one that the caller has read from.
        if (
          !isCurrent &&
          !emmett.matchesExpectedVersion(BigInt(version), expected ?? emmett.NO_CONCURRENCY_CHECK, 0n)
        ) {
          await store.barrier()
          continue
        }
        checkVersion(version, expected)
        try {
          const unchanged = { tags: [stream], after: offset }
          const last = await store.execute.append({ stream, version, events }, { unchanged })
          return {
            nextExpectedStreamVersion: BigInt(version + events.length),
            lastEventGlobalPosition: BigInt(last),
            createdNewStream: version === 0 && events.length > 0,
          }
        } catch (error) {
          // After this error, the node has the event that caused it.
          if (!(error instanceof StoreError) || error.code !== 'STORE_CONDITION_FAILED') throw error
        }
      }
    },

    async readStream(stream, { from = 0n, to, maxCount, expectedStreamVersion, schema } = {}) {
      await store.barrier()
      const end = Math.min(
        Number(to ?? Infinity),
        maxCount === undefined ? Infinity : Number(from + maxCount),
      )
      const events: ReadEvent<never, Metadata>[] = []
      let version = 0
      // The newest event has the stream's version, and the events before `from` are not needed.
      for await (const { data, offset } of store.events({ tags: [stream], backwards: true })) {
        version ||= data.version
        if (data.version <= from) break
        if (data.version <= end) events.push(eventOf(data, offset))
      }
      checkVersion(version, expectedStreamVersion)
      return {
        events: emmett.upcastRecordedMessages(events.toReversed(), schema?.versioning),
        currentStreamVersion: BigInt(version),
        streamExists: version > 0,
      }
    },

    async aggregateStream(stream, { evolve, initialState, read }) {
      const { events, currentStreamVersion, streamExists } = await eventStore.readStream(stream, read)
      const state = events.reduce((before, each) => evolve(before, each), initialState())
      return { state, currentStreamVersion, streamExists }
    },

    async streamExists(stream) {
      await store.barrier()
      return (await headOf(stream)).version > 0
    },

    async *subscribe({ after = 0n, signal } = {}) {
      for await (const { data, offset } of store.subscribe({ after: Number(after), signal }))
        yield eventOf(data, offset)
    },
  }
  return eventStore
}

function checkVersion(version: number, expected: emmett.ExpectedStreamVersion | undefined): void {
  emmett.assertExpectedVersionMatchesCurrent(BigInt(version), expected, 0n)
}

function withId(given: Event): never {
  const metadata = { messageId: randomUUID(), ...('metadata' in given ? (given.metadata as object) : {}) }
  return { ...given, kind: 'Event', metadata } as never
}

function eventOf(
  { stream, version, json }: { readonly stream: string; readonly version: number; readonly json: string },
  offset: number,
): ReadEvent<never, Metadata> {
  const read = JSON.parse(json)
  read.metadata.streamName = stream
  read.metadata.streamPosition = BigInt(version)
  read.metadata.globalPosition = BigInt(offset)
  return read as never
}
