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
  readonly hasEvents?: boolean | undefined
  readonly link?: Link
  readonly peerTimeoutMs?: number | undefined
}

const { peers, shards, hasEvents, link = 'tcp', ...task } = readTask() as ServerTask
// The last release runs this file too, and has no events.
const definitionOf = hasEvents ? (await import('./event-definition.ts')).notesIn : valuesIn
const store = await openStore(controller, { peers })
const server = await (shards === undefined
  ? Documents.open(task.path).then((storage) =>
      serveShards({ ...task, store, change, query, storage, failed: storage.failed }),
    )
  : serveDefinition(definitionOf(shards), { ...task, ...(await serverOptionsOf(link)), store }))
await server.broker.ready()
serve({})
