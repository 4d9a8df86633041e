import { raceSignal } from '@quorate/base/internal'
import { RaftError } from '../../errors.ts'
import type { NodeOptions } from '../../options.ts'
import type { Outcome, Proposal, SessionId } from '../../proposal.ts'
import type { ProposeOptions, SubmitOptions } from '../../raft-node.ts'
import type { CoreLoop } from '../core-loop.ts'
import { inSession, openingPayload, withHeader } from '../sessions/session-header.ts'
import type { Sessions } from '../sessions/sessions.ts'
import type { Delivery } from '../state-machine/delivery.ts'
import type { LogStorage } from '../storage/log-storage.ts'
import { type Outcomes, WatchedProposal } from './outcomes.ts'

/** Applications do not fit their proposals to a lower frame limit, so there a large one is accepted if it can be sent in parts. */
const minFrameBytes = 262_144

/** Dependencies of a {@link Proposer}. */
export interface ProposerOptions {
  readonly options: NodeOptions
  readonly loop: CoreLoop
  readonly storage: LogStorage
  readonly delivery: Delivery
  readonly outcomes: Outcomes
  readonly sessions: Sessions
}

/** Checks the leader's proposals against the limits, and passes them to the loop. */
export class Proposer {
  readonly #options: ProposerOptions
  /** Nothing was uncommitted when the last change began. */
  #isAlone = false

  constructor(options: ProposerOptions) {
    this.#options = options
  }

  propose(payload: Uint8Array, proposed: ProposeOptions): Proposal {
    const { options, loop, delivery, outcomes, sessions } = this.#options
    checkProposal(payload, proposed, options)
    loop.assertLeads()
    const { session } = proposed
    if (session === undefined) return this.#add(payload, 0, proposed)
    const first = sessions.find(session, { epoch: loop.core.epoch, appliedOffset: delivery.appliedOffset })
    if (first !== undefined) {
      // The sessions already have the batches of an awaited `apply`, whose outcomes must wait for it.
      const isApplied = first.isCommitted && first.position.baseOffset < delivery.appliedOffset
      return new WatchedProposal(outcomes, first.position, isApplied)
    }
    const proposal = this.#add(withHeader(session, payload), inSession, proposed)
    sessions.appended(session, proposal)
    return proposal
  }

  submit(payload: Uint8Array, options: SubmitOptions): Promise<Outcome> {
    return this.#settled(() => this.propose(payload, options), options.signal)
  }

  async openSession(signal: AbortSignal | undefined): Promise<SessionId> {
    const { loop, options } = this.#options
    const outcome = await this.#settled(() => {
      loop.assertLeads()
      return this.#add(openingPayload(options.maxSessions), inSession, {})
    }, signal)
    if (outcome.status !== 'committed') throw outcome.error
    return outcome.baseOffset
  }

  #add(payload: Uint8Array, attributes: number, proposed: ProposeOptions): Proposal {
    const { options, loop, storage, outcomes } = this.#options
    const { count = 1, timestampMs = options.clock.wallTime(), continues = false } = proposed
    const uncommittedBytes = storage.uncommittedBytes + loop.proposedBytes
    // A change above the limit could otherwise never succeed.
    this.#isAlone = uncommittedBytes === 0 || (continues && this.#isAlone)
    if (!this.#isAlone && uncommittedBytes + payload.byteLength > options.maxUncommittedBytes) {
      const message = `${uncommittedBytes} bytes are waiting to be committed; retry later`
      throw new RaftError('RAFT_OVERLOADED', message, { uncommittedBytes })
    }
    const baseOffset = loop.propose({ payload, count, attributes, timestampMs })
    const { epoch } = loop.core
    return new WatchedProposal(outcomes, { epoch, baseOffset, lastOffset: baseOffset + count - 1 })
  }

  #settled(propose: () => Proposal, signal: AbortSignal | undefined): Promise<Outcome> {
    if (signal?.aborted === true) return rejected(signal.reason as Error)
    try {
      const { outcome } = propose()
      if (signal === undefined) return outcome
      return raceSignal(outcome, signal).catch((error: Error) => ({ status: 'unknown', error }))
    } catch (error) {
      return error instanceof RaftError ? rejected(error) : Promise.reject(error)
    }
  }
}

/** An invalid batch would stop every node that has it in its log. @throws RAFT_OPTIONS_INVALID, RAFT_BATCH_TOO_LARGE */
function checkProposal(
  payload: Uint8Array,
  { count = 1, timestampMs = 0 }: ProposeOptions,
  { maxBatchBytes, maxPayloadBytes, transport }: NodeOptions,
): void {
  const flaw =
    (!(payload instanceof Uint8Array) && 'the payload must be a Uint8Array') ||
    (!(Number.isInteger(count) && count >= 1 && count < 2 ** 32) &&
      'count must be an integer from 1 to 2^32 - 1') ||
    (!(Number.isSafeInteger(timestampMs) && timestampMs >= 0) &&
      'timestampMs must be whole milliseconds since 1970')
  if (flaw !== false) throw new RaftError('RAFT_OPTIONS_INVALID', `a proposal is invalid: ${flaw}`)
  const bytes = payload.byteLength
  const { maxFrameBytes = Infinity, carriesBatchParts } = transport
  const reliesOnParts = carriesBatchParts === true && maxFrameBytes < minFrameBytes
  if (bytes > maxPayloadBytes && maxPayloadBytes < maxBatchBytes && !reliesOnParts) {
    const message = `a batch of ${bytes} bytes is over the ${maxPayloadBytes} that fit the transport's maxFrameBytes, ${maxFrameBytes}`
    throw new RaftError('RAFT_BATCH_TOO_LARGE', message, {
      bytes,
      maxBatchBytes: maxPayloadBytes,
      maxFrameBytes,
    })
  }
  if (bytes <= maxBatchBytes) return
  const message = `a batch of ${bytes} bytes is over maxBatchBytes, ${maxBatchBytes}`
  throw new RaftError('RAFT_BATCH_TOO_LARGE', message, { bytes, maxBatchBytes })
}

function rejected(error: Error): Promise<Outcome> {
  return Promise.resolve({ status: 'rejected', error })
}
