import { createServer, type IncomingMessage } from 'node:http'
import { connectStore } from '@quorate/store'
import { plane } from './plane.ts'

const [port, ...peers] = process.argv.slice(2)
const client = connectStore(plane, { peers })
/** The worker of each shard, and the URL of each worker. */
const owners = new Map<string, string | undefined>()
const urls = new Map<string, string>()

async function handle({ method, url = '/' }: IncomingMessage): Promise<[status: number, body: string]> {
  const shard = url.slice(1)
  if (!/^\w{1,64}$/.test(shard)) return [400, 'a shard has a name of up to 64 letters and digits']
  if (method === 'PUT') {
    await client.execute.createShard({ id: shard })
    return [201, 'created']
  }
  if (!owners.has(shard)) return [404, 'no such shard']
  const worker = urls.get(owners.get(shard) ?? '')
  const response = worker && (await fetch(`${worker}/${shard}`, { signal: AbortSignal.timeout(2_000) }))
  // These maps may be stale, so the worker decides whether it still owns the shard.
  return response && response.ok ? [200, await response.text()] : [503, 'the shard is moving; retry']
}

const server = createServer((request, response) => {
  void handle(request)
    .catch((error: Error) => [503, error.message] as const)
    .then(([status, body]) => response.writeHead(status, { 'content-type': 'text/plain' }).end(`${body}\n`))
})

let isListening = false
for await (const { reset, rows } of client.changes({ tables: ['workers.units', 'workers.members'] })) {
  if (reset) {
    owners.clear()
    urls.clear()
  }
  for (const { key, after: unit } of rows.workers.units)
    if (unit === undefined) owners.delete(key)
    else owners.set(key, unit.owner)
  for (const { key, after: member } of rows.workers.members)
    if (member === undefined) urls.delete(key)
    else urls.set(key, member.info.url)
  if (isListening) continue
  isListening = true
  server.listen(Number(port), '127.0.0.1', () => console.log(`the router listens on port ${port}`))
}
