import type { Batch, Epoch, SnapshotId } from '@quorate/base'
import type { Endpoints, NodeId, RaftRequest, RaftResponse } from './messages.ts'

/**
 * Why a request got no response.
 *
 * - `refused`: the peer's machine refused the connection, so its process is not running.
 * - `disconnected`: the connection broke while the request was in flight. The peer may have acted on it.
 * - `unreachable`: no connection could be made, for an unknown reason.
 * - `timeout`: no response arrived in time.
 */
export type DeliveryFailure = 'refused' | 'disconnected' | 'unreachable' | 'timeout'

/** Thrown by {@link RaftTransport.request}. */
export class DeliveryError extends Error {
  override readonly name = 'DeliveryError'
  readonly reason: DeliveryFailure

  constructor(reason: DeliveryFailure, message: string, options?: ErrorOptions) {
    super(message, options)
    this.reason = reason
  }
}

/** The authenticated sender of a request, if the transport knows it. Raft only passes it to attachment handlers. */
export interface Sender {
  /** As in `User:alice`. */
  readonly principal: string
  readonly remoteAddress: string
}

/** Handles a request from another node. Never rejects. */
export type RaftRequestHandler = (request: RaftRequest, sender?: Sender) => Promise<RaftResponse>

/**
 * Carries messages between nodes. Messages are plain data and may be lost, delayed, duplicated or reordered, but not
 * altered. `rpcTransport` in `@quorate/raft-rpc` implements it.
 */
export interface RaftTransport {
  /**
   * The size limit of an encoded message in bytes. Raft fits its messages to a limit of 256 KiB or more, and leaves 16 KiB of it for
   * headers. A proposal that is larger than the rest is refused with RAFT_BATCH_TOO_LARGE.
   * @default no limit is known
   */
  readonly maxFrameBytes?: number | undefined
  /**
   * Whether it carries `FetchRequest.batchPosition` and `FetchResponse.batchPart`. Otherwise every batch is sent whole, and must
   * cross the link within `requestTimeoutMs`.
   * @default false
   */
  readonly carriesBatchParts?: boolean | undefined
  /**
   * Whether it carries `ReadIndexRequest.voter` and `FetchRequest.incarnation`. A read on a follower of at most three voters then takes
   * one round trip instead of two. A transport that authenticates its peers must check `voter.id` as it checks a fetch's `replicaId`.
   * @default false
   */
  readonly carriesReadVoter?: boolean | undefined
  /**
   * Whether it carries a fetch's `stream`, `incarnation` and `maxBytes`, and a response's `stream`, `streamOffset` and `heldMs`, and
   * does not make a request wait behind eight held fetches. `pipelinesFetches` needs it.
   * @default false
   */
  readonly carriesFetchStreams?: boolean | undefined
  /** Sends `request` to `to` and resolves with the response. @throws DeliveryError, and nothing else */
  request(to: NodeId, request: RaftRequest, options: { readonly timeoutMs: number }): Promise<RaftResponse>
  /** Serves incoming requests with `handler` until the returned function is called. */
  serve(handler: RaftRequestHandler): () => void
  /** Reports the endpoints of node `id`, often repeatedly. Omit it if the transport knows all addresses. */
  meet?(id: NodeId, endpoints: Endpoints): void
}

/** The leader, as far as this node knows. */
export interface Leadership {
  readonly epoch: Epoch
  readonly leaderId: NodeId | undefined
}

/**
 * Consumes the committed log. `leadership` and `canSnapshot` are synchronous, and so is `apply` without `awaitsApply`. They must
 * not throw: an exception stops the node (`RaftNode.failed`). Implement both `snapshot` and `load`, or neither.
 *
 * Raft calls no method while `resume`, `load` or an awaited `apply` is pending. The exception is a snapshot that has begun: Raft reads
 * its chunks, and calls `snapshotMade`, beside any other method.
 */
