import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Transport } from '@quorate/transport'

/** The transport of an example in `checkout`. Without one, a site uses TCP. */
export interface ExampleTransport {
  readonly checkout: string
  /** The address of a NATS server. @default WebSockets */
  readonly nats?: string | undefined
}

/** The option `transport`, if any. @param name - of a process that listens on NATS */
export async function transportOption(
  example: ExampleTransport | undefined,
  name?: string,
): Promise<{ readonly transport?: Transport & Partial<AsyncDisposable> }> {
  if (example === undefined) return {}
  const { checkout, nats: servers } = example
  const load = (path: string) => import(pathToFileURL(join(checkout, 'examples', path)).href)
  return {
    transport:
      servers === undefined
        ? (await load('transport-websocket/src/web-socket-transport.ts')).webSocketTransport()
        : await (await load('transport-nats/src/nats-transport.ts')).openNatsTransport({ servers, name }),
  }
}
