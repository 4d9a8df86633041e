import { type Epoch } from '@quorate/base'
import { errorMessage, propertyOf } from '@quorate/base/internal'
import { describeWait } from '../../core/election/bootstrap.ts'
import type { NodeId, RaftResponse } from '../../messages.ts'
import type { NodeOptions } from '../../options.ts'
import type { Leadership } from '../../ports.ts'
import type { CoreLoop } from '../core-loop.ts'

/** Milliseconds between two lines about the same search for a quorum. */
const repeatMs = 10_000

/**
 * Logs the state of the quorum: the leader or, after `fetchTimeoutMs` without one and then every ten seconds, the result of
 * contacting each node.
 */
export class QuorumLog {
  readonly #options: NodeOptions
  readonly #loop: CoreLoop
  #leaderId: NodeId | undefined
  #writtenEpoch: Epoch | undefined
  /** When a leader of that epoch, or the lack of one, was last logged. */
  readonly #writtenMs = new Map<NodeId | undefined, number>()
  /** The result of the last request to each node, while this one looks for a quorum. */
  readonly #outcomes = new Map<NodeId, string>()
  #nextSearchLineMs = 0

  constructor(options: NodeOptions, loop: CoreLoop) {
    this.#options = options
    this.#loop = loop
  }

  /** Leadership changed. The lack of a leader is logged once, however many epochs pass; a flapping leader, every ten seconds. */
  leadership({ epoch, leaderId }: Leadership): void {
    if (leaderId === undefined && this.#leaderId === undefined) return
    this.#leaderId = leaderId
    const nowMs = this.#options.clock.now()
    if (epoch !== this.#writtenEpoch) this.#writtenMs.clear()
    this.#writtenEpoch = epoch
    if (nowMs < (this.#writtenMs.get(leaderId) ?? -Infinity) + repeatMs) return
    this.#writtenMs.set(leaderId, nowMs)
    this.#options.logger.info({ epoch, leaderId, role: this.#loop.core.role }, 'leadership')
  }

  /** Node `id` responded. */
  answered(id: NodeId, response: Pick<RaftResponse, 'error' | 'leaderId'>): void {
    const { role, leaderId } = this.#loop.core
    if (role === 'leader' || leaderId === id) this.#outcomes.clear()
    else if (leaderId === undefined) this.#search(id, this.#sayingOf(response))
  }

  #sayingOf({ error, leaderId }: Pick<RaftResponse, 'error' | 'leaderId'>): string {
    const { id } = this.#options
    if (error === 'INCONSISTENT_CLUSTER_ID') return 'it belongs to another cluster'
    if (leaderId === undefined) return 'it responds, but knows no leader'
    // Peers briefly still name a leader that has just restarted.
    return leaderId === id
      ? `it follows another node with id ${id}: the id is used twice, or this node has just restarted`
      : `it follows node ${leaderId}`
  }

  /** A request to node `id` failed with `error`. */
  failed(id: NodeId, error: unknown): void {
    const { role, leaderId } = this.#loop.core
    // A follower whose leader is silent names it until there is another.
    const isSearching = leaderId === undefined || leaderId === id || this.#outcomes.size > 0
    if (role !== 'leader' && isSearching) this.#search(id, reasonOf(error))
  }

  #search(id: NodeId, outcome: string): void {
    const { clock, logger, fetchTimeoutMs } = this.#options
    const nowMs = clock.now()
    if (this.#outcomes.size === 0) this.#nextSearchLineMs = nowMs + fetchTimeoutMs
    this.#outcomes.set(id, outcome)
    if (nowMs < this.#nextSearchLineMs) return
    this.#nextSearchLineMs = nowMs + repeatMs
    const { epoch, awaitedVoters } = this.#loop.core
    const cause = awaitedVoters.length > 0 && { cause: describeWait(awaitedVoters) }
    logger.warn({ epoch, others: Object.fromEntries(this.#outcomes), ...cause }, 'looking for a quorum')
  }
}

/** The message of the error that explains why a request failed. */
function reasonOf(error: unknown): string {
  return errorMessage(propertyOf(error, 'cause') ?? error)
}
