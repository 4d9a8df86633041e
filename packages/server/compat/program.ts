/** What the `quorate` program still offers to clients and scripts of release ef621f8. */
import { type Controller, legacyHandlers } from '@quorate/controller'
import type { Store } from '@quorate/store'
import type { HandledApi } from '@quorate/transport'
import type { BrokerDescription, ClusterDescription, QuorumDescription } from '../src/client/describe.ts'
import type { Config } from '../src/config/schema.ts'
import { describeNodeHandler } from './api/describe-node.ts'

/** The old administrative RPCs. They know no ACLs, so a node with an authorizer does not serve them. */
export function oldClientHandlers(
  { nodeId, roles, controllers, authorizer }: Config,
  clusterId: string,
  storeOf: () => Store<Controller> | undefined,
): readonly HandledApi[] {
  if (authorizer) return []
  return [
    describeNodeHandler({ nodeId, clusterId, roles, controllers }),
    ...legacyHandlers(storeOf, clusterId),
  ]
}

/** Adds the deprecated keys of `describe brokers --json`. */
export function brokerJson(broker: BrokerDescription): object {
  const endpoints = broker.endPoints.map(({ name, host, port }) => ({ name, host, port }))
  const unfenced = broker.inControlledShutdown ? 'controlled-shutdown' : 'unfenced'
  return { ...broker, endpoints, state: broker.fenced ? 'fenced' : unfenced }
}

/** Adds the deprecated keys of `describe quorum --json`. */
export function quorumJson(quorum: QuorumDescription): object {
  const { term: epoch, members, nodeId, leaderId, endOffset } = quorum
  const followers = nodeId === leaderId ? members.filter(({ isLeader }) => !isLeader) : []
  const replicas = followers.map(({ id, directoryId, isVoter, lag, silentMs, caughtUpAgoMs }) => ({
    id,
    directoryId,
    voter: isVoter,
    endOffset: endOffset === undefined || lag === undefined ? undefined : endOffset - lag,
    lag,
    lastFetchAgoMs: silentMs,
    lastCaughtUpAgoMs: caughtUpAgoMs,
  }))
  return { ...quorum, epoch, voters: members.filter(({ isVoter }) => isVoter).map(({ id }) => id), replicas }
}

/** Adds the deprecated keys of `describe cluster --json`. */
export function clusterJson(cluster: ClusterDescription, quorum: QuorumDescription): object {
  const added = { controllerId: quorum.leaderId, offset: quorum.offset, topicCount: cluster.topics }
  return { ...cluster, ...added, brokers: cluster.brokers.map(brokerJson), quorum: quorumJson(quorum) }
}
