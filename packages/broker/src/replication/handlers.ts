import { handle, type HandledApi, type NeedsOf } from '@quorate/transport'
import { storageHandlers, storageNeeds } from '../failures/storage-apis.ts'
import { fetchRejected, type FetchSessions } from './fetch-sessions.ts'
import { replicaFetchApi } from './replica-fetch-api.ts'

/** The key under which a broker with storage has its fetch sessions. */
export const fetchSessions: unique symbol = Symbol('fetchSessions')

/**
 * The RPC handlers with which a broker serves its followers and the `storageApis`. Pass them to `serveRpc`, or as `handlers` to `openStore`.
 *
 * @param broker - returns what `openBroker` returned, or `undefined` until then: the listener is usually opened first
 */
export function replicationHandlers(broker: () => { readonly id: number } | undefined): HandledApi[] {
  return [
    handle(replicaFetchApi, (request) => {
      const sessions = (broker() as { readonly [fetchSessions]?: FetchSessions } | undefined)?.[fetchSessions]
      if (sessions === undefined) throw fetchRejected('no broker with storage is running at this address')
      return sessions.fetch(request)
    }),
    ...storageHandlers(broker),
  ]
}

/** The permissions that {@link replicationHandlers} require, by API key: `clusterAction` on the cluster to fetch, `describe` to inspect the storage, and `alter` to change it. */
export const replicationNeeds: ReadonlyMap<number, NeedsOf> = new Map([
  [
    replicaFetchApi.key,
    () => [{ operation: 'clusterAction', resourceType: 'cluster', resourceName: 'kafka-cluster' }],
  ],
  ...storageNeeds,
])
