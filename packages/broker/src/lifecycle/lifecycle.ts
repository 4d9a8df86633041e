import { assertInvariant, InvariantError } from '@quorate/base'
import type { Offset } from '@quorate/base'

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
  /** The offset that the readers must reach next: the registration, or the metadata's end when the broker was unfenced. */
  readonly awaitedOffset: Offset | undefined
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
  /** Every reader has processed the first `offset` records. */
  | { readonly type: 'caught-up'; readonly offset: Offset }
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
interface HeartbeatAnswer {
  readonly type: 'heartbeat-answered'
  readonly isFenced: boolean
  /** The broker leads no partition, and the other brokers have seen that. */
  readonly shouldShutDown: boolean
  /** The local metadata offset when the response arrived. It can lag behind the response, so the catch-up confirms it. */
  readonly metadataOffset: Offset
}

/** Sends the registration. */
interface RegisterEffect {
  readonly type: 'register'
}

/** Sends a heartbeat with the readers' current offset. */
export interface HeartbeatEffect {
  readonly type: 'heartbeat'
  readonly brokerEpoch: number
  readonly wantShutDown: boolean
}

type LifecycleRequest = RegisterEffect | HeartbeatEffect

/** What must be done because of an event, in this order. */
export type LifecycleEffect =
  | LifecycleRequest
  /** Deliver `caught-up` when every reader has processed the first `offset` records. */
  | { readonly type: 'catch-up'; readonly offset: Offset }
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

/** Result of {@link step}. */
export interface LifecycleStep {
  readonly state: LifecycleState
  readonly effects: readonly LifecycleEffect[]
}

/** The state of a broker that was never started. */
export const initialLifecycleState: LifecycleState = {
  name: 'not-running',
  started: false,
  brokerEpoch: undefined,
  awaitedOffset: undefined,
  inFlight: undefined,
  isHeartbeatDue: false,
  failures: 0,
  hasCutBackoff: false,
  shutDownRefusals: 0,
  hasSession: false,
  isLetIn: false,
}

/**
 * The life cycle's transition function (Kafka's `BrokerLifecycleManager`). Pure: no clock, randomness or I/O.
 *
 * At most one request is in flight. A broker starts serving only when its readers have processed all metadata that the
 * controller had when it unfenced the broker. A stopping broker ignores every event but `stopped`.
 *
 * @throws InvariantError for an event that is impossible in this state, such as a response without a request
 */
export function step(state: LifecycleState, event: LifecycleEvent): LifecycleStep {
  if (state.name === 'not-running') {
    if (state.started) return { state, effects: [] }
    assertInvariant(event.type === 'start', `a broker starts before '${event.type}' happens to it`)
    return start(state)
  }
  if (state.name === 'shutting-down') {
    return { state: event.type === 'stopped' ? { ...state, name: 'not-running' } : state, effects: [] }
  }
  switch (event.type) {
    case 'start':
    case 'stopped':
      throw new InvariantError(`'${event.type}' does not happen to a broker that is ${state.name}`)
    case 'registered':
      return registered(state, event.brokerEpoch, event.metadataOffset)
    case 'caught-up':
      return caughtUp(state, event.offset)
    case 'heartbeat-wanted':
      return state.brokerEpoch === undefined ? { state, effects: [] } : heartbeatWanted(state)
    case 'heartbeat-answered':
      return heartbeatAnswered(state, event)
    case 'registration-unknown':
      return registrationUnknown(state)
    case 'request-failed':
      assertInvariant(state.inFlight !== undefined, 'only a request that is in flight fails')
      return backOff(state)
    case 'session-expired':
      return sessionExpired(state)
    case 'controllers-gone':
      // No controller can move the leaderships.
      return state.name === 'pending-controlled-shutdown' ? stop(state) : { state, effects: [] }
    case 'wait-over':
      return send(state)
    case 'controlled-shutdown':
      return controlledShutdown(state)
    case 'stop':
      return stop(state, event.error)
  }
}

