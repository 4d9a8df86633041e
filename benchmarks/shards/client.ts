/** A process with the controller and the clients. */
import { randomBytes } from 'node:crypto'
import { silentLogger } from '@quorate/base'
import { controller } from '@quorate/controller'
import { connectDefinition, connectShards, type ConnectShardsOptions } from '@quorate/shards'
import { openStore } from '@quorate/store'
import { readTask, serve } from '@quorate/testkit'
import { tcp } from '@quorate/transport-tcp'
import { closedLoop } from '../quorum/closed-loop.ts'
import { valuesIn } from './definition.ts'
import { timeoutMs, type Work } from './work.ts'

export interface ClientTask {
  readonly peers: Readonly<Record<number, string>>
  readonly path: string
  /** Where the client reaches each advertised address. */
  readonly routes: Readonly<Record<string, string>>
  /** Of the definition. Without it, the servers have one shard on the example's storage. */
  readonly shards: number | undefined
}

const { peers, path, routes, shards } = readTask() as ClientTask
const voter = await openStore(controller, { id: 1, peers, path, logger: silentLogger })
await voter.execute.beginCluster({ clusterId: 'benchmark' })
const transport = tcp()
const options: ConnectShardsOptions = {
  servers: Object.keys(routes),
  timeoutMs,
  transport: { ...transport, connect: (address, how) => transport.connect(routes[address]!, how) },
}
const definition = valuesIn(shards ?? 1)
const shard = { topicName: definition.topic.name, partitionId: 0 }
const plain = connectShards(options)
const clients = [connectDefinition(definition, options)]
let exported: Uint8Array[] = []

async function createTopic(): Promise<void> {
  await voter.execute.createTopics({ topics: [definition.topic] })
}

function call(work: Work, caller: number, id: string, text: string): Promise<unknown> {
  if (shards === undefined) return work.reads ? plain.read(shard, { id }) : plain.write(shard, { id, text })
  const client = (clients[work.hasOwnClients ? caller : 0] ??= connectDefinition(definition, options))
  const how = work.hasSignals ? { signal: new AbortController().signal } : undefined
  if (work.fillRows) return client.execute.fill(id, { text, rows: work.fillRows })
  if (work.rangeRows) return client.read.list(id, { limit: work.rangeRows })
  return work.reads ? client.read.get(id, {}, how) : client.execute.put(id, { text }, how)
}

async function msOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  await work()
  return performance.now() - startMs
}

const operations = {
  createTopic,
  async load(work: Work) {
    const { keys, isSkewed, inFlight, valueBytes } = work
    const text = randomBytes(valueBytes / 2).toString('hex')
    if (work.fillRows === undefined)
      return closedLoop(work, (_, caller) => {
        const key = isSkewed ? keys ** Math.random() - 1 : keys * Math.random()
        return call(work, caller, `key-${Math.floor(key)}`, text)
      })
    const unwritten = Array.from({ length: keys }).keys()
    const fill = async (): Promise<void> => {
      for (const key of unwritten) await call(work, 0, `key-${key}`, text)
    }
    await Promise.all(Array.from({ length: inFlight }, fill))
    return { commitsPerSecond: 0, p50Ms: 0, p99Ms: 0 }
  },
  exportMs: () => msOf(async () => (exported = await Array.fromAsync(clients[0]!.export(0)))),
  /** Replaces the topic, and imports the last export. */
  async importMs() {
    await voter.execute.deleteTopics({ topics: [{ name: shard.topicName }] })
    await createTopic()
    await clients[0]!.close()
    const client = (clients[0] = connectDefinition(definition, { ...options, timeoutMs: 60_000 }))
    // The servers delete the earlier replicas meanwhile.
    await new Promise((resolve) => setTimeout(resolve, 3_000))
    return msOf(() => client.import(0, exported))
  },
}

export type ClientOperations = typeof operations

serve(operations)
