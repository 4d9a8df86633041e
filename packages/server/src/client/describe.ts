import type { ReplicasHealth } from '@quorate/broker'
import type { NodeView } from '@quorate/store'
import { storageOf } from './broker-storage.ts'
import type { ClusterAccess } from './cluster-access.ts'
import { type Answer, type ClusterClient, pages } from './pages.ts'

type Seen = Answer<'describeCluster'>

/** A broker, with the number of its replicas and in-sync replicas. */
export type BrokerDescription = Seen['brokers'][number] & {
  readonly replicas: number
  readonly inSync: number
  /** What the broker reports about its storage, if it was asked and has one. */
  readonly storage?: ReplicasHealth
  /** The error code of that request, if it failed. */
  readonly storageFailure?: string
}

/** The brokers and totals of a cluster, from one node's image. */
export interface ClusterDescription extends Omit<Seen, 'brokers'> {
  readonly brokers: readonly BrokerDescription[]
  /** The number of partitions with a replica outside the ISR. */
  readonly underReplicated: number
}

/** The quorum as the leader sees it or, if no leader responds, as the queried node does. */
export interface QuorumDescription extends NodeView {
  /** The error of the request to the leader, if that failed. */
  readonly leaderFailure?: string
}

/** Describes the cluster from the first node that responds. The data can be stale. @throws STORE_UNREACHABLE */
export async function describeCluster(client: ClusterClient): Promise<ClusterDescription> {
  const cluster = await client.read.describeCluster()
  const counts = new Map(cluster.brokers.map(({ brokerId }) => [brokerId, { replicas: 0, inSync: 0 }]))
  let underReplicated = 0
  for await (const part of pages((input) => client.read.countReplicas(input), {})) {
    underReplicated += part.underReplicated
    for (const { brokerId, replicas, inSync } of part.brokers) {
      const counted = counts.get(brokerId)
      if (counted === undefined) continue
      counted.replicas += replicas
      counted.inSync += inSync
    }
  }
  const brokers = cluster.brokers.map((broker) => ({
    ...broker,
    ...(counts.get(broker.brokerId) ?? { replicas: 0, inSync: 0 }),
  }))
  return { ...cluster, brokers, underReplicated }
}

/** Adds what the brokers report about their storage. */
export async function withStorage(
  cluster: ClusterDescription,
  access: ClusterAccess,
): Promise<ClusterDescription> {
  const brokers = cluster.brokers.map(async (broker) => ({ ...broker, ...(await storageOf(access, broker)) }))
  return { ...cluster, brokers: await Promise.all(brokers) }
}

/**
 * Describes the quorum from its leader, which alone knows the lag of the followers. If no leader responds, returns the view of
 * the first node, so it also works without a majority.
 */
export async function describeQuorum(client: ClusterClient): Promise<QuorumDescription> {
  const seen = await client.view()
  const leader = seen.members.find(({ isLeader }) => isLeader)
  if (leader?.address === undefined || leader.id === seen.nodeId) return seen
  try {
    return await client.view(leader.address)
  } catch (error) {
    return { ...seen, leaderFailure: (error as Error).message }
  }
}
