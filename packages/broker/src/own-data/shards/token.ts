import type { PartitionName } from '../../delta-applier/local-partitions.ts'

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

/** A token is this text, and then its sequence. It is valid in a header, a URL and JSON. */
export function tokenPrefix(token: Omit<Token, 'sequence'>): string {
  const { clusterId, topicId, partitionId, brokerEpoch, leaderEpoch, leaderBrokerEpoch } = token
  const names = [clusterId, topicId].map((name) => Buffer.from(name).toString('base64url'))
  return [version, ...names, partitionId, brokerEpoch, leaderEpoch, leaderBrokerEpoch, ''].join('.')
}

const format = new RegExp(
  String.raw`^${version}\.([\w-]{1,1000})\.([\w-]{1,1000})${String.raw`\.(\d{1,16})`.repeat(5)}$`,
)
const [clusterIdOf, topicIdOf] = [nameDecoder(), nameDecoder()]

/** @returns undefined for anything but a token of this version */
export function decodeToken(text: unknown): Token | undefined {
  const parts = typeof text === 'string' ? format.exec(text) : null
  if (parts === null) return undefined
  return {
    clusterId: clusterIdOf(parts[1]!),
    topicId: topicIdOf(parts[2]!),
    partitionId: Number(parts[3]),
    brokerEpoch: Number(parts[4]),
    leaderEpoch: Number(parts[5]),
    leaderBrokerEpoch: Number(parts[6]),
    sequence: Number(parts[7]),
  }
}

/** It remembers its last name, which most tokens of a server repeat. */
function nameDecoder(): (text: string) => string {
  let last = { text: '', name: '' }
  return (text) => {
    if (text !== last.text) last = { text, name: Buffer.from(text, 'base64url').toString() }
    return last.name
  }
}

export function isOlder(token: Token, other: Token): boolean {
  const order =
    token.leaderEpoch - other.leaderEpoch ||
    token.leaderBrokerEpoch - other.leaderBrokerEpoch ||
    token.sequence - other.sequence
  return order < 0
}
