import type { Offset } from '@quorate/base'
import { type CatchUps, noCatchUps } from './catch-ups.ts'

/**
 * The state of a broker. All but `fenced` are Kafka's `BrokerState`. Clients are served in `running`, and in
 * `pending-controlled-shutdown` if the broker was running before.
 *
 * | state | meaning | next |
 * |---|---|---|
 * | `not-running` | not started, or stopped | `starting` |
 * | `starting` | registers, then catches up to its registration | `recovery`, `pending-controlled-shutdown` |
 * | `recovery` | asks to be unfenced | `running`, `pending-controlled-shutdown` |
 * | `running` | unfenced; may lead partitions | `fenced`, `pending-controlled-shutdown` |
 * | `fenced` | fenced by the controller or by an expired session; asks to be unfenced | `running`, `pending-controlled-shutdown` |
 * | `pending-controlled-shutdown` | waits for its leaderships to move | `shutting-down` |
 * | `shutting-down` | releases its resources | `not-running` |
 *
 * A broker whose registration the controller does not know returns to `starting`, unless it is stopping. A failure or an
 * immediate close leads to `shutting-down` from any state.
 */
export type BrokerStateName =
  | 'not-running'
  | 'starting'
  | 'recovery'
  | 'running'
  | 'fenced'
  | 'pending-controlled-shutdown'
  | 'shutting-down'

/** The whole state of the life cycle, as plain data. */
export interface LifecycleState {
  readonly name: BrokerStateName
  /** Tells the `not-running` before the start from the one after the end. */
  readonly started: boolean
  /** Names the registration. `undefined` until registered, and after the controller lost it. */
  readonly brokerEpoch: number | undefined
  readonly catchUps: CatchUps
  /** The id of the catch-up that lets the broker go on: to its registration, or to the metadata's end when it was unfenced. */
  readonly awaitedId: number | undefined
  /** The registration that has asked to be unfenced. */
  readonly askedEpoch: number | undefined
  /** The last heartbeat was sent before any other could have unfenced this registration, and the image had it as fenced. */
  readonly mayUnfenceFirst: boolean
  /** The request in flight. */
  readonly inFlight: LifecycleRequest | undefined
  /** The next heartbeat is sent without a delay. */
  readonly isHeartbeatDue: boolean
  /** Requests that failed since the last heartbeat that was answered; sets the back-off. */
  readonly failures: number
  /** The last request was sent before its backoff had ended. */
  readonly hasCutBackoff: boolean
  /** How often the controller has answered that leaderships are still moving. */
  readonly shutDownRefusals: number
  /** A heartbeat was answered within the session timeout. */
  readonly hasSession: boolean
  /** The broker is unfenced and caught up. It stays so during a controlled shutdown. */
  readonly isLetIn: boolean
}

/** What happened to a broker. */
export type LifecycleEvent =
  /** The broker was opened. */
  | { readonly type: 'start' }
  /** The controller accepted the registration, which is among the first `metadataOffset` records. */
  | { readonly type: 'registered'; readonly brokerEpoch: number; readonly metadataOffset: Offset }
  /** A barrier has ended with the image at `offset`. It began when the newest catch-up was `lastId`. */
  | { readonly type: 'image-confirmed'; readonly lastId: number; readonly offset: Offset }
  /** Every reader has received the first `offset` records, with or without an error. */
  | { readonly type: 'readers-advanced'; readonly offset: Offset }
  /** Every reader has processed the records of a catch-up without an error. */
  | { readonly type: 'caught-up'; readonly id: number }
  /** The controller is waiting for this broker's next heartbeat. */
  | { readonly type: 'heartbeat-wanted' }
  /** The controller answered a heartbeat. */
  | HeartbeatAnswer
  /** The controller says that no registration has this broker's epoch: STALE_BROKER_EPOCH. */
  | { readonly type: 'registration-unknown' }
  /** The request in flight failed with a retriable error. */
  | { readonly type: 'request-failed' }
  /** No heartbeat was answered for the time of a session. */
  | { readonly type: 'session-expired' }
  /** Too few controllers are running for a quorum. */
  | { readonly type: 'controllers-gone' }
  /** The time of the last `wait` effect is over. */
  | { readonly type: 'wait-over' }
  /** A graceful stop was asked for. */
  | { readonly type: 'controlled-shutdown' }
  /** An error, a timeout or an immediate close. */
  | { readonly type: 'stop'; readonly error?: Error }
  /** Everything the broker had opened is closed. */
  | { readonly type: 'stopped' }

