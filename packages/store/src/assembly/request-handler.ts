import { limitRepeats } from '@quorate/base/internal'
import { askedBy, type Asker } from '../protocol/asker.ts'
import {
  type Bundle,
  type CommandRequest,
  isDenial,
  notLeader,
  passOn,
  type Recipient,
  type Reply,
  replyOf,
} from '../protocol/reply.ts'
import { unwrapped } from '../protocol/system-requests.ts'
import type { State } from '../state-machine/image/state.ts'
import { type BuiltInParts, type BuiltInRequest, builtInRequests } from './built-in-requests.ts'
import type { HeldRequests } from '../node/leader/held-requests.ts'
import type { LeaderTerm } from '../node/leader/leader-term.ts'
import { nodeNotReady } from '../protocol/not-executed.ts'
import type { StoreMeter } from '../node/metrics/store-meter.ts'
import { CommandGuard } from '../node/rpc/command-guard.ts'
import { readLocally, type ReadPorts } from '../node/rpc/local-read.ts'
import { DefaultCheck } from '../node/schema/default-check.ts'
import type { MigrationRunner } from '../node/schema/migration-runner.ts'
import type { ResponseRoom } from '../protocol/frame-limit.ts'
import type { BundledReply } from '../protocol/messages/command-messages.ts'

/** Dependencies of a {@link RequestHandler}. */
export interface RequestHandlerOptions extends BuiltInParts {
  readonly migrations: MigrationRunner
  readonly meter: StoreMeter | undefined
  /** The newest published state. */
  readonly state: () => State
  /** The term that this node leads, if any. */
  readonly term: () => LeaderTerm | undefined
}

/**
 * Authorizes the commands and reads that are addressed to a node, and passes each to the part that executes it. The engine refuses
 * an unknown name with STORE_UPGRADE_PENDING, by which other releases learn that this one lacks a request.
 */
export class RequestHandler {
  readonly #options: RequestHandlerOptions
  readonly #guard: CommandGuard | undefined
  readonly #builtIn: ReadonlyMap<string, BuiltInRequest>
  readonly #defaults: DefaultCheck
  readonly #readPorts: ReadPorts

  constructor(options: RequestHandlerOptions) {
    const { engine, authorization, replica, clock, random, logger } = options
    this.#options = options
    this.#guard = authorization && new CommandGuard(engine, authorization)
    this.#builtIn = builtInRequests(options, this.#guard)
    this.#defaults = new DefaultCheck(options, () => replica.folded)
    const restoredAt = (): number => replica.sessions.restoredAt
    this.#readPorts = { clock, random, logger: limitRepeats(logger, clock), restoredAt }
  }

