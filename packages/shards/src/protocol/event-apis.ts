/** The requests of subscribers. See decision 108. */
import { defineApi } from '@quorate/transport'
import { z } from 'zod'
import { isCount } from '../format/position.ts'
import { shardAddress } from './client-apis.ts'

/** The next event of a shard, and the mark of the block that has the event before it. */
export type Place = readonly [block: number, index: number, mark: number]

/** The name of the query that checks a place. */
export const checkQuery = '#events'

/** Without a place, the subscriber only asks for the end. `recordChecksum` is that of the record of the tables that it has. */
export const CheckInput = z.object({
  place: z.tuple([z.int().min(0), z.int().min(0), z.int().min(0)]).nullable(),
  recordChecksum: z.int(),
})

/** The place after the last event, and the leader's record of its tables unless the subscriber has it. */
export type Checked = readonly [end: Place, record: Uint8Array | null]

/** The first block that a subscriber wants. The mark is that of its {@link Place}. */
export type Wanted = readonly [partitionId: number, block: number, mark: number]

/** Consecutive blocks from the wanted one, or null if the subscriber must check its place. */
export type Page = readonly Uint8Array[] | null

export const maxWantedShards = 256
/** For news, and then again for the server's turn. */
export const maxWaitMs = 6_000

const areWanted = (given: unknown): boolean =>
  Array.isArray(given) &&
  given.length <= maxWantedShards &&
  given.every((one) => Array.isArray(one) && one.length === 3 && one.every(isCount))

const arePages = (given: unknown): boolean =>
  Array.isArray(given) &&
  given.every(
    (page) => page === null || (Array.isArray(page) && page.every((one) => one instanceof Uint8Array)),
  )

/** The response has a page for each of `wanted`. It is sent once one is not empty, or after `waitMs`. */
export const readEventsApi = defineApi({
  key: 1_121,
  name: 'ReadShardEvents',
  versions: [
    {
      request: z.object({
        topicName: shardAddress.topicName,
        topicId: shardAddress.topicId,
        wanted: z.custom<readonly Wanted[]>(areWanted, `must be up to ${maxWantedShards} triples of counts`),
        waitMs: z.number().min(0).max(maxWaitMs),
        maxBytes: z.int().min(1),
      }),
      response: z.custom<readonly Page[]>(arePages, 'must be lists of blocks'),
    },
  ],
})
