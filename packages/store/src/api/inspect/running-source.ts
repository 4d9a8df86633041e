import { limitRepeats } from '@quorate/base/internal'
import { rpcClient } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { clientPages } from '../client/client-pages.ts'
import { NodeConnections } from '../client/node-connections.ts'
import { SteadyNode } from '../client/steady-node.ts'
import { type ClientOptions, parseClientOptions } from '../client/client-options.ts'
import type { EventSource } from './event-source.ts'
import { NodeReads } from './node-reads.ts'
import { Transfer } from '../../client/events/transfer.ts'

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
  const ports = { clock, logger: limitRepeats(logger, clock), timeoutMs }
  const reads = new NodeReads(new Transfer({ ...ports, ask: node.read }))
  return {
    page: clientPages(places, ask, ports, closed.signal),
    schema: (request) => reads.schema(request),
    reads,
    [Symbol.asyncDispose]() {
      closed.abort()
      return connections.close()
    },
  }
}
