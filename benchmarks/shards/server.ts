/** A process that serves shards on the example's storage. */
import { controller } from '@quorate/controller'
import { change, Documents, query } from '@quorate/example-sharded-documents/documents'
import { serveShards } from '@quorate/shards'
import { openStore } from '@quorate/store'
import { readTask, serve } from '@quorate/testkit'

export interface ServerTask {
  readonly id: number
  readonly peers: Readonly<Record<number, string>>
  readonly listen: string
  readonly advertised: string
  readonly path: string
}

const { peers, ...task } = readTask() as ServerTask
const store = await openStore(controller, { peers })
const storage = await Documents.open(task.path)
const server = await serveShards({ ...task, store, change, query, storage, failed: storage.failed })
await server.broker.ready()
serve({})
