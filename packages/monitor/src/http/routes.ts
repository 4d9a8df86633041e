import type { IncomingMessage } from 'node:http'
import type { Logger } from '@quorate/base'
import type { WebConsole } from '../web/web-console.ts'
import { onCluster } from '../web/viewer.ts'
import { AccessCheck, type HttpSecurity, type Reply } from './access.ts'
import { type HttpListener, listen } from './listener.ts'
import type { HttpOptions } from './options.ts'

/** What the routes read of a Kafka node or a store. */
export interface Served {
  isLive(): boolean
  isReady(): boolean
  /** Undefined if no client has to log in. */
  security(): HttpSecurity | undefined
  /** Why the console's pages refuse a client that has not logged in, if they all do. */
  consoleRefusal?(): string | undefined
  asset(path: string): Promise<Reply | undefined>
  /** Undefined while the node starts or stops. */
  running(): { readonly webConsole: WebConsole | undefined; metrics(): Promise<Reply> } | undefined
}

const notFound: Reply = {
  status: 404,
  body: 'not found; probes are at /livez and /readyz, and metrics at /metrics',
}

export const notRunning: Reply = { status: 503, body: 'the node is starting or stopping' }

/** Serves the probes, the metrics and the console. @throws TRANSPORT_ADDRESS_IN_USE, TRANSPORT_ADDRESS_INVALID */
export function serveRoutes(options: HttpOptions, served: Served, logger: Logger): Promise<HttpListener> {
  const access = new AccessCheck([options.host ?? 'localhost', ...(options.allowedHosts ?? [])], logger)
  const respond = async (request: IncomingMessage): Promise<Reply> => {
    if (request.method !== 'GET' && request.method !== 'HEAD')
      return { status: 405, body: 'use GET or HEAD', headers: { allow: 'GET, HEAD' } }
    const { url = '', headers } = request
    const [path = ''] = url.split('?')
    if (path === '/livez') return probe(served.isLive())
    if (path === '/readyz') return probe(served.isReady())
    const hasConsole = options.console !== false
    if (hasConsole && path.startsWith('/assets/'))
      return access.checkSite(request) ?? (await served.asset(path)) ?? notFound
    const isConsole = hasConsole && (path === '/' || path.startsWith('/api/'))
    if (!isConsole && path !== '/metrics') return notFound
    // Both are read at once, so that a store is never served under the security of the one before it.
    const [security, node] = [served.security(), served.running()]
    const viewer = await access.viewerOf(request, isConsole ? 'console' : 'GET /metrics', security)
    if ('status' in viewer) return viewer
    if (!isConsole && !viewer.allows(onCluster('describe'))) {
      logger.warn({ principal: viewer.principal, host: viewer.host, path }, 'denied an HTTP request')
      return { status: 403, body: 'reading metrics requires Describe on the cluster' }
    }
    const refusal = isConsole && viewer.principal === undefined ? served.consoleRefusal?.() : undefined
    if (refusal !== undefined) return { status: 403, body: refusal }
    if (node === undefined) return notRunning
    const isLive = request.method === 'GET' && headers.accept === 'text/event-stream'
    return isConsole ? (node.webConsole?.respond({ url, isLive, viewer }) ?? notFound) : node.metrics()
  }
  return listen(options, respond, logger)
}

function probe(isOk: boolean): Reply {
  return isOk ? { status: 200, body: 'ok' } : { status: 503, body: 'unavailable' }
}
