import { randomBytes } from 'node:crypto'
import { z } from 'zod'
import { defineShards, shardCommand, shardEvent, shardQuery, shardTable } from '../../../../src/index.ts'
import { service } from '../definition.ts'

const counts = service.tables.find(({ name }) => name === 'counts') as ReturnType<typeof shardTable<z.ZodInt>>
const Added = shardEvent('Added', z.int())
const Filled = shardEvent('Filled', z.instanceof(Uint8Array))

export const dayMs = 86_400_000

/** The next version of `service`. Each `add` emits the new count. */
export const withEvents = (keepEventsMs = dayMs) =>
  defineShards({
    name: service.topic.name,
    shards: service.topic.numPartitions,
    commands: {
      ...service.commands,
      add: shardCommand({ counts, Added }, {}, (tx, _, { key }) => {
        const count = (tx.counts.get(key) ?? 0) + 1
        tx.counts.set(key, count)
        tx.Added(count)
        return count
      }),
      /** Its event cannot be compressed. */
      emit: shardCommand({ Filled }, { bytes: z.int() }, (tx, { bytes }) => tx.Filled(randomBytes(bytes))),
    },
    queries: { ...service.queries, all: shardQuery({ counts }, {}, (tx) => tx.counts.range()) },
    events: { Added, Filled },
    keepEventsMs,
  })
