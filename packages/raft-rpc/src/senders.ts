import type { NodeId, RaftRequest } from '@quorate/raft'
import { type Peer, type Principal, type RpcContext, RpcError } from '@quorate/transport'
import { anonymous } from '@quorate/transport/internal'
import type { QuorumHooks } from '@quorate/base/internal'

/** The claimed sender of a request. */
interface Sender {
  readonly nodeId: NodeId
  /** Leaders and readers do not name their disk. */
  readonly directoryId: string | undefined
}

/** Binds each authenticated connection to the first node and directory that it claimed. */
export class Senders {
  readonly #nodeOf: ((principal: Principal) => NodeId | undefined) | undefined
  readonly #hooks: QuorumHooks | undefined
  readonly #bound = new WeakMap<Peer, Sender>()

  /** @param nodeOf - maps a principal to its node id, if known */
  constructor(nodeOf: ((principal: Principal) => NodeId | undefined) | undefined, hooks?: QuorumHooks) {
    this.#hooks = hooks
    this.#nodeOf = nodeOf
  }

  /** @throws RPC_NOT_AUTHORIZED if the request claims another sender */
  check(request: RaftRequest, { peer, principal }: RpcContext): void {
    if (principal === anonymous && this.#nodeOf === undefined) return
    const sender = senderOf(request)
    if (sender === undefined) return
    const isUnmapped = this.#nodeOf !== undefined && this.#nodeOf(principal) !== sender.nodeId
    if (isUnmapped && !this.#observes(request))
      throw new RpcError('RPC_NOT_AUTHORIZED', `${principal} is not node ${sender.nodeId}`)
    const bound = this.#bound.get(peer)
    if (bound !== undefined && !isSame(bound, sender))
      throw new RpcError(
        'RPC_NOT_AUTHORIZED',
        `this connection is bound to node ${bound.nodeId} and its directory`,
      )
    if (bound?.directoryId === undefined) this.#bound.set(peer, sender)
    this.#hooks?.onAdmitted(sender.nodeId, isUnmapped)
  }

  #observes(request: RaftRequest): boolean {
    if (request.type !== 'fetch' && request.type !== 'fetch-snapshot') return false
    return this.#hooks?.isUnnamedObserver(request.replicaId) === true
  }
}

function isSame(a: Sender, b: Sender): boolean {
  const isOtherDisk =
    a.directoryId !== undefined && b.directoryId !== undefined && a.directoryId !== b.directoryId
  return a.nodeId === b.nodeId && !isOtherDisk
}

/** Nothing if a request names no sender. */
function senderOf(request: RaftRequest): Sender | undefined {
  switch (request.type) {
    case 'vote':
      return { nodeId: request.candidateId, directoryId: request.candidateDirectoryId }
    case 'begin-quorum-epoch':
    case 'end-quorum-epoch':
      return { nodeId: request.leaderId, directoryId: undefined }
    case 'fetch':
    case 'fetch-snapshot':
      // An observer may have no id.
      return request.replicaId < 0
        ? undefined
        : { nodeId: request.replicaId, directoryId: request.replicaDirectoryId }
    case 'read-index':
      return request.voter && { nodeId: request.voter.id, directoryId: undefined }
  }
}