  /** Handles a read of the state or of the events, on any node. @throws NODE_NOT_READY while the node loads the store */
  read(request: CommandRequest, asker: Asker | undefined, room: ResponseRoom): Reply | Promise<Reply> {
    const { path } = room
    // A built-in read may wait for news or carry an acknowledgement, so it asks for room only before it reads a page.
    if (path === undefined || path.gate.isOpen || this.#builtIn.has(request.command))
      return this.#read(request, asker, room)
    return path.gate.wait(() => this.#read(request, asker, room), path.context.signal)
  }

  /** See `BundleOptions`. */
  readonly onSent = (requests: readonly CommandRequest[], replies: readonly BundledReply[]): void =>
    this.#options.term()?.executor.sent(requests, replies)

  /** Undefined unless this node leads the term of `request`. */
  heldFor(request: CommandRequest): HeldRequests | undefined {
    const term = this.#options.term()
    return term?.number === request.term ? term.executor.held : undefined
  }

  #read(request: CommandRequest, asker: Asker | undefined, room: ResponseRoom): Reply | Promise<Reply> {
    const { engine, loading, state } = this.#options
    const builtIn = this.#builtIn.get(request.command)
    const onceLoaded = (): Promise<Reply> => loading.pass().then(() => this.read(request, asker, room))
    // Before the authorization, whose rules may come from that state.
    if (!loading.isOpen) {
      loading.assertNoCopy()
      const isUnconfirmed =
        builtIn?.runsOn === 'any' ? builtIn.isUnconfirmed?.(request) : engine.commands.has(request.command)
      if (isUnconfirmed === true) return onceLoaded()
    }
    const refusal = this.#guard?.refusal(request, asker, builtIn)
    // A denial ends an iteration for good, so it must not come from rules that are partly loaded.
    if (refusal !== undefined && !loading.isOpen) return onceLoaded()
    if (refusal?.kind === 'not-leader') throw nodeNotReady('the node cannot authorize the request yet')
    if (builtIn?.runsOn === 'any') return refusal ?? builtIn.serve(request, asker, room)
    const full = refusal ?? readLocally(engine, state(), askedBy(request, asker), this.#readPorts)
    const reply = this.#guard?.redacted(full, request, asker) ?? full
    if (reply.kind === 'answered') room.path?.gate.count(reply.answer.length)
    return reply.kind === 'failed' ? { ...reply, offset: state().offset } : reply
  }

  /**
   * Handles a command that was addressed to this node as the leader. A caller takes any failure other than a denial for the outcome of its
   * earlier attempts too (see `settles`), so none may be sent without a look for those.
   */
  answer(given: CommandRequest, asker: Asker | undefined, recipient: Recipient, bundle?: Bundle): void {
    const guard = this.#guard
    if (guard === undefined) return this.#answer(given, asker, recipient, bundle)
    this.#answer(
      given,
      asker,
      {
        resolve: (reply) => recipient.resolve(guard.redacted(reply, given, asker)),
        reject: (error) => recipient.reject(error),
      },
      bundle,
    )
  }

  #answer(given: CommandRequest, asker: Asker | undefined, recipient: Recipient, bundle?: Bundle): void {
    const { engine, replica, history, migrations, meter, loading } = this.#options
    // A loading node never leads, and its state may still lack the caller's rights.
    if (!loading.isOpen) return recipient.resolve({ kind: 'not-leader' })
    const request = unwrapped(given, engine)
    const found = this.#builtIn.get(request.command)
    // The name of a read is unknown here. Its rights do not cover the options of a command, such as a condition.
    const builtIn = found?.runsOn === 'leader' ? found : undefined
    const refusal = this.#guard?.commandRefusal(request, asker, builtIn)
    // A number is never refused. Its caller sends the whole command, and gets the refusal for that.
    if (refusal !== undefined && given.isRestored) return recipient.resolve(notLeader)
    if (refusal !== undefined) return recipient.resolve(this.#unlessCommitted(request, refusal))
    const term = this.#options.term()
    if (term?.number !== request.term) return recipient.resolve({ kind: 'not-leader' })
    const known = replica.sessions.recall(request.session, request.sequence)
    const { offset } = replica.folded.state
    if (known.kind === 'answered' || known.kind === 'session-expired')
      return recipient.resolve({ ...known, offset })
    if (known.kind === 'acknowledged') return recipient.resolve({ kind: 'not-leader' })
    if (builtIn?.serve !== undefined) return passOn(builtIn.serve(request), recipient)
    let resumed: Promise<Reply> | undefined
    const resume = (): Promise<Reply> =>
      (resumed = replyOf((later) => this.#answer(given, asker, later, bundle)))
    const held =
      history.hold(request, resume) ??
      this.#defaults.hold(request.command, resume) ??
      migrations.hold(request.command, resume)
    if (held !== undefined)
      return passOn(
        held.then((reply) => resumed ?? this.#forAllAttempts(request, reply)),
        recipient,
      )
    const asked = askedBy(request, asker)
    const screened = builtIn?.screen?.(asked)
    if (screened !== undefined) return passOn(this.#forAllAttempts(request, screened), recipient)
    const isCounted = meter !== undefined && !term.executor.hasAdmitted(request)
    term.executor.answer(asked, isCounted ? meter.executes(recipient) : recipient, bundle)
  }

  /** Another attempt may be pending, may have committed while this one waited, or may still arrive. */
  async #forAllAttempts(request: CommandRequest, reply: Reply): Promise<Reply> {
    const term = this.#options.term()
    if (reply.kind === 'not-leader' || term?.number !== request.term) return notLeader
    if (reply.kind === 'outcome-unknown') return reply
    return replyOf((recipient) => term.executor.answerWith(reply, request, recipient))
  }

  /**
   * The command itself may have ended its caller's right, or made `commandNeeds` throw. The caller may no longer see its result. The
   * leader does not retain this reply, because a caller without any right could then fill its memory.
   */
  #unlessCommitted(request: CommandRequest, refusal: Reply): Reply {
    if (refusal.kind !== 'failed') return refusal
    const { command, session, sequence } = request
    const { sessions, folded } = this.#options.replica
    const known = sessions.recall(session, sequence)
    const term = this.#options.term()
    if (known.kind !== 'answered') {
      if (isDenial(refusal)) return refusal
      if (term?.number !== request.term) return notLeader
      if (known.kind === 'session-expired') return { ...known, offset: folded.state.offset }
      if (!term.executor.hasAdmitted(request)) return refusal
    }
    const message = `${command}: its repetition was denied (${refusal.message}); it may have been executed`
    return { kind: 'failed', code: 'STORE_OUTCOME_UNKNOWN', message }
  }
}
