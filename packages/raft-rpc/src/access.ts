import type { Need, NeedsOf } from '@quorate/transport'
import {
  beginQuorumEpochApi,
  endQuorumEpochApi,
  fetchApi,
  fetchSnapshotApi,
  readIndexApi,
  voteApi,
} from './apis.ts'

/** What nodes need among themselves, with Kafka's names. */
export const clusterAction: Need = {
  operation: 'clusterAction',
  resourceType: 'cluster',
  resourceName: 'kafka-cluster',
}

/** What the quorum's APIs need, by key, for the `authorization` of `serveRpc`: all of them ClusterAction, as in Kafka. */
export const quorumNeeds: ReadonlyMap<number, NeedsOf> = new Map(
  [voteApi, beginQuorumEpochApi, endQuorumEpochApi, readIndexApi, fetchApi, fetchSnapshotApi].map(
    ({ key }) => [key, () => [clusterAction]],
  ),
)
