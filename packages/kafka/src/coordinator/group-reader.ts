import { KafkaProtocolError } from '@quorate/kafka-protocol'
import { array, int16, int32, string, struct, structs } from '@quorate/kafka-protocol/internal'
import { RpcError } from '@quorate/transport'
import { type Failure, isFailure } from '../failure.ts'
import type { GroupCoordinator } from './group-coordinator.ts'

/** The partitions of one topic that a consumer was assigned. */
export interface AssignedTopic {
  readonly topic: string
  readonly partitions: readonly number[]
}

/** A group with its members and committed offsets. */
export interface GroupDescription {
  /** The group's protocol: `consumer` is that of KIP-848. */
  readonly type: 'classic' | 'consumer'
  readonly state: string
  readonly members: readonly {
    readonly memberId: string
    readonly clientId: string
    readonly host: string
    readonly assignment: readonly AssignedTopic[]
  }[]
  /** May include offsets of deleted topics, until they expire. */
  readonly offsets: readonly {
    readonly topicId: string
    readonly partition: number
    readonly offset: number
  }[]
}

/** Reads the groups that one broker coordinates. It checks no ACLs. */
export interface GroupReader {
  /** @throws RpcError COORDINATOR_LOAD_IN_PROGRESS */
  list(): Promise<readonly string[]>
  /**
   * @returns undefined if this broker coordinates no such group
   * @throws RpcError COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE
   */
  describe(groupId: string): Promise<GroupDescription | undefined>
}

const absent = new Set(['GROUP_ID_NOT_FOUND', 'INVALID_GROUP_ID', 'NOT_COORDINATOR'])

/** The prefix that all versions of the consumer protocol's assignment share. */
const assignment = struct({ version: int16, topics: structs({ topic: string, partitions: array(int32) }) })

/** Decodes the assignment of a consumer. Clients write it, and it is empty during a rebalance, so an invalid one assigns nothing. */
export function assignedTopics(bytes: Uint8Array): readonly AssignedTopic[] {
  try {
    return assignment.decode(bytes, { version: 0, isFlexible: false }).topics
  } catch (error) {
    if (error instanceof KafkaProtocolError) return []
    throw error
  }
}

export function groupReader(coordinator: GroupCoordinator): GroupReader {
  return {
    list: async () => unwrap(await coordinator.list()).map(({ groupId }) => groupId),
    async describe(groupId) {
      const found = (await classicGroup(coordinator, groupId)) ?? (await consumerGroup(coordinator, groupId))
      return found && { ...found, offsets: unwrap(await coordinator.submit('fetchOffsets', { groupId })) }
    },
  }
}

type Membership = Omit<GroupDescription, 'offsets'>

async function classicGroup(coordinator: GroupCoordinator, groupId: string): Promise<Membership | undefined> {
  const found = await coordinator.submit('describe', { groupId })
  if (isFailure(found) && absent.has(found.error)) return undefined
  const { groupState = '', protocolType, members = [] } = unwrap(found)
  return {
    type: 'classic',
    state: groupState,
    members: members.map(({ memberId = '', clientId = '', clientHost = '', memberAssignment }) => ({
      memberId,
      clientId,
      host: clientHost,
      assignment: protocolType === 'consumer' && memberAssignment ? assignedTopics(memberAssignment) : [],
    })),
  }
}

async function consumerGroup(
  coordinator: GroupCoordinator,
  groupId: string,
): Promise<Membership | undefined> {
  const found = await coordinator.submit('describeConsumers', { groupId })
  if (isFailure(found) && absent.has(found.error)) return undefined
  const { groupState, members } = unwrap(found)
  return {
    type: 'consumer',
    state: groupState,
    members: members.map(({ memberId, clientId, clientHost, assigned }) => ({
      memberId,
      clientId,
      host: clientHost,
      assignment: assigned.flatMap(({ topicId, partitions }) => {
        const topic = coordinator.topicName(topicId)
        return topic === undefined ? [] : [{ topic, partitions }]
      }),
    })),
  }
}

function unwrap<Success>(result: Success | Failure): Success {
  if (isFailure(result)) throw new RpcError(result.error, result.message ?? result.error)
  return result
}
