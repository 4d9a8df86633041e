import { controller } from '@quorate/controller'
import { openStore } from '@quorate/store'
import { readTask, serve } from '@quorate/testkit'
import { serveShards } from '../../src/index.ts'
import { change, MemoryStorage, query } from '../support/memory-storage.ts'

const { peers, ...task } = readTask() as {
  id: number
  peers: Record<number, string>
  listen: string
  path: string
}
const store = await openStore(controller, { peers })
const server = await serveShards({
  ...task,
  store,
  change,
  query,
  storage: new MemoryStorage(),
  watchesPeers: true,
})
await server.broker.ready()
serve({})
