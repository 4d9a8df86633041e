import type { NodeId, Voter } from '../messages.ts'

/** The configuration of the core. Times are in milliseconds. */
export interface CoreConfig {
  readonly id: NodeId
  readonly directoryId: string
  readonly clusterId: string
  /** Identifies this process: a random positive integer, drawn at each start. Without it a copied directory goes undetected. */
  readonly incarnation?: number | undefined
  /** Whether the driver can install snapshots. @default true */
  readonly hasSnapshots?: boolean | undefined
  /** Whether a node that starts behind the leader's latest snapshot loads it, instead of applying the log before it. @default false */
  readonly skipsRetainedLog?: boolean | undefined
  /** Whether a leader serves streams of fetches. The driver must then send `batches-sent`. @default false */
  readonly pipelinesFetches?: boolean | undefined
  /** Whether the directory was formatted to join an existing quorum. */
  readonly isJoiner: boolean
  /** The voters until the log names some. Empty on a node that joins an existing quorum. */
  readonly bootstrapVoters: readonly Voter[]
  /** The nodes, besides the known voters, that a node without a leader queries for one. */
  readonly contacts: readonly NodeId[]
  /** A voter without a leader starts an election after a random time between this and twice this. */
  readonly electionTimeoutMs: number
  /** A follower starts an election after this long without its leader. A leader resigns after 1.5 times this without a quorum. */
  readonly fetchTimeoutMs: number
  /** How long a leader may hold a fetch while it has nothing new. */
  readonly fetchMaxWaitMs: number
  /** How long any other request may take. */
  readonly requestTimeoutMs: number
  /** Pause before a failed request is repeated. */
  readonly retryBackoffMs: number
  /** Longest pause after a lost election. */
  readonly electionBackoffMaxMs: number
  /** Voters that detect the end of the leader's process start their elections at random times within this window. */
  readonly electionJitterMs: number
  /** The most bytes of a snapshot to request at once. */
  readonly snapshotFetchMaxBytes: number
  /** Rate limit of snapshot transfers; none if absent. */
  readonly snapshotFetchBytesPerSecond?: number | undefined
  /** A leader whose oldest write takes longer resigns, if the other voters form a majority. */
  readonly diskStallTimeoutMs: number
  /** Whether the leader serves reads by lease, and followers withhold votes for it. */
  readonly readLease?: ReadLease | undefined
}

/** How long a follower withholds its vote, and how much clock drift a leader allows for. */
export interface ReadLease {
  readonly durationMs: number
  /** The largest relative difference between the rates of two clocks. */
  readonly maxClockDriftRatio: number
}
