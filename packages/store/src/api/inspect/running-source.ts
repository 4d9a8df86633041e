import { rpcClient } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { encodePageRequest, schemaCommand } from '../../protocol/history/pages.ts'
import { decodeRead, encodeRead } from '../../protocol/messages/read-message.ts'
import { errorOf } from '../../protocol/reply.ts'
import { clientPages } from '../client/client-pages.ts'
import { NodeConnections } from '../client/node-connections.ts'
import { SteadyNode } from '../client/steady-node.ts'
import { type ClientOptions, parseClientOptions } from '../open/options.ts'
import type { EventSource } from './event-source.ts'

/** The events of a running store. It connects at the first request. */
export function runningSource(options: ClientOptions): EventSource {
  const {
    clock,
    random,
    logger,
    commandTimeoutMs: timeoutMs,
    peers,
    clusterId,
    ...access
  } = parseClientOptions(options)
  const [places, closed] = [Object.values(peers), new AbortController()]
  const transport = access.transport ?? tcp({ clock, logger })
  const connections = new NodeConnections({
    connect: (address) => rpcClient({ ...access, transport, address, clock, random, logger }),
    clusterId,
    timeoutMs,
  })
  const ask = connections.ask.bind(connections)
  const node = new SteadyNode(places, ask)
  return {
    page: clientPages(places, ask, clock, closed.signal),
    async schema(request) {
      const reply = decodeRead(
        await node.ask(encodeRead({ command: schemaCommand, input: encodePageRequest(request) })),
      )
      if (reply.kind !== 'answered') throw errorOf(schemaCommand, reply)
      return Buffer.from(reply.answer).toString()
    },
    [Symbol.asyncDispose]() {
      closed.abort()
      return connections.close()
    },
  }
}
