import type { NodeId } from '@quorate/raft'

/** The nodes to partition. */
interface Parties {
  /** Nodes that are only brokers. If one is isolated, it is the first. */
  readonly brokers: readonly NodeId[]
  readonly controllers: readonly NodeId[]
  readonly activeController: NodeId
}

/** A kind of network partition. */
export interface NetworkPartition {
  /** Pairs of nodes that do not reach each other. */
  readonly cuts: (parties: Parties) => readonly (readonly [NodeId, NodeId])[]
  /** Whether the first broker must be fenced, and must fence itself. */
  readonly fencesFirst: boolean
}

/** The network partitions of KIP-500: brokers that cannot reach each other, the controllers, or the active controller. */
export const networkPartitions = {
  /** A broker reaches no other node. */
  'lone-broker': {
    cuts: ({ brokers: [lone = 0, ...others], controllers }) =>
      [...others, ...controllers].map((id) => [lone, id]),
    fencesFirst: true,
  },
  /** Brokers reach the controllers, and not each other. */
  'between-brokers': {
    cuts: ({ brokers }) => brokers.flatMap((one, index) => brokers.slice(index + 1).map((id) => [one, id])),
    fencesFirst: false,
  },
  /** A broker keeps running, but reaches no controller: a zombie. */
  'from-controllers': {
    cuts: ({ brokers: [zombie = 0], controllers }) => controllers.map((id) => [zombie, id]),
    fencesFirst: true,
  },
  /** A broker reaches every node except the active controller. */
  'from-active-controller': {
    cuts: ({ brokers: [first = 0], activeController }) => [[first, activeController]],
    fencesFirst: true,
  },
} as const satisfies Readonly<Record<string, NetworkPartition>>

/** One of {@link networkPartitions}. */
export type NetworkPartitionName = keyof typeof networkPartitions
