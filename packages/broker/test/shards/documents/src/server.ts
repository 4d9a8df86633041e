// A document service on `openShardServer`, with its own replication over HTTP. The tests run it as real processes.
import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import { json, text } from 'node:stream/consumers'
import { crc32 } from 'node:zlib'
import { openShardServer } from '@quorate/broker'
import { openStore } from '@quorate/store'
import { z } from 'zod'
import { Change, Documents } from './documents.ts'
import { metadata, peers, sessionTimeoutMs } from './metadata.ts'
import { shardOf, urlOf } from './peers.ts'
import { Shards } from './shards.ts'

const [id = NaN, port = NaN] = process.argv.slice(2).map(Number)
const maxDocumentBytes = 65_536

await using documents = new Documents(`data-${id}`)
await using store = await openStore(metadata, { peers })
await using listener = createServer()
await once(listener.listen(port, '127.0.0.1'), 'listening')
const shards = new Shards(store, documents)
await using server = await openShardServer({
  store,
  id,
  sessionTimeoutMs,
  endPoints: [{ name: 'HTTP', host: '127.0.0.1', port }],
  maxLagMs: 2_000,
  maxCopiesPerFollower: 8,
  label: { read: () => documents.readLabel(id), write: (label) => documents.writeLabel(label) },
  publishers: [shards],
  copy: (follower, pauseWrites) => shards.copy(follower, pauseWrites),
})

const Replication = z.object({ token: z.string(), change: Change.optional() })
type Reply = readonly [status: number, body?: string, headers?: Record<string, string>]

async function serveLeader(request: IncomingMessage): Promise<Reply> {
  // The whole body is read first: inside `accept`, half a request would hold the shard.
  const { token, change } = Replication.parse(await json(request))
  return server.accept(token, async (partition) => {
    if (change !== undefined) await documents.change(shardOf(partition), change)
    return [200, (await documents.version(shardOf(partition))) ?? '']
  })
}

async function serveClient(request: IncomingMessage): Promise<Reply> {
  const [, name = '', documentId = ''] = /^\/([^/]+)\/(.+)$/.exec(request.url ?? '') ?? []
  const size = Number(request.headers['content-length'])
  if (request.method === 'PUT' && !(size <= maxDocumentBytes))
    return [413, 'send a Content-Length of at most 64 KiB']
  const body = request.method === 'PUT' ? await text(request) : undefined
  server.broker.throwIfNotServing()
  const { image } = store
  const index = image.indexes.get(name)
  const [topic] = image.topics.where({ name })
  const partition = index && topic && image.partitions.get([topic.topicId, crc32(documentId) % index.shards])
  if (partition === undefined) return [404, 'no such index']
  if (partition.leader !== id)
    return [307, '', { location: `${urlOf(image, partition.leader)}${request.url}` }]

  const shard = shardOf(partition)
  const signal = AbortSignal.timeout(10_000)
  if (body !== undefined) {
    await server.write(partition, { ...shards.put(shard, { id: documentId, text: body }), signal })
    return [204]
  }
  if (request.method !== 'GET') return [405]
  const document = await server.read(partition, () => documents.get(shard, documentId), { signal })
  return document === undefined ? [404, 'no such document'] : [200, document.text]
}

listener.on('request', (request, response) => {
  void (request.method === 'POST' ? serveLeader(request) : serveClient(request))
    .catch((error: unknown): Reply => [503, String(error)])
    .then(([status, body, headers]) => response.writeHead(status, headers).end(body))
})
await server.broker.ready()
console.log(`server ${id} runs`)
const failed = server.broker.failed.then((error) => Promise.reject(error))
await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT'), failed])
