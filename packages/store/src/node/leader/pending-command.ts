import { isInstance } from '@quorate/base/internal'
import type { Request } from '../../state-machine/engine.ts'
import { detachResult } from '../../state-machine/commands/result.ts'
import { StoreError } from '../../errors.ts'
import { encodeRejection } from '../../protocol/history/rejection.ts'
import {
  Answer,
  type Bundle,
  type CommandRequest,
  type Deferral,
  failure,
  notLeader,
  type Recipient,
  type Reply,
} from '../../protocol/reply.ts'
import type { HistoryMark } from '../../protocol/history/batch-history.ts'
import type { Ending } from '../../client/calls/in-flight.ts'
import type { CallHashes } from './receipts.ts'
import { Stopwatch } from '../../client/calls/tracer.ts'

/** Steps of one command that may be uncommitted: enough to avoid waiting for the disk, but bounded. */
export const maxStepsInFlight = 4

const ofHistory: ReadonlySet<string> = new Set(['STORE_EVENT_UNREADABLE', 'STORE_HISTORY_GONE'])

/** The progress of the checks before a call with options is executed. */
export class CheckedOptions {
  /** When it stops waiting for the index. */
  readonly dueMs: number
  /** No event up to this offset fails its condition. */
  after: number
  /** Of the index that `after` refers to. */
  generation?: number
  /** No erasure up to this offset has removed the event at the `after` of its condition. */
  erasuresAfter?: number
  /** Why the comparison of tags that it waited for has failed. */
  failure?: Error
  /** The hashes for its receipts, if it has an idempotency key. */
  readonly hashes: readonly CallHashes[] | undefined
  isAdmitted = false

  constructor(dueMs: number, after: number, hashes: readonly CallHashes[] | undefined) {
    this.dueMs = dueMs
    this.after = after
    this.hashes = hashes
  }
}

/** The reply to a command, for its caller and for all else that waits for it. It outlives the command, and so does not refer to it. */
export class SharedReply {
  #recipient: Pick<Recipient, 'resolve'> | undefined
  #reply: Reply | undefined
  #awaited: PromiseWithResolvers<Reply> | undefined
  #isDetached = false
  /** The later attempts of another process. It asks again after each response, so most of them are over. */
  #attempts: Map<Pick<Recipient, 'resolve'>, Bundle> | undefined
  #deferral: Deferral | undefined
  /** Whether another execution could replace its result, if that writes nothing. */
  isRepeatable = false
  /** Its caller may have a result that is no longer here. */
  isReleased = false

  constructor(recipient: Pick<Recipient, 'resolve'> | undefined) {
    this.#recipient = recipient
  }

  /** It is made on demand: most commands have only their recipient. */
  get promise(): Promise<Reply> {
    return this.#reply ? Promise.resolve(this.#reply) : (this.#awaited ??= Promise.withResolvers()).promise
  }

  /** The command, which came in `bundle`, waits for room for its result. */
  defer(sequence: number, window: Deferral['window'], bundle: Bundle): void {
    const deferral = (this.#deferral = { sequence, window, returnedMs: -Infinity })
    bundle.deferred(deferral)
    for (const later of this.#attempts?.values() ?? []) later.deferred(deferral)
  }

  /** The command no longer waits for room. */
  resume(): void {
    if (this.#deferral !== undefined) this.#deferral.window = undefined
    this.#deferral = undefined
  }

  /** Gives the reply to a later attempt too. */
  join(recipient: Pick<Recipient, 'resolve'>, bundle: Bundle | undefined): void {
    if (this.#reply !== undefined || bundle === undefined)
      return void this.promise.then((reply) => recipient.resolve(reply))
    const attempts = (this.#attempts ??= new Map())
    for (const [other, ofOther] of attempts)
      if (ofOther.isOver && attempts.delete(other)) other.resolve(notLeader)
    attempts.set(recipient, bundle)
    if (this.#deferral !== undefined) bundle.deferred(this.#deferral)
  }

  /** Frees the memory of a result that was sent. */
  release(): void {
    if (!this.isRepeatable || this.#reply === undefined) return
    this.#reply = undefined
    this.isReleased = true
  }

  resolve(reply: Reply): void {
    this.resume()
    this.#reply = this.#isDetached ? detached(reply) : reply
    this.#recipient?.resolve(reply)
    this.#recipient = undefined
    this.#awaited?.resolve(reply)
    this.#awaited = undefined
    const attempts = this.#attempts
    if (attempts === undefined) return
    this.#attempts = undefined
    // After the originals of all commands that commit together: a client concludes from an earlier copy that frames get lost.
    void Promise.resolve().then(() => {
      for (const recipient of attempts.keys()) recipient.resolve(reply)
    })
  }

  /** From now on, it keeps only what a retry needs. */
  detach(): this {
    if (!this.#isDetached) this.#reply &&= detached(this.#reply)
    this.#isDetached = true
    return this
  }
}

/** The cause of a failure never leaves the process, and its stack refers to the image on which the command ran. */
function detached(reply: Reply): Reply {
  if (reply.kind === 'answered') return new Answer(detachResult(reply.answer), reply.offset)
  return reply.kind === 'failed' ? { kind: 'failed', code: reply.code, message: reply.message } : reply
}

/** A command whose caller is waiting. */
export class PendingCommand extends Stopwatch implements Ending {
  /** With a `mark`, it appends that instead of running a command. */
  readonly request: Request & Partial<CommandRequest> & { readonly mark?: HistoryMark }
  readonly shared: SharedReply
  /** The result, which is sent once it is committed. Undefined before execution, and between the steps of a multi-step command. */
  outcome: Reply | undefined
  /** Steps that were executed and may still be lost. */
  unsettled = 0
  /** Its next step is scheduled, or waits. */
  isDue = false
  isOver = false
  /** How far its options are checked. */
  checked: CheckedOptions | undefined
  /** Undefined for a command of this process. */
  bundle: Bundle | undefined
  /** Whether a step has been executed. */
  hasRun = false
  /** Of its next step: see `ReadTurns.later`. */
  place: number | undefined
  /** It replaces a released result, which its caller may have, so it must not write. */
  isRepetition = false
  /** What its caller has acknowledged while it was deferred. */
  acknowledged = 0

  constructor(request: PendingCommand['request'], recipient?: Pick<Recipient, 'resolve'>) {
    super()
    this.request = request
    this.shared = new SharedReply(recipient)
  }

  get reply(): Promise<Reply> {
    return this.shared.promise
  }

  /** The reply for an error of the command at `offset`. Only a rejection takes the offset of an event to another process. */
  failedWith(error: unknown, offset: number): Reply {
    const isOfEvent =
      isInstance(error, StoreError) && ofHistory.has(error.code) && this.request.session !== undefined
    return isOfEvent ? new Answer(encodeRejection(error), offset) : failure(this.request.command, error)
  }
}
