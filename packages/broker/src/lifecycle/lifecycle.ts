import { InvariantError, type Offset } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import {
  begin,
  type CatchUp,
  type CatchUps,
  confirm,
  end,
  endTolerated,
  excuseLag,
  givenUp,
  review,
  type Situation,
} from './catch-ups.ts'
import type {
  HeartbeatAnswer,
  HeartbeatEffect,
  LifecycleEffect,
  LifecycleEvent,
  LifecycleRequest,
  LifecycleState,
  LifecycleStep,
} from './lifecycle-state.ts'

/**
 * The life cycle's transition function (Kafka's `BrokerLifecycleManager`). Pure: no clock, randomness or I/O.
 *
 * At most one request is in flight. A broker starts serving only when its readers have processed all metadata that the
 * controller had when it unfenced the broker. A stopping broker ignores every event but `stopped`.
 *
 * @throws InvariantError for an event that is impossible in this state, such as a response without a request
 */
export function step(state: LifecycleState, event: LifecycleEvent & Situation): LifecycleStep {
  if (state.name === 'not-running') {
    if (state.started) return { state, effects: [] }
    assertInvariant(event.type === 'start', `a broker starts before '${event.type}' happens to it`)
    return start(state, event)
  }
  if (state.name === 'shutting-down') {
    return { state: event.type === 'stopped' ? { ...state, name: 'not-running' } : state, effects: [] }
  }
  switch (event.type) {
    case 'start':
    case 'stopped':
      throw new InvariantError(`'${event.type}' does not happen to a broker that is ${state.name}`)
    case 'registered':
      return registered(state, event.brokerEpoch, event.metadataOffset, event)
    case 'image-confirmed':
      return imageConfirmed(state, confirm(state.catchUps, event.lastId, event.offset, event), event)
    case 'readers-advanced':
      return progressed(state, endTolerated({ ...state.catchUps, readOffset: event.offset }, event), event)
    case 'caught-up':
      return progressed(state, end(state.catchUps, event.id, event.nowMs), event)
    case 'heartbeat-wanted':
      return state.brokerEpoch === undefined ? { state, effects: [] } : heartbeatWanted(state, event)
    case 'heartbeat-answered':
      return heartbeatAnswered(state, event)
    case 'registration-unknown':
      return registrationUnknown(state, event)
    case 'request-failed':
      return requestFailed(state, event)
    case 'session-expired':
      return sessionExpired(state)
    case 'controllers-gone':
      // No controller can move the leaderships.
      return state.name === 'pending-controlled-shutdown' ? stop(state) : { state, effects: [] }
    case 'wait-over':
      return send(state, event)
    case 'controlled-shutdown':
      return controlledShutdown(state, event)
    case 'stop':
      return stop(state, event.error)
  }
}

function start(state: LifecycleState, at: Situation): LifecycleStep {
  return withFirst(
    { type: 'start-deadline', deadline: 'initial-registration' },
    send({ ...state, name: 'starting', started: true }, at),
  )
}

function registered(
  state: LifecycleState,
  brokerEpoch: number,
  metadataOffset: Offset,
  at: Situation,
): LifecycleStep {
  answeredRequest(state, 'register')
  const begun = catchUp({ ...state, inFlight: undefined, brokerEpoch }, 'starting', metadataOffset, at)
  return withFirst(
    { type: 'cancel-deadline', deadline: 'initial-registration' },
    andThen(begun, (next) => send(next, at)),
  )
}

/** @param offset - `undefined` for everything that is committed */
function catchUp(
  state: LifecycleState,
  during: CatchUp['during'],
  offset: Offset | undefined,
  at: Situation,
): LifecycleStep {
  const catchUps = begin(state.catchUps, during, offset, at.nowMs)
  const id = catchUps.lastId
  return withFirst(
    offset === undefined ? { type: 'confirm-image' } : { type: 'catch-up', id, offset },
    progressed({ ...state, awaitedId: id }, endTolerated(catchUps, at), at),
  )
}

function imageConfirmed(state: LifecycleState, confirmed: CatchUps, at: Situation): LifecycleStep {
  const effects = confirmed.running.flatMap(({ id, offset }, index): LifecycleEffect[] =>
    offset === undefined || state.catchUps.running[index]!.offset !== undefined
      ? []
      : [{ type: 'catch-up', id, offset }],
  )
  return andThen({ state, effects }, () => progressed(state, endTolerated(confirmed, at), at))
}

