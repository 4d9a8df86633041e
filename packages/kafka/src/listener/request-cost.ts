import type { KafkaApi } from '@quorate/kafka-protocol/codec'
import * as api from '@quorate/kafka-protocol/messages'

/** An element of a request's array, with the handler's state for it and its part of the response. */
const elementBytes = 512
/** A decoded character, and its copies in keys, messages and the response. */
const characterBytes = 4

/** What an element costs where the response to it is a whole list of configs. */
const largeElementBytes: ReadonlyMap<KafkaApi, number> = new Map<KafkaApi, number>([
  [api.CreateTopics, 8 * 1024],
  [api.DescribeConfigs, 16 * 1024],
])

/** The response to these follows the size of the cluster and not of the request. Metadata and Fetch reserve their own. */
const listings: ReadonlySet<KafkaApi> = new Set<KafkaApi>([
  api.ConsumerGroupDescribe,
  api.DeleteAcls,
  api.DescribeAcls,
  api.DescribeClientQuotas,
  api.DescribeGroups,
  api.DescribeLogDirs,
  api.DescribeProducers,
  api.DescribeTopicPartitions,
  api.DescribeTransactions,
  api.DescribeUserScramCredentials,
  api.ElectLeaders,
  api.ListGroups,
  api.ListPartitionReassignments,
  api.ListTransactions,
])
const listingBytes = 2 * 1024 * 1024

/** A request that costs less has too few elements for a large response. */
export const largeCost = 256 * 1024

/** Error messages that one response may carry. Further errors have only their code. */
const maxErrorCharacters = 1024 * 1024

/** Estimates the heap that a decoded request needs until it is answered. */
export function requestCost(table: KafkaApi, request: unknown): number {
  return (
    costOf(request, largeElementBytes.get(table) ?? elementBytes) +
    (isListing(table, request) ? listingBytes : 0)
  )
}

function isListing(table: KafkaApi, request: unknown): boolean {
  if (table !== api.OffsetFetch) return listings.has(table)
  const { topics, groups } = request as { topics: unknown; groups: readonly { topics: unknown }[] }
  return topics === null || groups.some((group) => group.topics === null)
}

function costOf(value: unknown, perElement: number): number {
  if (typeof value === 'string') return value.length * characterBytes
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return 0
  let bytes = 0
  if (Array.isArray(value)) for (const element of value) bytes += perElement + costOf(element, perElement)
  else for (const name in value) bytes += costOf((value as Record<string, unknown>)[name], perElement)
  return bytes
}

/** Removes the error messages beyond the limit from a response, since each element of a request can repeat a long one. */
export function limitErrorMessages(response: unknown): void {
  let room = maxErrorCharacters
  const visit = (value: unknown): void => {
    if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return
    const status = value as { errorMessage?: unknown }
    if (typeof status.errorMessage === 'string' && (room -= status.errorMessage.length) < 0)
      status.errorMessage = null
    for (const member of Array.isArray(value) ? value : Object.values(value)) visit(member)
  }
  visit(response)
}
