import type { SessionName } from '../../protocol/batch-codec.ts'
import type { Answer, CommandRequest, LeaderTimes } from '../../protocol/reply.ts'
import type { Ending } from './in-flight.ts'

/** What a program asks for, and how it gets the outcome. */
interface Asked extends Pick<CommandRequest, 'command' | 'input' | 'options' | 'onBehalfOf'> {
  readonly dueMs: number
  readonly take: (answer: Uint8Array, times?: LeaderTimes) => unknown
  readonly resolve: (answer: unknown) => void
  readonly reject: (error: unknown) => void
}

/** A call in one session, and what its caller knows about its attempts. */
export class SentCall implements Asked, Ending {
  readonly command: string
  readonly input: Uint8Array
  readonly options: Asked['options']
  readonly onBehalfOf: Asked['onBehalfOf']
  dueMs: number
  isExtended = false
  readonly take: Asked['take']
  readonly resolve: Asked['resolve']
  readonly reject: Asked['reject']
  readonly session: SessionName
  readonly sequence: number
  /** The try whose reply counts. Replies to earlier ones may be out of date. */
  attempt = 0
  /** The term of that attempt, and the first attempt in it. */
  term: number | undefined
  firstOfTerm = 0
  /** The attempts that may have been executed, including those in flight. */
  doubts = 0
  /** The highest term since the first of those, and `CallerOptions.storeChanges` when that one was sent. */
  highestTerm = 0
  storeChanges: number | undefined
  /** The last attempt that ended did not reach the leader. */
  wasUnsent = false
  /** It has its result, and waits until this node has folded its writes. */
  answered: Answer | undefined
  /** Attempts that the current leader has refused. */
  refusals = 0
  /** In a client: when the current attempt was sent, and the latest series of attempts that each followed an overdue one. */
  sentMs = 0
  firstCopy = 0
  lastCopy = -1
  /** When that attempt last asked for its reply. Infinite while it is deferred. */
  askedMs = 0
  /** The last attempt went to this node as the leader. */
  wasLocal = false
  /** How often this node has lost its leadership during an attempt. */
  lostTerms = 0
  /** Until then, it is sent to no other leader. */
  heldUntilMs = 0
  isOver = false

  constructor(asked: Asked, session: SessionName, sequence: number) {
    this.command = asked.command
    this.input = asked.input
    this.options = asked.options
    this.onBehalfOf = asked.onBehalfOf
    this.dueMs = asked.dueMs
    this.take = asked.take
    this.resolve = asked.resolve
    this.reject = asked.reject
    this.session = session
    this.sequence = sequence
  }

  /** The same call in another session, in which it has certainly not been executed. */
  movedTo(session: SessionName, sequence: number): SentCall {
    const changed = { session, sequence, doubts: 0, isOver: false }
    return Object.assign(new SentCall(this, session, sequence), this, changed)
  }
}
