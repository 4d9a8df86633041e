import type { NodeId, RaftNode, RaftOptions, StateMachine, Voter } from '@quorate/raft'
import type { Address } from '@quorate/transport'
import type { Trouble } from '../../problems/problem.ts'
import type { MessageHandler } from '../../protocol/return-path.ts'
import type { Position } from '../../protocol/ordering.ts'
import type { RestoreWatch } from './restore-watch.ts'
import type { ReleaseLink } from './leader-release.ts'

/** Carries commands between the nodes of a store, beside Raft's messages. */
export interface CommandLink {
  /** The limit that its transport states. */
  readonly maxFrameBytes?: number | undefined
  /** Sends `request` to another node, at most once. @throws if no response arrived */
  ask(to: NodeId, request: Uint8Array, options?: { readonly timeoutMs: number }): Promise<Uint8Array>
  /** Sets the handler of other nodes' requests; see `Ordering`. @param store - what clients check: the store's id, and a checksum of its voters */
  serve(answer: MessageHandler, store?: { id(): string | undefined; votersTag?(): number }): void
}

/**
 * Remembers where a node first had everything that was committed. A flag would not do: a restart replays only up to the stored
 * high watermark, which can be lower.
 */
export interface FirstLoad {
  /** Raft's offset at that time, as of the node's start; `Infinity` if it has never caught up. */
  readonly offset: Position
  /** Stores a lower offset for later starts, in the background. @default the node's log does not outlive it */
  readonly record?: (offset: Position) => void
}

export type StoreStateMachine = StateMachine &
  Required<Pick<StateMachine, 'snapshot' | 'snapshotMade' | 'load'>>

/** Options of `RaftOrdering`. */
export interface RaftOrderingOptions {
  /** This node's identity, ports and log. */
  readonly raft: Pick<
    RaftOptions,
    'id' | 'directoryId' | 'clock' | 'logger' | 'log' | 'snapshots' | 'retainFrom'
  >
  /** Opens the node, which is closed with the ordering. Its ports stay the caller's. Pass the arguments on to Raft. */
  readonly open: (
    stateMachine: StoreStateMachine,
    retainFrom: () => Position | undefined,
    shouldLead: () => boolean,
    boundaries: NonNullable<RaftOptions['boundaries']>,
  ) => RaftNode
  /** Why another node has recently refused this one, if any has. */
  readonly refusal?: () => string | undefined
  /** @default the leader's release is not checked */
  readonly releases?: ReleaseLink
  /** Whether `nodeOf` admits node `id` only as an observer. */
  readonly isExempt?: (id: number) => boolean
  /** Started with the node. @default none */
  readonly scrubber?:
    | {
        readonly isDamaged: boolean
        readonly trouble?: Trouble | undefined
        start(isRetained: () => boolean): void
        unreadable?(): void
      }
    | undefined
  /** Resolves with the error that stops the node once its files are gone. @default they are not watched */
  readonly lost?: Promise<Error> | undefined
  /** @default a node that has applied any record counts as loaded */
  readonly firstLoad?: FirstLoad
  /** A single node needs none. */
  readonly link?: CommandLink
  /** The initial addresses of this node and the others. @default none */
  readonly peers?: Readonly<Record<NodeId, Address>>
  /** If set, the node requests its promotion until it is a voter, and then calls this. @default no request */
  readonly onVoting?: () => Promise<void>
  /** Milliseconds between two checks that `peers` form one quorum in which this node votes. @default no checks */
  readonly peerCheckIntervalMs?: number
  /** `peers` does not list this node, so it need not vote. @default false */
  readonly isUnlisted?: boolean
  /** Throws if this node must not open beside the voters of its log. */
  readonly checkVoters?: (voters: readonly Voter[]) => void
  /** If set, `failed` resolves with STORE_OBSERVER_RESET when a restore or recovery has left this observer behind. @default it does not */
  readonly restoreWatch?: RestoreWatch | undefined
  /** Milliseconds that a membership request may wait for a leader. */
  readonly timeoutMs: number
  /** Called after the node is closed, to release its ports. */
  readonly release?: () => Promise<void>
}
