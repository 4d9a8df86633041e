import { raceSignal, sleep } from '@quorate/base'
import { type Controller, controller, legacyStoreView } from '@quorate/controller'
import { openStore, StoreError } from '@quorate/store'
import { apiVersions, rpcClient } from '@quorate/transport'
import { type Observer, type ObserverOptions, openObserver } from './open-observer.ts'

/** Only nodes with today's store serve its command API. */
const commandApiKey = 1_021
const retryMs = 200

/**
 * Follows a cluster of either kind: nodes of the deprecated `openNode`, or today's, whose log has another format. As before it
 * does not wait for the cluster; its image is empty until a controller has responded.
 */
export async function openAnyObserver(options: ObserverOptions): Promise<Observer> {
  const closing = new AbortController()
  // Stands in until the kind is known: it has an empty image and no leader.
  const refuse = () => Promise.reject(new Error('not connected yet'))
  const idle = await openObserver({ ...options, transport: { connect: refuse, listen: refuse } })
  let store = idle.store
  const found = follow(options, closing.signal).then(async (observer) => {
    store = observer.store
    await idle.close()
    return observer
  })
  const settled = async (signal?: AbortSignal) => (await raceSignal(found, signal)).store
  const failed = found.then(
    (observer) => observer.store.failed,
    (error: unknown) => (closing.signal.aborted ? new Promise<never>(() => undefined) : (error as Error)),
  )
  const close = async (): Promise<void> => {
    closing.abort(new StoreError('STORE_CLOSED', 'the store was closed'))
    // `failed` reports any other reason.
    await (await found.catch(() => idle)).close()
  }
  /** Iterations end, and do not throw, when the observer closes or the signal aborts. */
  const source = (signal?: AbortSignal) => settled(signal).catch(() => undefined)
  return {
    store: {
      get image() {
        return store.image
      },
      get offset() {
        return store.offset
      },
      get leadership() {
        return store.leadership
      },
      write: (decide) => store.write(decide),
      status: () => store.status(),
      async *changes(given) {
        yield* (await source(given?.signal))?.changes(given) ?? []
      },
      async *leaderships(given) {
        yield* (await source(given?.signal))?.leaderships(given) ?? []
      },
      reached: async (offset, given) => (await settled(given?.signal)).reached(offset, given),
      barrier: async (given) => (await settled(given?.signal)).barrier(given),
      failed,
      close,
      [Symbol.asyncDispose]: close,
    },
    close,
    [Symbol.asyncDispose]: close,
  }
}

async function follow(options: ObserverOptions, signal: AbortSignal): Promise<Observer> {
  if (!(await runsTodaysStore(options, signal))) return openObserver(options)
  const { controllers, clusterId, transport, clock, random } = options
  const peers = Object.fromEntries(controllers.map(({ id, address }) => [id, address]))
  const store = legacyStoreView(
    await openStore<Controller>(controller, { peers, clusterId, transport, clock, random }),
  )
  const close = (): Promise<void> => store.close()
  return { store, close, [Symbol.asyncDispose]: close }
}

async function runsTodaysStore(options: ObserverOptions, signal: AbortSignal): Promise<boolean> {
  const { controllers, transport, clock, random } = options
  for (;;) {
    for (const { address } of controllers) {
      await using client = rpcClient({ transport, address, clock, random })
      // An unreachable controller is expected; the next one is asked.
      const response = await client
        .request(apiVersions, {}, { signal, timeoutMs: 2_000 })
        .catch(() => undefined)
      if (response !== undefined) return response.apis.some(({ key }) => key === commandApiKey)
    }
    await sleep(clock, retryMs, signal)
  }
}
