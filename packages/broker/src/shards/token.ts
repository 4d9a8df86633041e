import type { PartitionName } from '../delta-applier/local-partitions.ts'

/** Identifies one write or copy from a leader to one process of a follower. */
export interface Token extends PartitionName {
  readonly clusterId: string
  /** The follower's. It is the offset of a registration, and so also identifies the broker. */
  readonly brokerEpoch: number
  readonly leaderEpoch: number
  /** The only live broker keeps its leader epochs through a restart, after which its sequence starts again. */
  readonly leaderBrokerEpoch: number
  readonly sequence: number
}

const version = 1

/** The text is valid in a header, a URL and JSON. */
export function encodeToken(token: Token): string {
  const { clusterId, topicId, partitionId, brokerEpoch, leaderEpoch, leaderBrokerEpoch, sequence } = token
  const names = [clusterId, topicId].map((name) => Buffer.from(name).toString('base64url'))
  return [version, ...names, partitionId, brokerEpoch, leaderEpoch, leaderBrokerEpoch, sequence].join('.')
}

const format = new RegExp(String.raw`^${version}(\.[\w-]{1,1000}){2}(\.\d{1,16}){5}$`)

/** @returns undefined for anything but a token of this version */
export function decodeToken(text: unknown): Token | undefined {
  if (typeof text !== 'string' || !format.test(text)) return undefined
  const parts = text.split('.')
  const name = (index: number): string => Buffer.from(parts[index]!, 'base64url').toString()
  return {
    clusterId: name(1),
    topicId: name(2),
    partitionId: Number(parts[3]),
    brokerEpoch: Number(parts[4]),
    leaderEpoch: Number(parts[5]),
    leaderBrokerEpoch: Number(parts[6]),
    sequence: Number(parts[7]),
  }
}

export function isOlder(token: Token, other: Token): boolean {
  const order =
    token.leaderEpoch - other.leaderEpoch ||
    token.leaderBrokerEpoch - other.leaderBrokerEpoch ||
    token.sequence - other.sequence
  return order < 0
}
