import type { Cancel, Clock, Epoch, Offset } from '@quorate/base'
import type { Core } from '../../core/core.ts'
import { RaftError } from '../../errors.ts'
import type { Outcome, Proposal, ProposalPosition } from '../../proposal.ts'

interface Wait {
  readonly position: ProposalPosition
  readonly resolve: (outcome: Outcome) => void
}

/**
 * Reports the outcomes of proposals.
 *
 * It keeps no state for a proposal until its outcome is requested, because the log has the answer: the batch applied at its
 * offset is either the proposal or, if it has another epoch, proof that the proposal will never be committed.
 */
export class Outcomes {
  readonly #clock: Clock
  readonly #timeoutMs: number
  readonly #core: Pick<Core, 'epochAt'>
  /** Everything before it is committed and applied. */
  #appliedOffset: Offset = 0
  /** Ascending by offset. */
  #waits: Wait[] = []
  /** Unsettled proposals up to this epoch have the outcome `unknown`. */
  #abandonedEpoch: Epoch = 0
  /** The epoch that this node leads. */
  #ledEpoch: Epoch | undefined
  readonly #timers = new Set<Cancel>()
  #end: RaftError | undefined

  /** @param timeoutMs - how long the proposals of an epoch may stay unsettled after this node stops leading it */
  constructor(clock: Clock, timeoutMs: number, core: Pick<Core, 'epochAt'>) {
    this.#clock = clock
    this.#timeoutMs = timeoutMs
    this.#core = core
  }

  /** The outcome of the proposal at `position`. */
  of(position: ProposalPosition): Promise<Outcome> {
    const settled = this.#settled(position) ?? this.#abandoned(position)
    if (settled !== undefined) return Promise.resolve(settled)
    const { promise, resolve } = Promise.withResolvers<Outcome>()
    let index = this.#waits.length
    while (index > 0 && (this.#waits[index - 1] as Wait).position.baseOffset > position.baseOffset) index -= 1
    if (index === this.#waits.length) this.#waits.push({ position, resolve })
    else this.#waits.splice(index, 0, { position, resolve })
    return promise
  }

  /** Settles the proposals before `offset`, which the state machine has applied. */
  applied(offset: Offset): void {
    this.#appliedOffset = offset
    let count = 0
    for (const { position, resolve } of this.#waits) {
      const outcome = this.#settled(position)
      if (outcome === undefined) break
      resolve(outcome)
      count += 1
    }
    if (count > 0) this.#waits = this.#waits.slice(count)
  }

  /** This node leads `epoch`, or none. Earlier proposals that the next leader does not settle in time become unknown. */
  leads(epoch: Epoch | undefined): void {
    if (this.#ledEpoch !== undefined) this.#giveUpLater(this.#ledEpoch)
    this.#ledEpoch = epoch
  }

  /** The node stops: every unsettled proposal becomes unknown, with `error`. */
  stop(error: RaftError): void {
    this.#end = error
    for (const cancel of this.#timers) cancel()
    this.#timers.clear()
    this.#giveUp()
  }

  #giveUpLater(epoch: Epoch): void {
    const cancel = this.#clock.setTimer(this.#timeoutMs, () => {
      this.#timers.delete(cancel)
      this.#abandonedEpoch = Math.max(this.#abandonedEpoch, epoch)
      this.#giveUp()
    })
    this.#timers.add(cancel)
  }

  #giveUp(): void {
    const waits = this.#waits
    this.#waits = []
    for (const wait of waits) {
      const outcome = this.#abandoned(wait.position)
      if (outcome === undefined) this.#waits.push(wait)
      else wait.resolve(outcome)
    }
  }

  #settled(position: ProposalPosition): Outcome | undefined {
    const { epoch, baseOffset, lastOffset } = position
    if (baseOffset >= this.#appliedOffset) return undefined
    const committedEpoch = this.#core.epochAt(baseOffset)
    if (committedEpoch === epoch) return { status: 'committed', epoch, baseOffset, lastOffset }
    if (committedEpoch === 0) return unknown('the log does not reach back to it', position)
    const message = `epoch ${committedEpoch} committed another batch at offset ${baseOffset}`
    return { status: 'rejected', error: new RaftError('RAFT_OVERWRITTEN', message, { ...position }) }
  }

  #abandoned(position: ProposalPosition): Outcome | undefined {
    if (this.#end !== undefined) return { status: 'unknown', error: this.#end }
    if (position.epoch > this.#abandonedEpoch) return undefined
    return unknown('leadership was lost before it was committed', position)
  }
}

function unknown(why: string, position: ProposalPosition): Outcome {
  return { status: 'unknown', error: new RaftError('RAFT_OUTCOME_UNKNOWN', why, { ...position }) }
}

/** A proposal whose outcome is tracked from its first access. */
export class WatchedProposal implements Proposal {
  readonly epoch: Epoch
  readonly baseOffset: Offset
  readonly lastOffset: Offset
  readonly #outcomes: Outcomes
  #outcome: Promise<Outcome> | undefined

  /** @param isCommitted - it is known to be committed, even if its offset is compacted */
  constructor(outcomes: Outcomes, { epoch, baseOffset, lastOffset }: ProposalPosition, isCommitted = false) {
    this.epoch = epoch
    this.baseOffset = baseOffset
    this.lastOffset = lastOffset
    this.#outcomes = outcomes
    if (isCommitted) this.#outcome = Promise.resolve({ status: 'committed', epoch, baseOffset, lastOffset })
  }

  get outcome(): Promise<Outcome> {
    this.#outcome ??= this.#outcomes.of(this)
    return this.#outcome
  }
}
