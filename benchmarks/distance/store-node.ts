/** One node of a store, with the two calls over HTTP that the benchmark makes of etcd. */
import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import { json } from 'node:stream/consumers'
import { openStore } from '@quorate/store'
import { readTask, serve } from '@quorate/testkit'
import { definition } from '../store/definition.ts'

export interface NodeTask {
  readonly id: number
  readonly path: string
  readonly listen: string
  readonly peers: Readonly<Record<number, string>>
  readonly raft: { readonly pipelinesFetches: boolean; readonly fetchTimeoutMs?: number }
  readonly http: string
}

const { http, ...options } = readTask() as NodeTask
const store = await openStore(definition, options)

async function handle(request: IncomingMessage): Promise<object> {
  const row = (await json(request)) as { key: number; value: string }
  if (request.url === '/put') return { result: await store.execute.set(row) }
  await store.barrier()
  return { row: store.image.rows.get(row.key) }
}

// A failed call ends the process, and with it the benchmark.
const server = createServer(
  (request, response) => void handle(request).then((body) => response.end(JSON.stringify(body))),
)
server.keepAliveTimeout = 0
await once(server.listen(Number(http.split(':')[1]), '127.0.0.1'), 'listening')

const operations = {
  isLeader: async () =>
    (await store.members.list()).some(({ id, isLeader }) => isLeader && id === options.id),
}

export type NodeOperations = typeof operations

serve(operations)
