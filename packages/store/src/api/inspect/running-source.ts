import { rpcClient } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { clientPages } from '../client/client-pages.ts'
import { NodeConnections } from '../client/node-connections.ts'
import { SteadyNode } from '../client/steady-node.ts'
import { type ClientOptions, parseClientOptions } from '../client/client-options.ts'
import type { EventSource } from './event-source.ts'
import { NodeReads } from './node-reads.ts'

/** The events and rows of a running store. It connects at the first request. */
export function runningSource(options: ClientOptions): EventSource & { readonly reads: NodeReads } {
  const {
    clock,
    random,
    logger,
    commandTimeoutMs: timeoutMs,
    peers,
    clusterId,
    ...access
  } = parseClientOptions(options)
  const places = Object.values(peers)
  const closed = new AbortController()
  const transport = access.transport ?? tcp({ clock, logger })
  const connections = new NodeConnections({
    connect: (address) => rpcClient({ ...access, transport, address, clock, random, logger }),
    clusterId,
    timeoutMs,
  })
  const ask = connections.ask.bind(connections)
  const node = new SteadyNode(places, ask)
  const reads = new NodeReads((message) => node.ask(message))
  return {
    page: clientPages(places, ask, clock, closed.signal),
    schema: (request) => reads.schema(request),
    reads,
    [Symbol.asyncDispose]() {
      closed.abort()
      return connections.close()
    },
  }
}
