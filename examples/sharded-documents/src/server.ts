import { once } from 'node:events'
import { serveShards } from '@quorate/shards'
import { openStore } from '@quorate/store'
import { change, Documents, query } from './documents.ts'
import { metadata, peers, sessionTimeoutMs } from './metadata.ts'

const [id = NaN, port = NaN] = process.argv.slice(2).map(Number)
const path = `data-${id}`
const print = (_fields: object, message: string): void => console.log(message)

await using storage = await Documents.open(path)
await using store = await openStore(metadata, { peers })
await using server = await serveShards({
  store,
  id,
  path,
  listen: `127.0.0.1:${port}`,
  change,
  query,
  storage,
  failed: storage.failed,
  sessionTimeoutMs,
  watchesPeers: true,
  logger: { debug: () => undefined, info: print, warn: print, error: print },
})
await server.broker.ready()
console.log(`server ${id} runs`)
const failed = server.broker.failed.then((error) => Promise.reject(error))
// Closing waits for every call of the storage, and one may hang.
const limitExit = (): void => void setTimeout(() => process.exit(1), 30_000).unref()
await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT'), failed]).finally(limitExit)