/** The broker goes on if the awaited catch-up has ended. One from before a fencing or a new registration is obsolete. */
function progressed(state: LifecycleState, catchUps: CatchUps, at: Situation): LifecycleStep {
  if (state.awaitedId === undefined || catchUps.running.some(({ id }) => id === state.awaitedId))
    return { state: { ...state, catchUps }, effects: [] }
  const next = { ...state, catchUps, awaitedId: undefined }
  if (state.name === 'starting') return sendSoon({ ...next, name: 'recovery' }, at)
  return { state: { ...next, name: 'running', isLetIn: true }, effects: [] }
}

function heartbeatAnswered(state: LifecycleState, answer: HeartbeatAnswer & Situation): LifecycleStep {
  const heartbeat = answeredRequest(state, 'heartbeat')
  const next: LifecycleState = { ...state, inFlight: undefined, failures: 0, hasSession: true }
  switch (state.name) {
    case 'starting':
      return sendNext(next, answer)
    case 'recovery':
    case 'fenced':
      if (answer.isFenced) return sendNext({ ...next, awaitedId: undefined }, answer)
      return next.awaitedId === undefined ? letIn(next, state.name, answer) : sendNext(next, answer)
    case 'running':
      return sendNext(answer.isFenced ? { ...next, name: 'fenced', isLetIn: false } : next, answer)
    case 'pending-controlled-shutdown':
      // The answer to a heartbeat from before the shutdown was asked for says nothing about it.
      if (!heartbeat.wantShutDown) return send(next, answer)
      if (answer.shouldShutDown) return stop(next)
      return waitForLeadersToMove({ ...next, isLetIn: next.isLetIn && !answer.isFenced })
    case 'not-running':
    case 'shutting-down':
      throw new InvariantError(`a broker that is ${state.name} has no heartbeat in flight`)
  }
}

/**
 * The controller has unfenced the broker, which serves once it has caught up. A heartbeat can resolve while the image still has the
 * leaderships from before a fencing, so that takes a barrier. Only a registration's first unfencing can be told from earlier ones, and
 * seeing it saves an ordinary start the barrier.
 */
function letIn(
  state: LifecycleState,
  during: CatchUp['during'],
  answer: HeartbeatAnswer & Situation,
): LifecycleStep {
  const offset = state.mayUnfenceFirst && answer.isUnfencedInImage ? answer.metadataOffset : undefined
  return andThen(catchUp(state, during, offset, answer), (next) => sendNext(next, answer))
}

function requestFailed(state: LifecycleState, { nowMs }: Situation): LifecycleStep {
  assertInvariant(state.inFlight !== undefined, 'only a request that is in flight fails')
  if (state.inFlight.type === 'register') return backOff(state)
  return backOff({ ...state, catchUps: excuseLag(state.catchUps, nowMs) })
}

function registrationUnknown(state: LifecycleState, at: Situation): LifecycleStep {
  answeredRequest(state, 'heartbeat')
  const next: LifecycleState = { ...state, inFlight: undefined }
  // The leaderships went with the registration.
  if (next.name === 'pending-controlled-shutdown') return stop(next)
  const unregistered: LifecycleState = {
    ...next,
    name: 'starting',
    brokerEpoch: undefined,
    awaitedId: undefined,
    isLetIn: false,
  }
  // Only the first retry is immediate, in case the controller keeps losing registrations.
  return next.failures === 0 ? send({ ...unregistered, failures: 1 }, at) : backOff(unregistered)
}

/** The controller has reassigned this broker's leaderships by now, or will as soon as one is active. */
function sessionExpired(state: LifecycleState): LifecycleStep {
  const next = { ...state, hasSession: false }
  switch (state.name) {
    case 'running':
      return { state: { ...next, name: 'fenced', isLetIn: false }, effects: [] }
    case 'recovery':
    case 'fenced':
      return { state: { ...next, awaitedId: undefined }, effects: [] }
    case 'pending-controlled-shutdown':
      return stop(next)
    case 'starting':
    case 'not-running':
    case 'shutting-down':
      return { state: next, effects: [] }
  }
}