/** What the controller says about a registered broker. */
export interface HeartbeatAnswer {
  readonly type: 'heartbeat-answered'
  readonly isFenced: boolean
  /** The broker leads no partition, and the other brokers have seen that. */
  readonly shouldShutDown: boolean
  /** The local metadata offset when the response arrived. It can lag behind the response, so the catch-up confirms it. */
  readonly metadataOffset: Offset
  /** The image at that offset has this registration as unfenced, and no unfinished change of its partitions. */
  readonly isUnfencedInImage: boolean
}

/** Sends the registration. */
interface RegisterEffect {
  readonly type: 'register'
}

/** Sends a heartbeat. */
export interface HeartbeatEffect {
  readonly type: 'heartbeat'
  readonly brokerEpoch: number
  readonly currentMetadataOffset: Offset
  readonly wantFence: boolean
  readonly wantShutDown: boolean
}

export type LifecycleRequest = RegisterEffect | HeartbeatEffect

/** What must be done because of an event, in this order. */
export type LifecycleEffect =
  | LifecycleRequest
  /** Deliver `caught-up` when every reader has processed the first `offset` records. */
  | { readonly type: 'catch-up'; readonly id: number; readonly offset: Offset }
  /** Deliver `image-confirmed` after a barrier that has not begun yet. */
  | { readonly type: 'confirm-image' }
  /** Warn that the broker gives up its leaderships, because its image or its readers lag at `offset`. */
  | { readonly type: 'give-up'; readonly cause: 'image' | 'readers'; readonly offset: Offset }
  /** Deliver `wait-over` after a delay. Replaces an earlier wait. */
  | WaitEffect
  /** Cancel the current wait. */
  | { readonly type: 'cancel-wait' }
  /** Start the timeout of the first registration or of the controlled shutdown. */
  | { readonly type: 'start-deadline'; readonly deadline: LifecycleDeadline }
  | { readonly type: 'cancel-deadline'; readonly deadline: LifecycleDeadline }
  /** Cancel all timers, ignore the request in flight, and close. */
  | { readonly type: 'stop'; readonly error?: Error }

/** The reason for a delay, and the attempts so far. The driver chooses its length. */
export type WaitEffect =
  | { readonly type: 'wait'; readonly for: 'next-heartbeat' }
  | { readonly type: 'wait'; readonly for: 'leaders-to-move'; readonly refusals: number }
  | { readonly type: 'wait'; readonly for: 'retry'; readonly failures: number }

/** A limit for something that may take many requests. */
export type LifecycleDeadline = 'initial-registration' | 'controlled-shutdown'

/** The result of one event. */
export interface LifecycleStep {
  readonly state: LifecycleState
  readonly effects: readonly LifecycleEffect[]
}

/** The state of a broker that was never started. */
export const initialLifecycleState: LifecycleState = {
  name: 'not-running',
  started: false,
  brokerEpoch: undefined,
  catchUps: noCatchUps,
  awaitedId: undefined,
  askedEpoch: undefined,
  mayUnfenceFirst: false,
  inFlight: undefined,
  isHeartbeatDue: false,
  failures: 0,
  hasCutBackoff: false,
  shutDownRefusals: 0,
  hasSession: false,
  isLetIn: false,
}
