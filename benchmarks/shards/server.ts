/** A process that serves shards from a definition, or on the example's storage. */
import { controller } from '@quorate/controller'
import { change, Documents, query } from '@quorate/example-sharded-documents/documents'
import { serveDefinition, serveShards } from '@quorate/shards'
import { openStore } from '@quorate/store'
import { readTask, serve } from '@quorate/testkit'
import { valuesIn } from './definition.ts'
import { type Link, serverOptionsOf } from './links.ts'

export interface ServerTask {
  readonly id: number
  readonly peers: Readonly<Record<number, string>>
  readonly listen: string
  readonly advertised?: string
  readonly path: string
  /** Of the definition. Without it, the server has the example's storage. */
  readonly shards?: number | undefined
  readonly link?: Link
  readonly peerTimeoutMs?: number | undefined
}

const { peers, shards, link = 'tcp', ...task } = readTask() as ServerTask
const store = await openStore(controller, { peers })
const server = await (shards === undefined
  ? Documents.open(task.path).then((storage) =>
      serveShards({ ...task, store, change, query, storage, failed: storage.failed }),
    )
  : serveDefinition(valuesIn(shards), { ...task, ...(await serverOptionsOf(link)), store }))
await server.broker.ready()
serve({})
