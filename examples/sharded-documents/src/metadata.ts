import { defineController } from '@quorate/controller'
import { Again, command, refuse, table } from '@quorate/store'
import { z } from 'zod'

export const sessionTimeoutMs = 4_000

/** Short, so that a replacement is quick to watch. In production it must exceed a restart; the default is five minutes. */
const replaceAfterMs = 15_000

const controller = defineController({ sessionTimeoutMs, balancer: { replaceAfterMs } })

/** An index is a topic with a row of its own, and its shards are the partitions. */
const indexes = table(200, { name: z.string(), shards: z.int().min(1) }, { key: 'name' })

const createIndex = command(
  { ...controller.createTopics.uses, indexes },
  { ...indexes.fields, replicas: z.int().min(2) },
  (tx, { replicas, ...index }) => {
    const topic = { name: index.name, numPartitions: index.shards, replicationFactor: replicas }
    const created = controller.createTopics(tx, { topics: [topic] })
    if (created instanceof Again) throw new Error('one topic never takes several steps')
    for (const result of created.topics) if ('error' in result) return refuse(result.error, result)
    tx.indexes.set(index)
    return undefined
  },
)

export const metadata = { ...controller, indexes, createIndex }

const addresses = process.env['CONTROLLERS'] ?? '127.0.0.1:7601,127.0.0.1:7602,127.0.0.1:7603'
export const peers = Object.fromEntries(addresses.split(',').map((address, index) => [index + 1, address]))
