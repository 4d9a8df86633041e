import { handle, type HandledApi, type NeedsOf } from '@quorate/transport'
import { storageHandlers, storageNeeds } from '../failures/storage-apis.ts'
import type { Replicas } from '../replicas/replicas.ts'
import { coordinatorApi, Coordinators } from './coordinator-link.ts'
import { fetchRejected, type FetchSessions } from './fetch-sessions.ts'
import { replicaFetchApi } from './replica-fetch-api.ts'

/** The key under which a broker's `replicas` have their fetch sessions. */
export const fetchSessions: unique symbol = Symbol('fetchSessions')

type Served = Replicas & { readonly [fetchSessions]?: FetchSessions }

/**
 * The RPC handlers with which a broker serves its followers, the coordinators of other brokers and the `quorate` command. Pass them to `serveRpc`, or as `handlers` to `openStore`.
 *
 * @param broker - returns what `openBroker` returned, or `undefined` until then: the listener is usually opened first
 */
export function replicationHandlers(broker: () => { readonly id: number } | undefined): HandledApi[] {
  const replicas = (): Served | undefined =>
    (broker() as { readonly replicas?: Served } | undefined)?.replicas
  return [
    handle(replicaFetchApi, (request) => {
      const sessions = replicas()?.[fetchSessions]
      if (sessions === undefined) throw fetchRejected('no broker with storage is running at this address')
      return sessions.fetch(request)
    }),
    ...storageHandlers(broker),
    handle(coordinatorApi, (request) => Coordinators.receive(replicas()?.coordinators, request)),
  ]
}

const clusterAction: NeedsOf = () => [
  { operation: 'clusterAction', resourceType: 'cluster', resourceName: 'kafka-cluster' },
]

/** The permissions that {@link replicationHandlers} require, by API key: `clusterAction` on the cluster to fetch and to coordinate, `describe` to inspect the storage, and `alter` to change it. */
export const replicationNeeds: ReadonlyMap<number, NeedsOf> = new Map([
  [replicaFetchApi.key, clusterAction],
  [coordinatorApi.key, clusterAction],
  ...storageNeeds,
])
