/** A process that serves shards on the example's storage, and watches its peers. */
import { controller } from '@quorate/controller'
import { change, Documents, query } from '@quorate/example-sharded-documents/documents'
import { serveShards } from '@quorate/shards'
import { openStore } from '@quorate/store'
import { readTask, serve } from '@quorate/testkit'
import { type Link, serverOptionsOf } from './links.ts'

export interface WatchingTask {
  readonly id: number
  readonly peers: Readonly<Record<number, string>>
  readonly listen: string
  readonly path: string
  readonly link: Link
  readonly peerTimeoutMs: number | undefined
}

const { peers, link, ...task } = readTask() as WatchingTask
const store = await openStore(controller, { peers })
const storage = await Documents.open(task.path)
const options = { ...task, ...(await serverOptionsOf(link)), watchesPeers: true }
const server = await serveShards({ ...options, store, change, query, storage, failed: storage.failed })
await server.broker.ready()
serve({})
