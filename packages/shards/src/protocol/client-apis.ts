/** The requests of clients. Changes, queries and results are packed values inside `bytes`. */
import { defineApi } from '@quorate/transport'
import { z } from 'zod'

export const Bytes = z.custom<Uint8Array>((given) => given instanceof Uint8Array, 'must be binary')
export const Piece = z.object({ bytes: Bytes, isLast: z.boolean() })
/** The steps of a transfer are numbered from 0, and the last one may be repeated. */
export const step = { stream: z.string().max(200), index: z.int().min(0) }

const name = { topicName: z.string().max(249), partitionId: z.int().min(0) }
/** Rights name the topic. Its id keeps a request from a later topic of that name, and from another cluster. */
const shard = { ...name, topicId: z.string().max(100) }
export type ShardAddress = z.infer<z.ZodObject<typeof shard>>

export const locateApi = defineApi({
  key: 1_100,
  name: 'LocateShard',
  versions: [
    {
      request: z.object(name),
      response: z.object({
        topicId: shard.topicId,
        count: z.int().min(1),
        leader: z.object({ id: z.int(), address: z.string() }).nullable(),
      }),
    },
  ],
})

const call = { request: z.object({ ...shard, bytes: Bytes }), response: Bytes }

export const writeApi = defineApi({ key: 1_101, name: 'WriteShard', versions: [call] })

export const readApi = defineApi({ key: 1_102, name: 'ReadShard', versions: [call] })

export const exportApi = defineApi({
  key: 1_103,
  name: 'ExportShard',
  versions: [{ request: z.object({ ...shard, ...step, maxBytes: z.int().min(1) }), response: Piece }],
})

export const importApi = defineApi({
  key: 1_104,
  name: 'ImportShard',
  versions: [{ request: z.object({ ...shard, ...step, ...Piece.shape }), response: z.null() }],
})

/** Releases the snapshot of an export that its client has abandoned. */
export const endExportApi = defineApi({
  key: 1_105,
  name: 'EndShardExport',
  versions: [{ request: z.object({ ...shard, stream: step.stream }), response: z.null() }],
})
