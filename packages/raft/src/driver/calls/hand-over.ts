import type { Cancel, Offset } from '@quorate/base'
import { canTakeOver } from '../../core/leader/transfer.ts'
import { findVoter } from '../../core/voters/quorum.ts'
import type { NodeOptions } from '../../options.ts'
import type { CoreLoop } from '../core-loop.ts'
import type { Fitness } from '../state-machine/fitness.ts'
import type { LeadershipTransfer } from './leadership-transfer.ts'

/** The longest pause between two attempts. Over a transport that omits `appliedOffset`, an unfit voter may hand the leadership back. */
const maxPauseMs = 300_000
/** The same in election timeouts, if the successor says that it is fit. */
const maxPauseForFit = 4

/** Transfers the leadership away from a node that is not fit to lead. If no other voter is fit, the node stays the leader. */
export class HandOver {
  readonly #options: NodeOptions
  readonly #loop: CoreLoop
  readonly #transfer: LeadershipTransfer
  readonly #fitness: Fitness
  #wasBehind = false
  #attempts = 0
  #attemptedMs = -Infinity
  #cancel: Cancel | undefined

  constructor(options: NodeOptions, loop: CoreLoop, transfer: LeadershipTransfer, fitness: Fitness) {
    this.#options = options
    this.#loop = loop
    this.#transfer = transfer
    this.#fitness = fitness
  }

  /** Starts or stops checking, as this node leads or not. */
  leads(isLeader: boolean): void {
    this.#cancel?.()
    this.#fitness.leads(isLeader)
    this.#wasBehind &&= isLeader
    if (!isLeader) return
    this.#cancel = this.#options.clock.setTimer(this.#fitness.intervalMs, () => {
      this.leads(true)
      try {
        this.#check()
      } catch (error) {
        this.#loop.fail(error as Error)
      }
    })
  }

  /**
   * Whether this node had better run on without its log at `offset`. It needs the log after its snapshot only to restart, and its vote
   * may be what lets an intact voter lead.
   */
  canSpare(offset: Offset): boolean {
    const { latestSnapshot, voterHistory } = this.#loop.core
    if (offset < (latestSnapshot?.endOffset ?? 0)) return true
    return voterHistory.voters.length > 1 && this.#fitness.hasApplied(offset)
  }

  /** Data from `offset` on, without which this node can run on, could not be read for a follower. */
  unreadable(err: unknown, offset: Offset): void {
    if (this.#fitness.isDamaged || this.#loop.hasStopped) return
    this.#fitness.isDamaged = true
    const message = `cannot read old data at offset ${offset} for a follower; this node keeps voting, but hands the leadership over. Replace its directory`
    this.#options.logger.error({ code: 'HISTORY_UNREADABLE', err, offset }, message)
  }

  #check(): void {
    const isBehind = this.#fitness.isBehind(this.#options.electionTimeoutMs)
    // After a pause of the whole process, one check can come before the state machine has had its turn.
    if (this.#fitness.isImpaired || (isBehind && this.#wasBehind)) this.#attempt()
    this.#wasBehind = isBehind
  }

  #attempt(): void {
    const { clock, logger, electionTimeoutMs, fetchTimeoutMs } = this.#options
    const { progress, voterHistory, transferringTo } = this.#loop.core
    // A transfer holds up proposals, so it is not tried with a voter that lags.
    const able = progress.filter(
      (replica) =>
        findVoter(voterHistory.voters, replica.id, replica) !== undefined &&
        canTakeOver(replica, clock.now(), fetchTimeoutMs),
    )
    const fit = able.filter(({ appliedOffset }) => appliedOffset !== undefined)
    const successors = (fit.length > 0 ? fit : able).toSorted((a, b) => a.id - b.id)
    const sinceMs = clock.now() - this.#attemptedMs
    if (sinceMs > 2 * maxPauseMs) this.#attempts = 0
    const limitMs = fit.length > 0 ? maxPauseForFit * electionTimeoutMs : maxPauseMs
    const pauseMs = Math.min(limitMs, electionTimeoutMs * 2 ** (this.#attempts - 1))
    // In turn, because a transfer to one of them may keep failing.
    const to = successors[this.#attempts % successors.length]?.id
    if (to === undefined || transferringTo !== undefined || sinceMs < pauseMs) return
    this.#attempts += 1
    this.#attemptedMs = clock.now()
    logger.warn({ to }, `this node is not fit to lead; transferring the leadership to node ${to}`)
    this.#transfer.begin(to).catch((err: unknown) => logger.warn({ err }, 'cannot hand the leadership over'))
  }
}
