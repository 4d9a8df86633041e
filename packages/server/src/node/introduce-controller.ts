import { type Clock, errorCode, sleep } from '@quorate/base'
import { type Controller, type Credential, supportedFeatures } from '@quorate/controller'
import { Refusal, type Store } from '@quorate/store'
import { untilCurrent } from './readiness.ts'

/** A controller's registration, and what it needs to bootstrap the cluster. */
export interface Introduction {
  readonly controllerId: number
  readonly clusterId: string
  /** The users to create if the cluster has not been bootstrapped yet. */
  readonly firstUsers: readonly Credential[]
  /** One for each start of its process. */
  readonly incarnationId: string
  readonly listeners: readonly {
    readonly name: string
    readonly host: string
    readonly port: number
    readonly securityProtocol: number
  }[]
}

/** Milliseconds between attempts. */
const retryMs = 100

/** Errors that retrying cannot fix. */
const ends: ReadonlySet<string | undefined> = new Set(['STORE_CLOSED', 'STORE_FAILED', 'STORE_INPUT_INVALID'])

/**
 * Bootstraps the cluster if necessary, and registers this controller. Every controller does both, in any order.
 *
 * @returns when both are in this node's image; it waits indefinitely for a leader
 * @throws the refusal INCONSISTENT_CLUSTER_ID: the quorum belongs to another cluster; STORE_CLOSED, STORE_FAILED, the signal's reason
 */
export async function introduceController(
  store: Store<Controller>,
  { clusterId, firstUsers, listeners, ...controller }: Introduction,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<void> {
  for (;;) {
    try {
      const begun = await store.attempt.beginCluster({ clusterId, users: [...firstUsers] })
      if (begun instanceof Refusal) throw begun
      // An old metadata.version has no controller registrations; that refusal is ignored.
      await store.attempt.registerController({
        ...controller,
        listeners: [...listeners],
        features: [...supportedFeatures],
      })
      // A command also resolves if the image lags past its deadline.
      const registered = store.image.controllers.get(controller.controllerId)
      if (registered?.incarnationId !== controller.incarnationId) await untilCurrent({ clock, store }, signal)
      return
    } catch (error) {
      signal.throwIfAborted()
      if (error instanceof Refusal || ends.has(errorCode(error))) throw error
    }
    await sleep(clock, retryMs, signal)
  }
}
