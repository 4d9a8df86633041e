import { type Clock, errorCode, sleep } from '@quorate/base'
import {
  DeliveryError,
  type NodeId,
  RaftError,
  type RaftNode,
  type RaftStatus,
  type RaftTransport,
} from '@quorate/raft'
import { StoreError } from '../../errors.ts'
import { decodeReadiness, encodeOriginQuestion } from '../../protocol/messages/status-message.ts'
import type { Readiness } from '../../protocol/status.ts'
import { traitsOf } from './transport-traits.ts'

/** The running node of a {@link RestoreWatch}. */
export interface WatchedNode {
  readonly raft: RaftNode
  readonly peerIds: readonly NodeId[]
  /** It also reaches this node. A node with another cluster id refuses the request. */
  readonly ask: (to: NodeId, request: Uint8Array) => Promise<Uint8Array>
  /** Gets STORE_OBSERVER_RESET, or the RAFT_COMMITTED_LOST that no recovery explains. */
  readonly onEnd: (error: Error) => void
  readonly clock: Clock
  readonly signal: AbortSignal
}

const intervalMs = 500

/**
 * Decides when an observer with `onRestore: 'reset'` gives up its copy. That needs two facts.
 *
 * The observer cannot continue its log: its peers belong to another quorum, as after a restore, or its leader lacks its committed
 * records or replaces them with a snapshot, as after a recovery. And such a node has resumed beyond the observer's offset.
 */
export class RestoreWatch {
  readonly #couldVote: boolean
  readonly #started = Promise.withResolvers<WatchedNode>()

  /** @param couldVote - false if this node has joined as an observer, and no node can reach it to ask for a vote */
  constructor(couldVote: boolean) {
    this.#couldVote = couldVote
  }

  /** The transport for the node's Raft. It sends nothing before `start`, because the offset is too low during the replay. */
  guard(transport: RaftTransport): RaftTransport {
    return {
      ...traitsOf(transport),
      serve: (handler) => transport.serve(handler),
      meet: (id, endpoints) => transport.meet?.(id, endpoints),
      request: async (to, request, options) => {
        const node = await this.#started.promise
        const response = await transport.request(to, request, options)
        const isReplacing = response.type === 'fetch' && response.snapshotId !== undefined
        const reset = isReplacing ? await this.#beforeSnapshot(to, node) : undefined
        if (reset === undefined) return response
        node.onEnd(reset)
        throw new DeliveryError('unreachable', reset.message)
      },
    }
  }

  /** Call it when the replay has ended. */
  start(node: WatchedNode): void {
    this.#started.resolve(node)
    this.#run(node).catch(node.onEnd)
  }

  async #run(node: WatchedNode): Promise<void> {
    const { raft, clock, signal } = node
    let failure: Error | undefined
    void raft.failed.then((error) => (failure = error))
    while (!signal.aborted) {
      const end = await (failure === undefined
        ? this.#withoutLeader(node)
        : this.#afterFailure(failure, node))
      if (end !== undefined) return node.onEnd(end)
      await sleep(clock, intervalMs, signal).catch(() => undefined)
    }
  }

  async #withoutLeader(node: WatchedNode): Promise<Error | undefined> {
    const isOrphan = (status: RaftStatus): boolean =>
      status.leaderId === undefined &&
      status.quorumId !== undefined &&
      isSurelyObserver(status, this.#couldVote)
    if (!isOrphan(node.raft.status())) return undefined
    const peers = await readyAmong(node.peerIds, node)
    const status = node.raft.status()
    // Its own quorum still works, so this is a split or a broken link. A peer that names no quorum proves nothing.
    if (peers.some(({ quorumId = status.quorumId }) => quorumId === status.quorumId)) return undefined
    return isOrphan(status) ? resetBy(peers, node) : undefined
  }

  async #afterFailure(failure: Error, node: WatchedNode): Promise<Error | undefined> {
    if (!isCommittedLost(failure) || !isSurelyObserver(node.raft.status(), this.#couldVote)) return failure
    // A recovered leader refuses its followers before it has moved its offset, and is ready only afterwards.
    const leader = await readyAmong([failure.details['leaderId'] as NodeId], node)
    if (leader.length > 0) return (await resetBy(leader, node)) ?? failure
    return resetBy(await readyAmong(node.peerIds, node), node)
  }

  /** Raft cannot tell whether a snapshot continues the log, and would delete lost writes with it. */
  async #beforeSnapshot(leaderId: NodeId, node: WatchedNode): Promise<Error | undefined> {
    const { offset } = await readinessOf(node.raft.id, node)
    if (offset === 0) return undefined
    // An authorization may deny the request, and the observer must still catch up.
    const leader = await readinessOf(leaderId, node).catch(() => undefined)
    return leader && isSurelyObserver(node.raft.status(), this.#couldVote)
      ? resetBy([leader], node)
      : undefined
  }
}

/** A removal that is not committed may be undone, and the node is then a voter again. */
function isSurelyObserver({ id, voters, areVotersCommitted }: RaftStatus, couldVote: boolean): boolean {
  return voters.every((voter) => voter.id !== id) && (areVotersCommitted || !couldVote)
}

/** A node that is not ready may be stale. STORE_NO_LEADER reports an observer that gets no response. */
async function readyAmong(ids: readonly NodeId[], node: WatchedNode): Promise<Readiness[]> {
  const responses = await Promise.allSettled(ids.map((id) => readinessOf(id, node)))
  return responses.flatMap((each) => (each.status === 'fulfilled' && each.value.ready ? [each.value] : []))
}

async function readinessOf(id: NodeId, { ask }: WatchedNode): Promise<Readiness> {
  return decodeReadiness(await ask(id, encodeOriginQuestion()))
}

async function resetBy(peers: readonly Readiness[], node: WatchedNode): Promise<Error | undefined> {
  const { offset } = await readinessOf(node.raft.id, node)
  const restoredAt = Math.max(0, ...peers.map((peer) => peer.restoredAt ?? 0))
  if (restoredAt <= offset) return undefined
  const message = `this observer starts again: it was at offset ${offset}, and its quorum was restored or recovered at offset ${restoredAt}`
  return new StoreError('STORE_OBSERVER_RESET', message, { offset, restoredAt })
}

export function isCommittedLost(error: unknown): error is RaftError {
  return errorCode(error) === 'RAFT_COMMITTED_LOST'
}

/** Ends the messages of an observer that a restore or a recovery would explain. */
export const resetAdvice =
  "After a restore or recovery of its quorum, an observer with `onRestore: 'reset'` starts again automatically"

/** Adds {@link resetAdvice} to RAFT_COMMITTED_LOST on an observer. */
export function withResetAdvice(error: Error, raft: RaftNode): Error {
  if (!isCommittedLost(error) || !isSurelyObserver(raft.status(), false)) return error
  return new RaftError(error.code, `${error.message}. ${resetAdvice}`, error.details)
}
