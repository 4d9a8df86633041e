/** The API of release ef621f8. This folder is frozen: it gets fixes, and no features. */
export {
  /** @deprecated Use `client.view()`. */
  describeNodeApi,
  /** @deprecated Use `client.view()`. */
  type NodeDescription,
} from './api/describe-node.ts'
export {
  createTopics,
  describeCluster,
  describeQuorum,
  describeTopics,
  openClusterClient,
  openNode,
  openObserver,
} from './overloads.ts'
export { parseTopics, readTopicsFile } from './topics-list.ts'
export type {
  /** @deprecated Use `connectStore(controller, { peers })`. */
  ClusterClient as LegacyClusterClient,
  /** @deprecated Use `connectStore(controller, { peers })`. */
  ClusterClientOptions,
} from './client/cluster-client.ts'
export type {
  /** @deprecated Use the type without `Legacy`. */
  ClusterDescription as LegacyClusterDescription,
  /** @deprecated Use the type without `Legacy`. */
  QuorumDescription as LegacyQuorumDescription,
  /** @deprecated Use the type without `Legacy`. */
  TopicDescription as LegacyTopicDescription,
} from './client/describe.ts'
export type {
  /** @deprecated Use `openStore(controller, { peers, clusterId })`. */
  Observer,
  /** @deprecated Use `openStore(controller, { peers, clusterId })`. */
  ObserverOptions,
} from './client/open-observer.ts'
export type {
  /** @deprecated Use `Node`. */
  Node as LegacyNode,
} from './node/open-node.ts'
export type {
  /** @deprecated Use `NodeOptions`. */
  NodeOptions as LegacyNodeOptions,
} from './node/options.ts'
export type {
  /** @deprecated Use the option `random`. */
  RandomId,
} from './node/options.ts'
export type {
  /** @deprecated Use `CreateTopicResult`. */
  CreateTopicResult as LegacyCreateTopicResult,
} from './topics/create-topics.ts'
