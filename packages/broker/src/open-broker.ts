import type { Controller } from '@quorate/controller'
import type { Broker } from './broker-api.ts'
import { ClusterBroker } from './broker.ts'
import type { ControllerChannel } from './controller-channel.ts'
import { noData } from './no-data.ts'
import { type BrokerOptions, parseBrokerOptions } from './options.ts'
import { ownData } from './own-data/own-data.ts'
import { ReplicaManager } from './records/replica-manager.ts'
import { replicationOptionsCheck } from './records/replication/options.ts'

/**
 * Starts a broker. It registers and catches up in the background; `ready` waits for both.
 *
 * @throws TypeError for invalid options, or if the store's definition does not have the controller's parts at its top level
 * @example
 * ```ts
 * import { openBroker } from '@quorate/broker'
 * import { controller } from '@quorate/controller'
 * import { openStore } from '@quorate/store'
 *
 * await using store = await openStore(controller, { path: './cluster' })
 * await store.attempt.beginCluster({ clusterId: crypto.randomUUID() }) // refused after the first start
 * const endPoints = [{ name: 'PLAINTEXT', host: 'localhost', port: 9092 }]
 * await using broker = await openBroker({ store, id: 1, endPoints, logDirs: ['directory-1'] })
 * await broker.ready()
 * ```
 */
export async function openBroker<D extends Controller = Controller>(
  options: BrokerOptions<ControllerChannel<D>, NoInfer<D>>,
): Promise<Broker> {
  const { replication, isCaughtUp, ...common } = parseBrokerOptions(
    'openBroker',
    options,
    replicationOptionsCheck,
  )
  return new ClusterBroker(common, (host) => {
    if (isCaughtUp !== undefined) return ownData(host, { isCaughtUp })
    if (replication === undefined) return noData(host)
    const { listenerName = common.endPoints[0]!.name, maxFrameBytes } = replication
    return new ReplicaManager({ ...host, ...replication, listenerName, maxFrameBytes })
  })
}
