import type { GroupDescription } from '@quorate/kafka'
import { assignedTopics } from '@quorate/kafka/internal'
import { KafkaCode } from '@quorate/kafka-protocol'
import { ApiVersions, ConsumerGroupDescribe, DescribeGroups } from '@quorate/kafka-protocol/messages'
import { assertNoError, type KafkaConnection } from '../../client/kafka-connection.ts'

type Membership = Omit<GroupDescription, 'offsets'>

/** The only result of a request about one group. @throws RefusedError */
export function accepted<Result extends { readonly errorCode: number }>(
  groupId: string,
  [result]: readonly Result[],
): Result {
  assertNoError(result?.errorCode ?? -1, `the group "${groupId}" cannot be described`)
  return result!
}

/** Describes a group of either protocol. @throws RefusedError */
export async function describeMembers(coordinator: KafkaConnection, groupId: string): Promise<Membership> {
  const { groups } = await coordinator.request(DescribeGroups, { groups: [groupId] })
  if (groups[0]?.errorCode === KafkaCode.GROUP_ID_NOT_FOUND && (await servesConsumerGroups(coordinator)))
    return describeConsumers(coordinator, groupId)
  const { groupState, protocolType, members } = accepted(groupId, groups)
  return {
    type: 'classic',
    state: groupState,
    members: members.map(({ memberId, clientId, clientHost: host, memberAssignment }) => ({
      memberId,
      clientId,
      host,
      assignment: protocolType === 'consumer' ? assignedTopics(memberAssignment) : [],
    })),
  }
}

/** A broker of Apache Kafka 3 would close the connection after an unknown request. */
async function servesConsumerGroups(broker: KafkaConnection): Promise<boolean> {
  const { apiKeys } = await broker.request(ApiVersions, {
    clientSoftwareName: 'quorate',
    clientSoftwareVersion: '1',
  })
  return apiKeys.some(({ apiKey }) => apiKey === ConsumerGroupDescribe.key)
}

async function describeConsumers(coordinator: KafkaConnection, groupId: string): Promise<Membership> {
  const { groups } = await coordinator.request(ConsumerGroupDescribe, { groupIds: [groupId] })
  const { groupState, members } = accepted(groupId, groups)
  return {
    type: 'consumer',
    state: groupState,
    members: members.map(({ memberId, clientId, clientHost: host, assignment }) => ({
      memberId,
      clientId,
      host,
      assignment: assignment.topicPartitions.map(({ topicName: topic, partitions }) => ({
        topic,
        partitions,
      })),
    })),
  }
}
