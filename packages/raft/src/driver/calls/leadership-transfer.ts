import type { Cancel } from '@quorate/base'
import { bySuccession } from '../../core/leader/transfer.ts'
import { RaftError } from '../../errors.ts'
import type { NodeId } from '../../messages.ts'
import type { NodeOptions } from '../../options.ts'
import type { CoreLoop } from '../core-loop.ts'

/** Transfers leadership to another voter, one transfer at a time. */
export class LeadershipTransfer {
  readonly #options: NodeOptions
  readonly #loop: CoreLoop
  #current: { readonly call: PromiseWithResolvers<NodeId>; readonly cancel: Cancel } | undefined

  constructor(options: NodeOptions, loop: CoreLoop) {
    this.#options = options
    this.#loop = loop
  }

  /**
   * @param to - @default a voter that is fit to lead, with the longest log
   * @returns the new leader
   * @throws RAFT_NOT_LEADER, RAFT_TRANSFER_FAILED, RAFT_CLOSED, RAFT_FAILED
   */
  async begin(to?: NodeId): Promise<NodeId> {
    this.#loop.flush()
    this.#loop.assertLeads()
    const { voterHistory, progress } = this.#loop.core
    const others = new Set(voterHistory.voters.map(({ id }) => id).filter((id) => id !== this.#options.id))
    const order = bySuccession(this.#options.clock.now(), this.#options.fetchTimeoutMs)
    const successor = to ?? progress.filter(({ id }) => others.has(id)).toSorted(order)[0]?.id
    if (successor === undefined || !others.has(successor))
      throw new RaftError('RAFT_TRANSFER_FAILED', `node ${String(successor)} is not another voter`)
    if (this.#current !== undefined)
      throw new RaftError('RAFT_TRANSFER_FAILED', 'another leadership transfer is in progress')
    const limitMs = 3 * this.#options.electionTimeoutMs
    const call = Promise.withResolvers<NodeId>()
    const cancel = this.#options.clock.setTimer(limitMs, () =>
      this.failed(`no new leader appeared within ${limitMs} ms`),
    )
    this.#current = { call, cancel }
    this.#loop.step({ type: 'transfer', to: successor })
    return call.promise
  }

  /** A leader is known. If it is any other node, the transfer succeeded. */
  leads(leaderId: NodeId | undefined): void {
    if (leaderId !== undefined && leaderId !== this.#options.id) this.#settle()?.resolve(leaderId)
  }

  failed(why: string): void {
    this.#settle()?.reject(new RaftError('RAFT_TRANSFER_FAILED', why))
  }

  #settle(): PromiseWithResolvers<NodeId> | undefined {
    const current = this.#current
    this.#current = undefined
    current?.cancel()
    return current?.call
  }
}
