import { errorMessage, errorText, inspected, isInstance, propertyOf } from '@quorate/base/internal'
import type { Asker } from './asker.ts'
import { reasonIn, StoreError } from '../errors.ts'
import type { Advance } from '../state-machine/system/consumer-rows.ts'
import type { SessionName } from './batch-codec.ts'
import type { Call } from './history/call-options.ts'

/** A command of a session on its way to the leader. */
export interface CommandRequest {
  /** The addressed term. It is not executed in another, so a late copy is harmless. */
  readonly term: number
  readonly session: SessionName
  /** 0 for the first command of a session, and one more for each. One that is sent again keeps its own. */
  readonly sequence: number
  /** The caller has received every result before this sequence. */
  readonly acknowledged: number
  readonly command: string
  readonly input: Uint8Array
  /** The client for which the sending node forwards it; absent for that node's own commands. */
  readonly onBehalfOf?: Asker | undefined
  readonly options?: Call | undefined
  /** The caller reports a slow command itself, and so wants the {@link LeaderTimes}. */
  readonly wantsTimes?: boolean | undefined
  /** Only its sequence is sent, because the leader holds the rest. See `HeldRequests`. */
  readonly isNumber?: true
  /** The leader has restored it from such a number. */
  readonly isRestored?: true
  /** These two are not sent: the leader takes them from the input. See `unwrapped`. */
  readonly advance?: Advance | undefined
  readonly timeMs?: number | undefined
}

/** A {@link CommandRequest}. Like the other objects that last as long as a call, it is no literal: see decision 85. */
export class SessionRequest implements CommandRequest {
  readonly term: number
  readonly session: SessionName
  readonly sequence: number
  readonly acknowledged: number
  readonly command: string
  readonly input: Uint8Array
  readonly onBehalfOf: Asker | undefined
  readonly options: Call | undefined
  readonly wantsTimes: boolean | undefined

  constructor(
    term: number,
    acknowledged: number,
    call: Omit<CommandRequest, 'term' | 'acknowledged'>,
    wantsTimes: boolean | undefined,
  ) {
    this.term = term
    this.session = call.session
    this.sequence = call.sequence
    this.acknowledged = acknowledged
    this.command = call.command
    this.input = call.input
    this.onBehalfOf = call.onBehalfOf
    this.options = call.options
    this.wantsTimes = wantsTimes
  }
}

/** The command threw or was not admitted. Nothing was written. */
export interface Failure {
  readonly kind: 'failed'
  readonly code: string
  readonly message: string
  /** What the command threw. It is not sent to other processes. */
  readonly cause?: unknown
  /** The offset of the state on which a read has failed. The read may succeed on a newer one. */
  readonly offset?: number
  /** The caller's own node has refused to forward the attempt. */
  readonly isUnsent?: true
}

/** The milliseconds that the leader has spent on a command. */
export interface LeaderTimes {
  /** Reading the events of entities that were not cached. */
  readonly loadingMs: number
  /** Running the command's function. */
  readonly executingMs: number
  /** From then until the writes were durable, or until a read was confirmed. */
  readonly committingMs: number
}

/** Executed, or refused by the command itself. A node sees its writes once it has folded up to `offset`. */
export class Answer {
  readonly kind = 'answered'
  readonly answer: Uint8Array
  readonly offset: number
  readonly times?: LeaderTimes | undefined

  constructor(answer: Uint8Array, offset: number, times?: LeaderTimes) {
    this.answer = answer
    this.offset = offset
    this.times = times
  }
}

/** A node's reply to a command. */
export type Reply =
  | Answer
  | Failure
  /** This node is not the leader of that term. Nothing was executed. */
  | { readonly kind: 'not-leader' }
  /** Executed here, but the term ended or another batch came first, so it may still be committed. A retry finds out. */
  | { readonly kind: 'outcome-unknown' }
  /** Its session was evicted. A session born at `offset` is accepted. */
  | { readonly kind: 'session-expired'; readonly offset: number }

/**
 * Gets the outcome of one request, once. It takes the place of a promise, which each stage of each call would cost. It may be called
 * before the function that was given it has returned, and in the middle of a commit, so it must only take note.
 */
export interface Recipient {
  resolve(reply: Reply): void
  /** No response has arrived. See `wasNotExecuted`. */
  reject(error: unknown): void
  /**
   * The leader has the request, and no reply yet.
   *
   * @param isDeferred - it is not sent again yet, so no frame of it can be lost. Another call follows when it is
   * @returns the caller's current acknowledgement; undefined if a later attempt asks for the reply, so that this one may end without any
   */
  renew?(isDeferred: boolean): number | undefined
}

/** The message in which a command has come from another process. */
export interface Bundle {
  /** It has had its response, and ignores further replies. */
  readonly isOver: boolean
  /** Whether its transport tells when a response has room. Otherwise deferring a command would only move its result to that transport's queue. */
  readonly mayWait: boolean
  /** One of its commands waits until the caller has collected earlier results. */
  deferred(deferral: Deferral): void
}

/** The wait of one command for room for its result. */
export interface Deferral {
  readonly sequence: number
  /** When a result of its session last was computed or sent. Undefined once the wait is over. */
  window: { readonly movedMs: number } | undefined
  /** When a message last returned the command to its caller. */
  returnedMs: number
}

/** The reply that `send` passes to its recipient. */
export function replyOf(send: (recipient: Recipient) => void): Promise<Reply> {
  return new Promise((resolve, reject) => send({ resolve, reject }))
}

/** Passes the outcome of `reply` to `recipient`. */
export function passOn(reply: Promise<Reply>, recipient: Recipient): void {
  reply.then(
    (arrived) => recipient.resolve(arrived),
    (error: unknown) => recipient.reject(error),
  )
}

/** See {@link Reply}. It is compared by identity. */
export const notLeader = { kind: 'not-leader' } as const
/** See {@link Reply}. It is compared by identity. */
export const outcomeUnknown = { kind: 'outcome-unknown' } as const
/** The store has ended permanently: STORE_MOVED. */
export const moved = {
  kind: 'failed',
  code: 'STORE_MOVED',
  message: 'the store has moved to another backend; open it there',
} as const

/** The reply for a command that threw `error`. */
export function failure(command: string, error: unknown): Failure {
  if (isInstance(error, StoreError))
    return { kind: 'failed', code: error.code, message: error.message, cause: error }
  const thrown = isInstance(error, Error)
    ? `${errorText(propertyOf(error, 'name') ?? 'Error')}: ${errorMessage(error)}`
    : inspected(error, { depth: 1 })
  return {
    kind: 'failed',
    code: 'STORE_COMMAND_FAILED',
    message: `command ${command} threw ${thrown}`,
    cause: error,
  }
}

/** The error with which the call of `command` rejects. */
export function errorOf(command: string, { code, message, cause }: Failure): StoreError {
  const reason = code === 'STORE_UPGRADE_PENDING' ? reasonIn(message) : undefined
  const details = {
    command,
    ...(reason !== undefined && { reason }),
    ...(isInstance(cause, StoreError) && cause.details),
  }
  return new StoreError(code as StoreError['code'], message, details, cause === undefined ? {} : { cause })
}

/** A node checks the caller's rights before it looks for an earlier attempt, so a denial concerns only the attempt that gets it. */
export function isDenial(reply: Reply): reply is Failure & { readonly code: 'STORE_NOT_AUTHORIZED' } {
  return reply.kind === 'failed' && reply.code === 'STORE_NOT_AUTHORIZED'
}
