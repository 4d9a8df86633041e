import { InFlight } from '../../client/calls/in-flight.ts'
import { type BackpressureLimits, backpressureLimits } from '../../protocol/backpressure-limits.ts'
import {
  type Bundle,
  type CommandRequest,
  notLeader,
  outcomeUnknown,
  type Recipient,
  type Reply,
} from '../../protocol/reply.ts'
import { Sessions } from '../replica/sessions.ts'
import type { CommandExecutorOptions } from './executor-options.ts'
import { PendingCommand, type SharedReply } from './pending-command.ts'
import { ResultWindows } from './result-windows.ts'
import { SentResults } from './sent-results.ts'

const detach = (shared: SharedReply): SharedReply => shared.detach()

/** The commands that a leader has taken in its term. It admits each once, within a limit, and sends its reply. */
export class PendingCommands {
  readonly results: ResultWindows
  readonly limits: BackpressureLimits
  readonly #options: Pick<CommandExecutorOptions, 'calls' | 'clock' | 'limits' | 'meter' | 'tracer'>
  /** For retried commands. The log has no result for a command that wrote nothing. */
  readonly #replies = new Sessions<SharedReply>()
  readonly #waiting = new InFlight<PendingCommand>()
  #endedBytes = 0
  #isClosed = false

  constructor(
    options: Pick<CommandExecutorOptions, 'calls' | 'clock' | 'limits' | 'meter' | 'tracer'>,
    resume: (waiting: PendingCommand) => void,
  ) {
    const limits = (this.limits = options.limits.backpressure ?? backpressureLimits)
    const sent = new SentResults(this.#replies, limits.sentBytes)
    this.#options = options
    this.results = new ResultWindows({
      clock: options.clock,
      limits,
      meter: options.meter,
      resume,
      abandon: (waiting) => this.reply(waiting, notLeader),
      onLeft: (result) => {
        sent.add(result)
        if ((this.#endedBytes += result.bytes) < limits.endedBytes) return
        this.#endedBytes = 0
        this.#waiting.compact()
      },
    })
  }

  /** @param offset - of the leader's newest state @returns undefined if the command must not run; `recipient` gets a reply regardless */
  admitOnce(
    request: CommandRequest,
    recipient: Pick<Recipient, 'resolve'>,
    offset: number,
    bundle?: Bundle,
  ): PendingCommand | undefined {
    const { session, sequence, acknowledged } = request
    if (!this.results.isEmpty) this.results.asked(request)
    const known = this.#replies.recall(session, sequence)
    if (known.kind === 'answered' && !known.answer.isReleased) {
      known.answer.join(recipient, bundle)
      return undefined
    }
    if (known.kind !== 'new' && known.kind !== 'answered') {
      recipient.resolve(known.kind === 'acknowledged' ? notLeader : { kind: 'session-expired', offset })
      return undefined
    }
    const waiting = new PendingCommand(request, recipient)
    waiting.bundle = bundle
    waiting.isRepetition = waiting.shared.isRepeatable = known.kind === 'answered'
    // Before it is admitted: an immediate `not-leader` must find this entry to drop it.
    this.#replies.keep(session, sequence, acknowledged, waiting.shared, offset, detach)
    return this.admit(waiting) ? waiting : undefined
  }

  /** Whether this term has admitted an attempt of `request`. */
  has({ session, sequence }: CommandRequest): boolean {
    return this.#replies.recall(session, sequence).kind === 'answered'
  }

  /** @returns whether the command may run. Otherwise it has its reply */
  admit(waiting: PendingCommand): boolean {
    const { maxPendingCommands } = this.#options.limits
    const isFull = this.#waiting.size >= maxPendingCommands && !this.#fitsBesideDeferred(waiting)
    this.#waiting.add(waiting)
    waiting.enteredMs = this.#options.clock.now()
    if (this.#isClosed) this.reply(waiting, notLeader)
    else if (isFull) {
      const message = `${maxPendingCommands} commands are pending on the leader (maxPendingCommands); retry later`
      this.reply(waiting, { kind: 'failed', code: 'STORE_OVERLOADED', message })
    }
    return !waiting.isOver
  }

  /** Only the first reply of a command counts. */
  reply(waiting: PendingCommand, reply: Reply): void {
    if (waiting.isOver) return
    this.#waiting.end(waiting)
    const { calls, tracer } = this.#options
    const { session, sequence = 0 } = waiting.request
    // A retry must be executed, not answered from the cache.
    const isVoid = reply === notLeader || reply === outcomeUnknown
    if (isVoid && session !== undefined && !waiting.isRepetition) this.#replies.drop(session, sequence)
    calls?.ended(waiting)
    waiting.shared.resolve(tracer?.replied(waiting, waiting.request, reply) ?? reply)
    if (isVoid && waiting.isRepetition) waiting.shared.release()
  }

  replyToAll(reply: Reply): void {
    for (const waiting of this.#waiting) this.reply(waiting, reply)
    this.results.clear()
  }

  /** Refuses all later commands. */
  close(): void {
    this.#isClosed = true
  }

  /** The deferred commands of a caller that does not read must not lock out the others. */
  #fitsBesideDeferred({ request }: PendingCommand): boolean {
    const { maxPendingCommands } = this.#options.limits
    const { deferredCount } = this.results
    const own = this.results.deferredIn(request)
    if (own > 0 && deferredCount >= this.limits.deferredShare * maxPendingCommands) return false
    return this.#waiting.size - deferredCount + own < maxPendingCommands
  }
}
