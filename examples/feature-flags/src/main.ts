/**
 * Run `node main.ts --path data --port 8080`. For one of three nodes, add `--id 1 --peer 1=HOST:PORT --peer 2=... --peer
 * 3=...`.
 */
import { createServer } from 'node:http'
import { parseArgs } from 'node:util'
import { openStore } from '@quorate/store'
import { definition } from './flags.ts'
import { httpApi } from './http-api.ts'

const { values } = parseArgs({
  options: {
    path: { type: 'string', default: 'data' },
    port: { type: 'string', default: '8080' },
    id: { type: 'string' },
    peer: { type: 'string', multiple: true, default: [] },
  },
})
const { path, port, id, peer } = values
const peers = Object.fromEntries(peer.map((entry) => entry.split('=')))

const store = await openStore(definition, id === undefined ? { path } : { path, id: Number(id), peers })
const server = createServer(httpApi(store)).listen(Number(port), '127.0.0.1')
server.on('listening', () =>
  console.log(`flags at http://127.0.0.1:${(server.address() as { port: number }).port}/flags`),
)
void store.failed.then((error) => Promise.reject(error))

process.once('SIGTERM', () => {
  server.closeAllConnections()
  server.close()
  void store.close()
})
