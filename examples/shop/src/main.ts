/** One process of the shop: `node main.ts ID`. README.md lists its variables. */
import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { openMonitor } from '@quorate/monitor'
import { identifyStore, openStore, StoreError } from '@quorate/store'
import { pino } from 'pino'
import { front } from './front.ts'
import { runPayments } from './payments.ts'
import { relay } from './relay.ts'
import { loadSecurity, type Security } from './security.ts'
import { archive, id, peers, settings } from './settings.ts'
import { sales, shop } from './shop.ts'

const {
  HOST: host,
  PORT = 8_000 + id,
  MONITOR_PORT = 9_400 + id,
  OPERATOR_PORT = 7_100 + id,
  DATA: path = `shop-${id}`,
} = settings
const logger = pino({ base: { node: id } })
const stopped = Promise.race(['SIGINT', 'SIGTERM'].map((signal) => once(process, signal))).then(
  () => undefined,
)
const security: Security = settings.SECRETS === undefined ? {} : await loadSecurity(logger)
if (settings.SECRETS === undefined && host !== '127.0.0.1')
  throw new Error('HOST needs SECRETS: anyone could read and change the store')

// It opens first, so that the liveness probe succeeds during a long start.
const monitor = await openMonitor({ host, port: MONITOR_PORT, ...security.monitor })

if (settings.MAINTENANCE.split(',').includes(String(id))) {
  logger.warn({ path }, 'MAINTENANCE lists this node, so it does not open its store')
  await stopped
  process.exit(0)
}

// The permission expires, so that a forgotten setting cannot turn lost volumes into an empty shop.
const mayBootstrap = Date.now() < 1_000 * settings.BOOTSTRAP_UNTIL
if (!mayBootstrap && (await identifyStore(path)) === undefined)
  logger.warn(
    { path },
    'the directory is empty, so this node waits to join the others. If all are empty, restore a backup, or set BOOTSTRAP_UNTIL for a new shop',
  )

const store = await openStore(shop, {
  id,
  peers,
  path,
  listen: `${host}:${peers[id]!.split(':').at(-1)}`,
  clientListeners: [
    {
      listen: `${host}:${OPERATOR_PORT}`,
      advertised: peers[id]!.replace(/\d+$/, String(OPERATOR_PORT)),
      ...security.operators,
    },
  ],
  start: mayBootstrap ? 'bootstrap' : 'join',
  autoJoin: true,
  history: 'permanent',
  shed: true,
  slowCommandMs: settings.SLOW_COMMAND_MS,
  monitor,
  logger,
  ...security.store,
  ...archive(),
})

const view = whenLed(() => store.project(sales))
const server = front(store, view)
await once(server.listen(PORT, host), 'listening')
logger.info(`shop ${id} listens on http://${host}:${PORT}, and its console on ${monitor.address}`)

// A projection or a consumer that fails later is a problem in the store's status. It would fail on every node, so no node exits for it.
const started = view.then(async () => {
  await runPayments(store)
  if (settings.KAFKA_BROKERS) await relay(store, settings.KAFKA_BROKERS.split(','))
  return stopped
})
const failure = await Promise.race([stopped, store.failed, started])

// The load balancer needs time to notice the probe, and the requests in progress need the store.
monitor.drain()
if (failure === undefined) await delay(settings.DRAIN_MS)
await Promise.race([new Promise((resolve) => server.close(resolve)), delay(10_000)])
await store.close()
await monitor.close()
process.exit(failure === undefined ? 0 : 1)

/** A node that starts before the others waits for them. Meanwhile the store reports that it has no leader. */
async function whenLed<Result>(start: () => Promise<Result>): Promise<Result> {
  for (; ; await delay(100)) {
    try {
      return await start()
    } catch (error) {
      if (!(error instanceof StoreError && ['STORE_NO_LEADER', 'STORE_UPGRADE_PENDING'].includes(error.code)))
        throw error
    }
  }
}
