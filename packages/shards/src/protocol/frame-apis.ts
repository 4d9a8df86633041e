/** What the rounds of many shards send to one follower in one turn of the event loop. See decision 107. */
import { defineApi } from '@quorate/transport'
import { z } from 'zod'
import { isPosition, type Position } from '../format/position.ts'
import { Bytes } from './client-apis.ts'
import { maxTokenLength } from './replication-apis.ts'

/** One AppendGroups with one group. */
export type Append = readonly [token: string, previous: Position, group: Uint8Array]
export const maxAppends = 1_024

function isAppend(given: unknown): boolean {
  if (!Array.isArray(given) || typeof given[0] !== 'string') return false
  return given[0].length <= maxTokenLength && isPosition(given[1]) && given[2] instanceof Uint8Array
}

/** The response has a byte for each append, which is 1 if the follower has stored the group. It refuses none, and waits for no replica. */
export const appendShardsApi = defineApi({
  key: 1_116,
  name: 'AppendShards',
  versions: [
    {
      request: z.custom<readonly Append[]>(
        (given) => Array.isArray(given) && given.length <= maxAppends && given.every(isAppend),
        `must be up to ${maxAppends} appends`,
      ),
      response: Bytes,
    },
  ],
})

/** Asks a follower which process it is, and how much of the metadata it has. The first two are null unless its metadata has its registration. */
export const confirmApi = defineApi({
  key: 1_119,
  name: 'ConfirmLeader',
  versions: [
    {
      request: z.null(),
      response: z.object({
        incarnationId: z.string().nullable(),
        brokerEpoch: z.int().nullable(),
        restoredAt: z.int(),
        offset: z.int(),
      }),
    },
  ],
})
