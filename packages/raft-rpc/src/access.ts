import type { Need, NeedsOf } from '@quorate/transport'
import {
  beginQuorumEpochApi,
  endQuorumEpochApi,
  fetchApi,
  fetchSnapshotApi,
  readIndexApi,
  voteApi,
} from './apis.ts'

/** The permission that nodes need for requests to each other: Kafka's ClusterAction. */
export const clusterAction: Need = {
  operation: 'clusterAction',
  resourceType: 'cluster',
  resourceName: 'kafka-cluster',
}

/**
 * The required permissions of the quorum's APIs, by key, for the `authorization` of `serveRpc`. All are ClusterAction, as in
 * Kafka.
 */
export const quorumNeeds: ReadonlyMap<number, NeedsOf> = new Map(
  [voteApi, beginQuorumEpochApi, endQuorumEpochApi, readIndexApi, fetchApi, fetchSnapshotApi].map(
    ({ key }) => [key, () => [clusterAction]],
  ),
)