/** A broker that is or may become unfenced asks the controller first. One without a registration or a session stops at once. */
function controlledShutdown(state: LifecycleState, at: Situation): LifecycleStep {
  if (state.name === 'pending-controlled-shutdown') return { state, effects: [] }
  const isUncounted = state.brokerEpoch === undefined || (state.name === 'fenced' && !state.hasSession)
  if (isUncounted) return stop(state)
  const next: LifecycleState = { ...state, name: 'pending-controlled-shutdown', awaitedId: undefined }
  const deadline = { type: 'start-deadline', deadline: 'controlled-shutdown' } as const
  return next.inFlight === undefined
    ? withFirst(deadline, withFirst({ type: 'cancel-wait' }, send(next, at)))
    : { state: next, effects: [deadline] }
}

function stop(state: LifecycleState, error?: Error): LifecycleStep {
  return {
    state: { ...state, name: 'shutting-down', inFlight: undefined, isLetIn: false },
    effects: [error === undefined ? { type: 'stop' } : { type: 'stop', error }],
  }
}

/** Sends what comes next: the registration if there is none, else a heartbeat. */
function send(state: LifecycleState, at: Situation): LifecycleStep {
  assertInvariant(state.inFlight === undefined, 'one request is in flight at a time')
  const next = { ...state, isHeartbeatDue: false, hasCutBackoff: false }
  if (state.brokerEpoch !== undefined) return sendHeartbeat(next, state.brokerEpoch, at)
  const request = { type: 'register' } as const
  return { state: { ...next, inFlight: request }, effects: [request] }
}

function sendHeartbeat(state: LifecycleState, brokerEpoch: number, at: Situation): LifecycleStep {
  const isStarting = state.name === 'starting'
  const catchUps = review(state.catchUps, at)
  const overdue = givenUp(catchUps)
  const request: HeartbeatEffect = {
    type: 'heartbeat',
    brokerEpoch,
    // Reporting the registration's offset unfences the broker, so it waits for the readers. `wantFence` would fence a lone broker.
    currentMetadataOffset: isStarting ? -1 : catchUps.readOffset - 1,
    wantFence: overdue !== undefined,
    wantShutDown: state.name === 'pending-controlled-shutdown',
  }
  const sent: LifecycleStep = {
    state: {
      ...state,
      catchUps,
      inFlight: request,
      askedEpoch: isStarting ? state.askedEpoch : brokerEpoch,
      mayUnfenceFirst: state.askedEpoch !== brokerEpoch && at.isFencedInImage,
    },
    effects: [request],
  }
  if (overdue === undefined || givenUp(state.catchUps) !== undefined) return sent
  const cause = overdue.offset === undefined ? 'image' : 'readers'
  return withFirst({ type: 'give-up', cause, offset: overdue.offset ?? catchUps.readOffset }, sent)
}

/**
 * A controller that asks is active again, and may fence this broker before a backoff ends. Only every second backoff is cut short, so that
 * the broker still backs off from one that is overloaded.
 */
function heartbeatWanted(state: LifecycleState, at: Situation): LifecycleStep {
  if (state.inFlight !== undefined || state.failures === 0 || state.hasCutBackoff) return sendSoon(state, at)
  const sent = withFirst({ type: 'cancel-wait' }, send(state, at))
  return { ...sent, state: { ...sent.state, hasCutBackoff: true } }
}

/** Sends a heartbeat now, or after the request in flight. A backoff is not cut short. */
function sendSoon(state: LifecycleState, at: Situation): LifecycleStep {
  if (state.inFlight !== undefined) return { state: { ...state, isHeartbeatDue: true }, effects: [] }
  return state.failures > 0 ? { state, effects: [] } : withFirst({ type: 'cancel-wait' }, send(state, at))
}

/** Sends the next heartbeat when it is due. */
function sendNext(state: LifecycleState, at: Situation): LifecycleStep {
  return state.isHeartbeatDue
    ? send(state, at)
    : { state, effects: [{ type: 'wait', for: 'next-heartbeat' }] }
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

function andThen(first: LifecycleStep, next: (state: LifecycleState) => LifecycleStep): LifecycleStep {
  const { state, effects } = next(first.state)
  return { state, effects: [...first.effects, ...effects] }
}

function withFirst(effect: LifecycleEffect, then: LifecycleStep): LifecycleStep {
  return { state: then.state, effects: [effect, ...then.effects] }
}