function start(state: LifecycleState): LifecycleStep {
  return withFirst(
    { type: 'start-deadline', deadline: 'initial-registration' },
    send({ ...state, name: 'starting', started: true }),
  )
}

function registered(state: LifecycleState, brokerEpoch: number, metadataOffset: Offset): LifecycleStep {
  answeredRequest(state, 'register')
  const next = { ...state, inFlight: undefined, brokerEpoch, awaitedOffset: metadataOffset }
  return withFirst(
    { type: 'cancel-deadline', deadline: 'initial-registration' },
    withFirst({ type: 'catch-up', offset: metadataOffset }, send(next)),
  )
}

function caughtUp(state: LifecycleState, offset: Offset): LifecycleStep {
  // An offset from before a fencing or a new registration is obsolete.
  if (state.awaitedOffset !== offset) return { state, effects: [] }
  const next = { ...state, awaitedOffset: undefined }
  if (state.name === 'starting') return sendSoon({ ...next, name: 'recovery' })
  return { state: { ...next, name: 'running', isLetIn: true }, effects: [] }
}

function heartbeatAnswered(state: LifecycleState, answer: HeartbeatAnswer): LifecycleStep {
  const heartbeat = answeredRequest(state, 'heartbeat')
  const next: LifecycleState = { ...state, inFlight: undefined, failures: 0, hasSession: true }
  switch (state.name) {
    case 'starting':
      return sendNext(next)
    case 'recovery':
    case 'fenced':
      if (answer.isFenced) return sendNext({ ...next, awaitedOffset: undefined })
      return next.awaitedOffset === undefined ? letIn(next, answer.metadataOffset) : sendNext(next)
    case 'running':
      return sendNext(answer.isFenced ? { ...next, name: 'fenced', isLetIn: false } : next)
    case 'pending-controlled-shutdown':
      // The answer to a heartbeat from before the shutdown was asked for says nothing about it.
      if (!heartbeat.wantShutDown) return send(next)
      if (answer.shouldShutDown) return stop(next)
      return waitForLeadersToMove({ ...next, isLetIn: next.isLetIn && !answer.isFenced })
    case 'not-running':
    case 'shutting-down':
      throw new InvariantError(`a broker that is ${state.name} has no heartbeat in flight`)
  }
}

/** The controller has unfenced the broker. It serves once it has caught up to `metadataOffset`. */
function letIn(state: LifecycleState, metadataOffset: Offset): LifecycleStep {
  return withFirst(
    { type: 'catch-up', offset: metadataOffset },
    sendNext({ ...state, awaitedOffset: metadataOffset }),
  )
}

function registrationUnknown(state: LifecycleState): LifecycleStep {
  answeredRequest(state, 'heartbeat')
  const next: LifecycleState = { ...state, inFlight: undefined }
  // The leaderships went with the registration.
  if (next.name === 'pending-controlled-shutdown') return stop(next)
  const unregistered: LifecycleState = {
    ...next,
    name: 'starting',
    brokerEpoch: undefined,
    awaitedOffset: undefined,
    isLetIn: false,
  }
  // Only the first retry is immediate, in case the controller keeps losing registrations.
  return next.failures === 0 ? send({ ...unregistered, failures: 1 }) : backOff(unregistered)
}

/** The controller has reassigned this broker's leaderships by now, or will as soon as one is active. */
function sessionExpired(state: LifecycleState): LifecycleStep {
  const next = { ...state, hasSession: false }
  switch (state.name) {
    case 'running':
      return { state: { ...next, name: 'fenced', isLetIn: false }, effects: [] }
    case 'recovery':
    case 'fenced':
      return { state: { ...next, awaitedOffset: undefined }, effects: [] }
    case 'pending-controlled-shutdown':
      return stop(next)
    case 'starting':
    case 'not-running':
    case 'shutting-down':
      return { state: next, effects: [] }
  }
}

