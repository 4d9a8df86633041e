import { UpgradeType } from '@quorate/controller'
import { addressOfEndPoint, endPointOfAddress, noPort } from '@quorate/controller/internal'
import { KafkaCode } from '@quorate/kafka-protocol'
import { zeroUuid } from '@quorate/kafka-protocol/internal'
import {
  AddRaftVoter,
  DescribeQuorum,
  RemoveRaftVoter,
  UnregisterBroker,
  UpdateFeatures,
} from '@quorate/kafka-protocol/messages'
import type { Member } from '@quorate/store'
import { settle } from '../cluster/controller-link.ts'
import { type Failure, failure, isFailure, statusOf } from '../failure.ts'
import { confirmedImage } from './confirmed-image.ts'
import { type Call, serve, type Services } from './handler.ts'

const metadataTopic = '__cluster_metadata'

/** Directory ids are 128 bits in hexadecimal; Kafka shows them in base64url. */
function directoryUuid({ directoryId = '' }: Member): string {
  return /^[\da-f]{32}$/.test(directoryId) ? Buffer.from(directoryId, 'hex').toString('base64url') : zeroUuid
}

/** Kafka's protocol can express only `host:port`. */
function listenersOf({ address = '' }: Member) {
  const endPoint = endPointOfAddress(address)
  return endPoint.port === noPort ? [] : [{ name: 'CONTROLLER', ...endPoint }]
}

export const describeQuorum = serve(DescribeQuorum, async (request, call, services) => {
  const { store, clock } = services
  if (request.topics.length !== 1 || request.topics[0]!.partitions.length !== 1)
    return statusOf(failure('INVALID_REQUEST', `the request must name only partition 0 of ${metadataTopic}`))
  const members = call.access.denial('describe', 'cluster') ?? (await settle(() => store.members.list()))
  if (isFailure(members)) return statusOf(members)
  // The offsets are this node's.
  const image = await confirmedImage(call, services)
  if (isFailure(image)) return statusOf(image)
  const stateOf = (member: Member) => {
    const { id, lag, silentMs } = member
    const lastFetchTimestamp = silentMs === undefined ? -1 : clock.wallTime() - Math.round(silentMs)
    return {
      replicaId: id,
      replicaDirectoryId: directoryUuid(member),
      logEndOffset: lag === undefined ? -1 : Math.max(0, store.offset - lag),
      lastFetchTimestamp,
      lastCaughtUpTimestamp: lag === 0 ? lastFetchTimestamp : -1,
    }
  }
  const voters = members.filter(({ isVoter }) => isVoter)
  const quorum = {
    errorMessage: null,
    leaderId: members.find(({ isLeader }) => isLeader)?.id ?? -1,
    leaderEpoch: store.members.view().term,
    highWatermark: store.offset,
    currentVoters: voters.map(stateOf),
    observers: members.filter(({ isVoter }) => !isVoter).map(stateOf),
  }
  const unknown = { errorCode: KafkaCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage: null }
  return {
    errorMessage: null,
    topics: request.topics.map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        ...(topicName === metadataTopic && partitionIndex === 0 ? quorum : unknown),
      })),
    })),
    nodes: voters.map((voter) => ({ nodeId: voter.id, listeners: listenersOf(voter) })),
  }
})

interface VoterChange {
  readonly clusterId: string | null
  readonly voterId: number
  readonly voterDirectoryId: string
}

/** Checks the permission and the cluster id, and finds the member that a request names. */
async function findMember(
  { clusterId, voterId, voterDirectoryId }: VoterChange,
  { access }: Call,
  { store }: Services,
): Promise<Member | Failure | undefined> {
  const denied = access.denial('alter', 'cluster')
  if (denied !== undefined) return denied
  if (clusterId !== null && clusterId !== store.image.clusterId)
    return failure('INCONSISTENT_CLUSTER_ID', `this is cluster ${store.image.clusterId}, not ${clusterId}`)
  const members = await settle(() => store.members.list())
  if (isFailure(members)) return members
  return members.find((member) => member.id === voterId && directoryUuid(member) === voterDirectoryId)
}

export const addRaftVoter = serve(AddRaftVoter, async (request, call, services) => {
  const { voterId, voterDirectoryId, listeners } = request
  const member = await findMember(request, call, services)
  if (isFailure(member)) return statusOf(member)
  if (member?.isVoter) return statusOf(failure('DUPLICATE_VOTER', `node ${voterId} is already a voter`))
  const [listener] = listeners
  if (listener === undefined) return statusOf(failure('INVALID_REQUEST', 'the new voter needs a listener'))
  if (member === undefined) {
    const message = `node ${voterId} with directory ${voterDirectoryId} is not fetching from the leader; start it first`
    return statusOf(failure('INVALID_REQUEST', message))
  }
  return statusOf(await settle(() => services.store.members.add(voterId, addressOfEndPoint(listener))))
})

export const removeRaftVoter = serve(RemoveRaftVoter, async (request, call, services) => {
  const { voterId, voterDirectoryId } = request
  const member = await findMember(request, call, services)
  if (isFailure(member)) return statusOf(member)
  if (!member?.isVoter)
    return statusOf(
      failure('VOTER_NOT_FOUND', `node ${voterId} with directory ${voterDirectoryId} is not a voter`),
    )
  return statusOf(await settle(() => services.store.members.remove(voterId)))
})

export const updateFeatures = serve(UpdateFeatures, async (request, call, { controller }) => {
  const featureUpdates = request.featureUpdates.map(({ allowDowngrade, upgradeType, ...update }) => ({
    ...update,
    upgradeType: allowDowngrade ? UpgradeType.safeDowngrade : upgradeType,
  }))
  const { validateOnly } = request
  const status = statusOf(
    call.access.denial('alter', 'cluster') ??
      (await controller.forward(call, (execute) => execute.updateFeatures({ featureUpdates, validateOnly }))),
  )
  return { ...status, results: Array.from(featureUpdates, ({ feature }) => ({ feature, ...status })) }
})

export const unregisterBroker = serve(UnregisterBroker, async ({ brokerId }, call, { controller }) =>
  statusOf(
    call.access.denial('alter', 'cluster') ??
      (await controller.forward(call, (execute) => execute.unregisterBroker({ brokerId }))),
  ),
)
