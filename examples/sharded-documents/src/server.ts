import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import { json, text } from 'node:stream/consumers'
import { crc32 } from 'node:zlib'
import { openBroker } from '@quorate/broker'
import { openStore } from '@quorate/store'
import { Documents } from './documents.ts'
import { metadata, peers, sessionTimeoutMs } from './metadata.ts'
import { Replication, shardOf, urlOf } from './peers.ts'
import { Shards } from './shards.ts'

const [id = NaN, port = NaN] = process.argv.slice(2).map(Number)
const maxDocumentBytes = 65_536

await using documents = new Documents(`data-${id}`)
await using store = await openStore(metadata, { peers })
await using server = createServer()
const shards = new Shards(store, documents)
await using broker = await openBroker({
  store,
  id,
  sessionTimeoutMs,
  endPoints: [{ name: 'HTTP', host: '127.0.0.1', port }],
  // The id lives with the data, so the controller can tell a new disk from a restart.
  logDirs: [await documents.pinned('directory id', crypto.randomUUID())],
  publishers: [shards],
  isCaughtUp: (candidate) => shards.led.get(shardOf(candidate))?.isCaughtUp(candidate) ?? false,
})

type Reply = readonly [status: number, body?: string, headers?: Record<string, string>]

async function serveLeader(request: IncomingMessage): Promise<Reply> {
  const sent = Replication.parse(await json(request))
  if (sent.brokerEpoch !== broker.brokerEpoch || sent.leaderEpoch !== shards.followed.get(shardOf(sent)))
    return [409, 'the follower is in another epoch']
  await documents.merge(shardOf(sent), sent.documents)
  return [204]
}

async function serveClient(request: IncomingMessage): Promise<Reply> {
  const [, name = '', documentId = ''] = /^\/([^/]+)\/(.+)$/.exec(request.url ?? '') ?? []
  const size = Number(request.headers['content-length'])
  if (request.method === 'PUT' && !(size <= maxDocumentBytes))
    return [413, 'send a Content-Length of at most 64 KiB']
  const body = request.method === 'PUT' ? await text(request) : undefined
  broker.throwIfNotServing()
  const { image } = store
  const index = image.indexes.get(name)
  const [topic] = image.topics.where({ name })
  const partition = index && topic && image.partitions.get([topic.topicId, crc32(documentId) % index.shards])
  if (partition === undefined) return [404, 'no such index']
  if (partition.leader !== id)
    return [307, '', { location: `${urlOf(image, partition.leader)}${request.url}` }]

  // A publisher that is failing can be behind the broker.
  const leader = shards.led.get(shardOf(partition))
  const local = broker.partitions.get(partition.topicId, partition.partitionId)
  if (leader === undefined || leader.epoch !== local?.leaderEpoch) return [503, 'the leader is changing']
  if (body !== undefined) return leader.write(documentId, body, AbortSignal.timeout(10_000)).then(() => [204])
  if (request.method !== 'GET') return [405]
  const document = await documents.get(shardOf(partition), documentId)
  return document === undefined ? [404, 'no such document'] : [200, document.text]
}

server.on('request', (request, response) => {
  void (request.method === 'POST' ? serveLeader(request) : serveClient(request))
    .catch((error: unknown): Reply => [503, String(error)])
    .then(([status, body, headers]) => response.writeHead(status, headers).end(body))
})
await once(server.listen(port, '127.0.0.1'), 'listening')
await broker.ready()
console.log(`server ${id} runs`)
const failed = broker.failed.then((error) => Promise.reject(error))
await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT'), failed])
