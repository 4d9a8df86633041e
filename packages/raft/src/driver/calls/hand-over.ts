import type { Cancel, Offset } from '@quorate/base'
import { findVoter } from '../../core/voters/quorum.ts'
import type { NodeOptions } from '../../options.ts'
import type { CoreLoop } from '../core-loop.ts'
import type { LeadershipTransfer } from './leadership-transfer.ts'

/** The longest pause between two attempts, which limits the elections if no voter is fit to lead. */
const maxPauseMs = 300_000

/** Transfers the leadership away from a node that cannot read its old data, or whose `shouldLead` says so. It keeps voting. */
export class HandOver {
  readonly #options: NodeOptions
  readonly #loop: CoreLoop
  readonly #transfer: LeadershipTransfer
  #isDamaged = false
  #attempts = 0
  #nextMs = -Infinity
  #cancel: Cancel | undefined

  constructor(options: NodeOptions, loop: CoreLoop, transfer: LeadershipTransfer) {
    this.#options = options
    this.#loop = loop
    this.#transfer = transfer
  }

  /** Starts or stops checking, as this node leads or not. */
  leads(isLeader: boolean): void {
    const { clock, electionTimeoutMs, shouldLead } = this.#options
    this.#cancel?.()
    if (!isLeader || (shouldLead === undefined && !this.#isDamaged)) return
    this.#cancel = clock.setTimer(electionTimeoutMs / 2, () => {
      this.leads(true)
      try {
        if (clock.now() >= this.#nextMs && (this.#isDamaged || shouldLead?.() === false)) this.#attempt()
      } catch (error) {
        this.#loop.fail(error as Error)
      }
    })
  }

  /** Data from `offset` on, which this node no longer needs itself, could not be read for a follower. */
  unreadable(err: unknown, offset: Offset): void {
    if (this.#isDamaged || this.#loop.hasStopped) return
    this.#isDamaged = true
    const message = `cannot read old data at offset ${offset} for a follower; this node keeps voting, but hands the leadership over. Replace its directory`
    this.#options.logger.error({ code: 'HISTORY_UNREADABLE', err, offset }, message)
    this.leads(this.#loop.core.role === 'leader')
  }

  #attempt(): void {
    const { clock, logger, electionTimeoutMs, fetchTimeoutMs } = this.#options
    const { progress, voterHistory } = this.#loop.core
    // A transfer holds up proposals, so it is not tried with a voter that lags.
    const successors = progress.filter(
      (replica) =>
        findVoter(voterHistory.voters, replica.id, replica) !== undefined &&
        clock.now() - replica.lastCaughtUpMs < fetchTimeoutMs,
    )
    // In turn, because a successor may be unfit too, and hand the leadership back.
    const to = successors.toSorted((a, b) => a.id - b.id)[this.#attempts % successors.length]?.id
    if (to === undefined) return
    this.#nextMs = clock.now() + Math.min(maxPauseMs, electionTimeoutMs * 2 ** this.#attempts++)
    logger.warn({ to }, `this node is not fit to lead; transferring the leadership to node ${to}`)
    this.#transfer.begin(to).catch((err: unknown) => logger.warn({ err }, 'cannot hand the leadership over'))
  }
}
