import { errorCode, type Logger, systemClock } from '@quorate/base'
import { limitRepeats, tlsTraitsOf } from '@quorate/base/internal'
import type { StoreMonitor } from '@quorate/store'
import { type MonitoredStore, type MonitorPort, monitorPort } from '@quorate/store/internal'
import { z } from 'zod'
import type { HttpSecurity } from './http/access.ts'
import type { HttpOptions } from './http/options.ts'
import { notRunning, type Served, serveRoutes } from './http/routes.ts'
import { StoreRegistry } from './metrics/store-metrics.ts'
import { securityOf } from './store/security.ts'
import { storePages } from './store/views.ts'
import { assetsOf } from './web/assets.ts'
import { LiveConsole } from './web/web-console.ts'

/** Options of {@link openMonitor}. */
export interface MonitorOptions extends HttpOptions {}

/** The HTTP listener of one store. Pass it to `openStore` as `monitor`. */
export interface Monitor extends StoreMonitor, AsyncDisposable {
  /** `host:port`, with the port that the system has chosen for 0. */
  readonly address: string
  /** Makes the store not `ready` for good, before the process stops. `/readyz` fails, so load balancers stop sending requests, and no other node counts this one as a spare voter. */
  drain(): void
  /** Stops listening and drops all connections. It leaves the store open. Idempotent. */
  close(): Promise<void>
}

/** A store, from when it begins to open. */
interface Watched {
  readonly store: MonitoredStore
  readonly security: HttpSecurity | undefined
  readonly webConsole: LiveConsole | undefined
  isOpen: boolean
  hasFailed: boolean
}

const schema = z.strictObject({
  host: z.string().min(1).optional(),
  port: z.int().min(0).max(65_535),
  allowedHosts: z.array(z.string().min(1)).optional(),
  console: z.boolean().optional(),
  tls: z
    .strictObject({
      credentials: z.custom((given) => given !== undefined && given !== null, 'is required'),
      minVersion: z.enum(['TLSv1.2', 'TLSv1.3']).optional(),
    })
    .optional(),
})

const asset = assetsOf(() => import('#bundle').then(({ bundleAssets }) => bundleAssets()))

/**
 * Serves `/livez`, `/readyz`, `/metrics` and a read-only console over HTTP. Open it before the store, so that probes succeed during a
 * long start.
 *
 *     await using monitor = await openMonitor({ port: 9404 })
 *     await using store = await openStore(shop, { path: './shop', monitor })
 *
 * `/livez` fails only after `store.failed`, and `/readyz` follows `status().ready`. With `tls`, or for a store with an `authorization`,
 * the other paths need a login that one of the store's listeners accepts, and the store's rights apply. Otherwise the console shows
 * rows and events only if `host` is a loopback address. It logs to the store's `logger`.
 *
 * @throws TRANSPORT_ADDRESS_IN_USE, TRANSPORT_ADDRESS_INVALID; TypeError for invalid options
 */
export async function openMonitor(given: MonitorOptions): Promise<Monitor> {
  const { error } = schema.safeParse(given)
  if (error !== undefined) throw new TypeError(`openMonitor: ${z.prettifyError(error)}`)
  const [options, registry] = [{ ...given }, new StoreRegistry()]
  let [watched, isClosed]: [Watched | undefined, boolean] = [undefined, false]
  const log =
    (level: 'debug' | 'info' | 'warn' | 'error'): Logger['info'] =>
    (fields, message) =>
      watched?.store.logger[level](fields, message)
  const logger = limitRepeats(
    { debug: log('debug'), info: log('info'), warn: log('warn'), error: log('error') },
    systemClock,
  )
  const served: Served = {
    isLive: () => watched?.hasFailed !== true,
    isReady: () => watched?.store.isReady() === true,
    security: () => watched?.security,
    asset,
    running() {
      // A store that has failed still has a status, which says why.
      if (watched === undefined || !(watched.isOpen || watched.hasFailed)) return undefined
      const { store, webConsole } = watched
      const orNotRunning = (failure: unknown) =>
        ['NODE_NOT_READY', 'STORE_CLOSED'].includes(errorCode(failure) ?? '')
          ? notRunning
          : Promise.reject(failure)
      return { webConsole, metrics: () => registry.scrape(store, logger).catch(orNotRunning) }
    },
  }
  const listener = await serveRoutes(options, served, logger)

  const watch: MonitorPort['watch'] = (store) => {
    if (isClosed || watched?.isOpen === true)
      throw new TypeError(
        `openStore: the monitor ${isClosed ? 'is closed' : 'serves another store that is open; give each store its own'}`,
      )
    void watched?.webConsole?.close()
    const pagesOf = (closing: AbortSignal) => storePages({ store, isLocal: listener.isLoopback, closing })
    const own: Watched = (watched = {
      store,
      security: requiredSecurity(store, options, listener.address),
      webConsole: options.console === false ? undefined : new LiveConsole(pagesOf, systemClock, logger),
      isOpen: true,
      hasFailed: false,
    })
    void store.failed.then(() => (own.hasFailed = true))
    return () => void (own.isOpen = false)
  }
  let closing: Promise<unknown> | undefined
  const close = async (): Promise<void> => {
    isClosed = true
    await (closing ??= Promise.all([watched?.webConsole?.close(), listener.close()]))
  }
  return {
    address: listener.address,
    drain: () => watched?.store.drain(),
    close,
    [Symbol.asyncDispose]: close,
    [monitorPort]: { metrics: registry.metrics, callMetrics: registry.callMetrics, watch },
  }
}

function requiredSecurity(
  store: MonitoredStore,
  { tls }: HttpOptions,
  address: string,
): HttpSecurity | undefined {
  if (tls === undefined && store.authorization === undefined) return undefined
  const security = securityOf(store)
  const credentials = typeof tls?.credentials === 'function' ? tls.credentials() : tls?.credentials
  const lack =
    tls === undefined
      ? 'the store has an `authorization`, and a login needs the option `tls` of openMonitor'
      : security.passwords === undefined &&
        credentials?.authorities === undefined &&
        'no listener of the store takes passwords, and `tls` has no `authorities`'
  if (lack)
    store.logger.warn(
      { code: 'STORE_MONITOR_LOCKED' },
      `/metrics and the console refuse every client: ${lack}`,
    )
  const unchecked = store.listeners.find(
    ({ authentication, transport }) => authentication?.identify && tlsTraitsOf(transport) === undefined,
  )
  if (
    unchecked &&
    credentials?.authorities !== undefined &&
    store.listeners.some((each) => each.isForClients)
  )
    store.logger.warn(
      { code: 'STORE_MONITOR_UNCHECKED', address },
      `the monitor at ${address} applies the \`identify\` of ${unchecked.listen ?? 'the nodes'} to every certificate of its own \`authorities\`; give that listener \`tcp({ tls })\`, or give the monitor no \`authorities\``,
    )
  return security
}
