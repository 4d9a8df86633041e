import { describeCluster as cluster, describeQuorum as quorum } from '../src/client/describe.ts'
import { describeTopics as topics } from '../src/client/pages.ts'
import { openNode as open } from '../src/node/open-node.ts'
import { createTopics as create } from '../src/topics/create-topics.ts'
import type { WantedTopic } from '../src/topics/topics-file.ts'
import type { ClusterClient, ClusterClientOptions } from './client/cluster-client.ts'
import type { ClusterDescription, QuorumDescription, TopicDescription } from './client/describe.ts'
import type { Observer, ObserverOptions } from './client/open-observer.ts'
import type { Node } from './node/open-node.ts'
import type { NodeOptions } from './node/options.ts'
import type { CreateTopicResult } from './topics/create-topics.ts'

type Call = (...args: never[]) => Promise<unknown>

/** Calls `current`, or loads and calls the old form if the first argument has the property `marker`. */
function overload<Current extends Call>(
  current: Current,
  marker: string,
  load: () => Promise<Call>,
): Current {
  return ((...args: never[]) =>
    marker in Object(args[0]) ? load().then((legacy) => legacy(...args)) : current(...args)) as Current
}

const describe = () => import('./client/describe.ts')

/** Starts a node: a controller, a broker, or both. */
export const openNode = overload(
  open,
  'openLog',
  async () => (await import('./node/open-node.ts')).openNode,
) as {
  /** @deprecated Pass `path`, `id` and `clusterId` instead of `identity` and `openLog`. */
  (options: NodeOptions): Promise<Node>
} & typeof open

/** Describes the brokers and totals of a cluster. */
export const describeCluster = overload(cluster, 'askAt', async () => (await describe()).describeCluster) as {
  /** @deprecated Pass a client from `connectStore`. */
  (client: ClusterClient): Promise<ClusterDescription>
} & typeof cluster

/** Describes the quorum. */
export const describeQuorum = overload(quorum, 'askAt', async () => (await describe()).describeQuorum) as {
  /** @deprecated Pass a client from `connectStore`. */
  (client: ClusterClient): Promise<QuorumDescription>
} & typeof quorum

/** Describes all topics, or the named ones. */
export const describeTopics = overload(topics, 'askAt', async () => (await describe()).describeTopics) as {
  /** @deprecated Pass a client from `connectStore`. */
  (client: ClusterClient, names?: readonly string[]): Promise<readonly TopicDescription[]>
} & typeof topics

/** Creates topics in one request. Errors are reported per topic. */
export const createTopics = overload(
  create,
  'askAt',
  async () => (await import('./topics/create-topics.ts')).createTopics,
) as {
  /** @deprecated Pass a client from `connectStore`. */
  (
    client: ClusterClient,
    topics: readonly WantedTopic[],
    options?: { readonly validateOnly?: boolean },
  ): Promise<readonly CreateTopicResult[]>
} & typeof create

/**
 * Finds a cluster from the addresses of some of its nodes.
 *
 * @deprecated Use `connectStore(controller, { peers })`.
 * @throws BOOTSTRAP_UNREACHABLE
 */
export async function openClusterClient(options: ClusterClientOptions): Promise<ClusterClient> {
  return (await import('./client/cluster-client.ts')).openClusterClient(options)
}

/**
 * Follows the metadata of a cluster in memory.
 *
 * @deprecated Use `openStore(controller, { peers, clusterId })`.
 */
export async function openObserver(options: ObserverOptions): Promise<Observer> {
  return (await import('./client/any-observer.ts')).openAnyObserver(options)
}
