import type { IncomingMessage } from 'node:http'
import { type Clock, limitRepeats, type Logger, type MetricsPort, sleep } from '@quorate/base'
import { consoleAsset, type WebConsole } from '@quorate/console'
import { Registry } from 'prom-client'
import { AccessCheck, describeCluster, type HttpSecurity, type Reply } from './access.ts'
import { type HttpListener, listen } from './listener.ts'
import { type MeasuredNode, registerNodeMetrics } from './node-metrics.ts'
import type { NodeHttpOptions } from './options.ts'
import { registerPortMetrics } from './port-metrics.ts'

/** What the monitor needs before the node has opened. */
export interface MonitorContext {
  readonly isBroker: boolean
  /** Undefined if every client may read the metrics. */
  readonly security: HttpSecurity | undefined
  readonly clock: Clock
  readonly logger: Logger
}

/** A node that has opened. */
interface WatchedNode extends Omit<MeasuredNode, 'isReady' | 'lagMs'> {
  readonly webConsole: WebConsole | undefined
  readonly ready: Promise<void>
  readonly failed: Promise<Error>
  /** Aborts when the node fails or begins to close. */
  readonly signal: AbortSignal
}

/** The probes, metrics and console of one node. It listens while the node is still loading its data, and until the node has closed. */
export interface Monitor extends HttpListener {
  /** For the `metrics` options of Raft, the store and the broker. */
  readonly metrics: MetricsPort<string, string, string>
  /** Until this is called, the node is live but not ready, and has no metrics. */
  watch(node: WatchedNode): void
}

const lagIntervalMs = 1_000
const notFound: Reply = {
  status: 404,
  body: 'not found; probes are at /livez and /readyz, and metrics at /metrics',
}

/** Opens the HTTP listener. @throws TRANSPORT_ADDRESS_IN_USE, TRANSPORT_ADDRESS_INVALID */
export async function openMonitor(options: NodeHttpOptions, context: MonitorContext): Promise<Monitor> {
  const { clock, isBroker, security } = context
  const logger = limitRepeats(context.logger, clock)
  const registry = new Registry()
  const metrics = registerPortMetrics(registry, isBroker)
  const access = new AccessCheck(
    [options.host ?? 'localhost', ...(options.allowedHosts ?? [])],
    security,
    logger,
  )
  let node: WatchedNode | undefined
  let [wasReady, hasFailed] = [false, false]
  const isReady = (): boolean => wasReady && node !== undefined && isServing(node)

  const respond = async (request: IncomingMessage): Promise<Reply> => {
    if (request.method !== 'GET' && request.method !== 'HEAD')
      return { status: 405, body: 'use GET or HEAD', headers: { allow: 'GET, HEAD' } }
    const { url = '', headers } = request
    const [path = ''] = url.split('?')
    if (path === '/livez') return probe(!hasFailed)
    if (path === '/readyz') return probe(isReady())
    const hasConsole = options.console !== false
    if (hasConsole && path.startsWith('/assets/'))
      return access.checkSite(request) ?? (await consoleAsset(path)) ?? notFound
    const isConsole = hasConsole && (path === '/' || path.startsWith('/api/'))
    if (!isConsole && path !== '/metrics') return notFound
    const viewer = await access.viewerOf(request, isConsole ? 'console' : 'GET /metrics')
    if ('status' in viewer) return viewer
    if (!isConsole && !viewer.allows(describeCluster)) {
      logger.warn({ principal: viewer.principal, host: viewer.host, path }, 'denied an HTTP request')
      return { status: 403, body: 'reading metrics requires Describe on the cluster' }
    }
    if (node === undefined || node.signal.aborted)
      return { status: 503, body: 'the node is starting or stopping' }
    const isLive = request.method === 'GET' && headers.accept === 'text/event-stream'
    if (isConsole) return node.webConsole?.respond({ url, isLive, viewer }) ?? notFound
    return { status: 200, body: await registry.metrics(), headers: { 'content-type': registry.contentType } }
  }
  const listener = await listen(options, respond, logger)
  return {
    ...listener,
    metrics,
    watch(opened) {
      node = opened
      // The node reports its own failures.
      opened.ready.then(
        () => (wasReady = true),
        () => undefined,
      )
      void opened.failed.then(() => (hasFailed = true))
      registerNodeMetrics(registry, { ...opened, isReady, lagMs: measureLag(opened, clock) })
    },
  }
}

function probe(isOk: boolean): Reply {
  return isOk ? { status: 200, body: 'ok' } : { status: 503, body: 'unavailable' }
}

function isServing({ broker, signal, store }: WatchedNode): boolean {
  if (broker?.replicas?.health().isDiskFull === true) return false
  return !signal.aborted && (broker?.serving ?? store.members.view().leaderId !== undefined)
}

/**
 * Kafka reports the age of the last record, and writes no-op records to keep it low. An idle Quorate cluster writes nothing, so the
 * node runs a read barrier instead: once one returns, the node has everything that was committed before it began.
 */
function measureLag({ signal, store }: WatchedNode, clock: Clock): () => number {
  let currentAtMs = clock.now()
  const run = async (): Promise<void> => {
    while (!signal.aborted) {
      const beganMs = clock.now()
      // A failed barrier shows as growing lag. `sleep` rejects only when the signal aborts.
      await store.barrier({ signal }).then(
        () => (currentAtMs = beganMs),
        () => undefined,
      )
      await sleep(clock, lagIntervalMs, signal).catch(() => undefined)
    }
  }
  void run()
  return () => Math.round(clock.now() - currentAtMs)
}
