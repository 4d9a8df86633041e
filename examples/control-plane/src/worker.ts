import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type Hold, joinFleet } from '@quorate/coordination'
import { connectStore } from '@quorate/store'
import { plane } from './plane.ts'

const [id = 'worker', ...peers] = process.argv.slice(2)
const owned = new Map<string, Hold>()

await using server = createServer(({ url = '/' }, response) => {
  const hold = owned.get(url.slice(1))
  if (hold === undefined || hold.signal.aborted) response.writeHead(421).end()
  else response.end(JSON.stringify({ shard: url.slice(1), worker: id, token: hold.token }))
}).listen(0, '127.0.0.1')
await once(server, 'listening')

await using client = connectStore(plane, { peers })
await using me = await joinFleet(client, 'workers', {
  id,
  info: { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` },
  async work(shard, hold) {
    owned.set(shard, hold)
    if (!hold.signal.aborted) await once(hold.signal, 'abort')
    owned.delete(shard)
  },
})
console.log(`${me.id} is ${me.state}`)
await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')])