export interface StateMachine {
  /**
   * Lets `apply` return a promise, for a state in an asynchronous database. Its batches count as applied when the promise
   * resolves: outcomes, reads, `applied`, `leadership`, snapshots and `load` wait for that, while elections and replication
   * continue. A rejection stops the node. `close` does not wait for the promise.
   *
   * An `apply` that awaits an outcome, a read or a snapshot of its own node deadlocks. The node warns with APPLY_STALLED when
   * one call has been pending for 10 s. `electionTimeoutMs` must exceed the longest call, or the leadership keeps moving.
   *
   * @default false
   */
  readonly awaitsApply?: boolean
  /**
   * Applies committed batches in order, without gaps, each once per run. Control batches are included so that offsets are
   * contiguous; skip their payloads. Payloads are views of shared buffers: do not modify them, and copy what you keep.
   */
  apply(batches: readonly Batch[]): void
  /**
   * Called when the leader changes. A new leader is told only after `apply` has received everything before its epoch, so
   * its state is complete. The call waits for a pending `ready` or `apply`, so a deposed leader may learn of it late.
   */
  leadership(leadership: Leadership): void
  /**
   * Serializes the current state as chunks that `load` can read on any node. Raft requests the first chunk in the same step. It reads
   * up to 64 KiB before the state changes, unless the iterator waits for I/O or a timer, and the rest while `apply` or `load` runs.
   * Capture the state before the first `yield` or `await`: as a copy, an
   * immutable image or a read transaction. If serializing is slow, return an async iterable with chunks of about 100 KiB. Equal
   * states should give equal bytes, so that a transfer can resume from another leader.
   *
   * An exception fails only this snapshot. If Raft abandons one, after a failure or on `close`, it calls the iterator's `return` once no `next` is pending.
   * If one of the `boundaries` is applied while an iterator is unfinished, both the next `snapshot` and the next `apply` wait
   * until that snapshot has ended. Nothing waits for an array. If one chunk takes a minute, Raft warns with SNAPSHOT_FAILED, and keeps waiting.
   */
  snapshot?(): Iterable<Uint8Array> | AsyncIterable<Uint8Array>
  /** Called when the latest result of `snapshot` is durable. It is not awaited. An exception is reported as a failure of that snapshot. */
  snapshotMade?(snapshot: SnapshotId): void
  /**
   * Replaces the state with a snapshot of everything before `snapshot.endOffset`. `contents` yields verified chunks of any
   * size. Read it to its end and keep the old state until then, because the last step throws if the snapshot is damaged.
   * An earlier snapshot may still be read, and a promise of `ready` may be pending. If it rejects and no older snapshot can be used, the node stops.
   */
  load?(contents: AsyncIterable<Uint8Array>, snapshot: SnapshotId): Promise<void>
  /**
   * For a state machine that keeps its state on disk, so that a start loads no snapshot. It stores `RaftNode.resumePoint()`
   * atomically with each checkpoint. Raft calls this method at most once, before any other. A state without it must start empty,
   * because each start applies the log again.
   *
   * If `isUsable` resolves true for the point of its last checkpoint, it restores that checkpoint and returns the point; `apply`
   * continues from there. Otherwise it discards the checkpoint, starts empty and returns `undefined`. A point is unusable if it is
   * older than the node's newest snapshot, so take a checkpoint in `snapshot`. If the method rejects, the node stops.
   */
  resume?(isUsable: (point: string) => Promise<boolean>): Promise<string | undefined>
  /**
   * Backpressure. Raft asks before each `apply`, and while a returned promise is pending it calls neither that nor `leadership`. A method that has
   * ever returned `undefined` is then asked again, until it returns that or a promise that resolves at once. After a promise of any other, Raft
   * calls `apply` once before it asks again, so the method may be `async`. The node still stores,
   * acknowledges and commits batches, so a leader should also hold back its proposals. A rejection stops the node.
   *
   * @returns `undefined` if the state machine can take more
   */
  ready?(): Promise<void> | undefined
  /** While it returns false, Raft postpones the snapshots that are due by size or by time. @default true */
  canSnapshot?(): boolean
}