/** A broker that is or may become unfenced asks the controller first. One without a registration or a session stops at once. */
function controlledShutdown(state: LifecycleState): LifecycleStep {
  if (state.name === 'pending-controlled-shutdown') return { state, effects: [] }
  const isUncounted = state.brokerEpoch === undefined || (state.name === 'fenced' && !state.hasSession)
  if (isUncounted) return stop(state)
  const next: LifecycleState = { ...state, name: 'pending-controlled-shutdown', awaitedOffset: undefined }
  const deadline = { type: 'start-deadline', deadline: 'controlled-shutdown' } as const
  return next.inFlight === undefined
    ? withFirst(deadline, withFirst({ type: 'cancel-wait' }, send(next)))
    : { state: next, effects: [deadline] }
}

function stop(state: LifecycleState, error?: Error): LifecycleStep {
  return {
    state: { ...state, name: 'shutting-down', inFlight: undefined, isLetIn: false },
    effects: [error === undefined ? { type: 'stop' } : { type: 'stop', error }],
  }
}

/** Sends what comes next: the registration if there is none, else a heartbeat. */
function send(state: LifecycleState): LifecycleStep {
  assertInvariant(state.inFlight === undefined, 'one request is in flight at a time')
  const request: LifecycleRequest =
    state.brokerEpoch === undefined
      ? { type: 'register' }
      : {
          type: 'heartbeat',
          brokerEpoch: state.brokerEpoch,
          wantShutDown: state.name === 'pending-controlled-shutdown',
        }
  return {
    state: { ...state, inFlight: request, isHeartbeatDue: false, hasCutBackoff: false },
    effects: [request],
  }
}

/**
 * A controller that asks is active again, and may fence this broker before a backoff ends. Only every second backoff is cut short, so that
 * the broker still backs off from one that is overloaded.
 */
function heartbeatWanted(state: LifecycleState): LifecycleStep {
  if (state.inFlight !== undefined || state.failures === 0 || state.hasCutBackoff) return sendSoon(state)
  const sent = withFirst({ type: 'cancel-wait' }, send(state))
  return { ...sent, state: { ...sent.state, hasCutBackoff: true } }
}

/** Sends a heartbeat now, or after the request in flight. A backoff is not cut short. */
function sendSoon(state: LifecycleState): LifecycleStep {
  if (state.inFlight !== undefined) return { state: { ...state, isHeartbeatDue: true }, effects: [] }
  return state.failures > 0 ? { state, effects: [] } : withFirst({ type: 'cancel-wait' }, send(state))
}

/** Sends the next heartbeat when it is due. */
function sendNext(state: LifecycleState): LifecycleStep {
  return state.isHeartbeatDue ? send(state) : { state, effects: [{ type: 'wait', for: 'next-heartbeat' }] }
}

function waitForLeadersToMove(state: LifecycleState): LifecycleStep {
  const refusals = state.shutDownRefusals + 1
  return {
    state: { ...state, shutDownRefusals: refusals },
    effects: [{ type: 'wait', for: 'leaders-to-move', refusals }],
  }
}

function backOff(state: LifecycleState): LifecycleStep {
  const failures = state.failures + 1
  return {
    state: { ...state, inFlight: undefined, failures },
    effects: [{ type: 'wait', for: 'retry', failures }],
  }
}

function answeredRequest<Type extends LifecycleRequest['type']>(
  state: LifecycleState,
  type: Type,
): Extract<LifecycleRequest, { type: Type }> {
  assertInvariant(state.inFlight?.type === type, `an answer to '${type}' comes while one is in flight`)
  return state.inFlight as Extract<LifecycleRequest, { type: Type }>
}

function withFirst(effect: LifecycleEffect, then: LifecycleStep): LifecycleStep {
  return { state: then.state, effects: [effect, ...then.effects] }
}
