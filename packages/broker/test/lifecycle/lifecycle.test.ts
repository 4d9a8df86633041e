import t from 'tap'
import { BrokerError } from '../../src/errors.ts'
import { initialLifecycleState } from '../../src/lifecycle/lifecycle-state.ts'
import type { LifecycleEffect, LifecycleEvent, LifecycleState } from '../../src/lifecycle/lifecycle-state.ts'
import { step } from '../../src/lifecycle/lifecycle.ts'
import { situationOf } from './situation.ts'

/** Feeds events to the machine and keeps the last state and effects. */
function lifecycle(...events: readonly LifecycleEvent[]) {
  let state: LifecycleState = initialLifecycleState
  let effects: readonly LifecycleEffect[] = []
  const machine = {
    get state() {
      return state
    },
    get effects() {
      return effects
    },
    feed(...more: readonly LifecycleEvent[]) {
      for (const event of more) ({ state, effects } = step(state, { ...event, ...situationOf() }))
      return effects
    },
  }
  machine.feed(...events)
  return machine
}

const epoch = 40
const start = { type: 'start' } as const
const registered = { type: 'registered', brokerEpoch: epoch, metadataOffset: epoch + 1 } as const
const caughtUp = (id: number) => ({ type: 'caught-up', id }) as const
const confirmed = (lastId: number, offset: number) => ({ type: 'image-confirmed', lastId, offset }) as const
/** An answer that comes when this node has as many records. */
const answer = ({ fenced = false, shutDown = false, offset = 50 } = {}) =>
  ({
    type: 'heartbeat-answered',
    isFenced: fenced,
    shouldShutDown: shutDown,
    metadataOffset: offset,
    isUnfencedInImage: !fenced,
  }) as const
const failed = { type: 'request-failed' } as const
const unknown = { type: 'registration-unknown' } as const
const waitOver = { type: 'wait-over' } as const
const wanted = { type: 'heartbeat-wanted' } as const
const expired = { type: 'session-expired' } as const
const gone = { type: 'controllers-gone' } as const
const controlledShutdown = { type: 'controlled-shutdown' } as const
const heartbeat = (fields: Partial<Extract<LifecycleEffect, { type: 'heartbeat' }>> = {}) => ({
  type: 'heartbeat',
  brokerEpoch: epoch,
  currentMetadataOffset: -1,
  wantFence: false,
  wantShutDown: false,
  ...fields,
})
const nextHeartbeat = { type: 'wait', for: 'next-heartbeat' }
const catchUp = (id: number, offset: number) => ({ type: 'catch-up', id, offset })

/** Registered, and every reader has dealt with that; the first heartbeat is answered, and the second under way. */
const inRecovery = [start, registered, answer({ fenced: true }), caughtUp(1)] as const
const running = [...inRecovery, answer({ offset: 50 }), caughtUp(2)] as const

t.test('a broker that starts registers at once and has a limited time for it', async (t) => {
  const broker = lifecycle(start)
  t.equal(broker.state.name, 'starting')
  t.strictSame(broker.effects, [
    { type: 'start-deadline', deadline: 'initial-registration' },
    { type: 'register' },
  ])
})

t.test('a registered broker asks to be unfenced when its readers have caught up', async (t) => {
  const broker = lifecycle(start)
  t.strictSame(broker.feed(registered), [
    { type: 'cancel-deadline', deadline: 'initial-registration' },
    catchUp(1, epoch + 1),
    heartbeat(),
  ])
  t.strictSame(broker.feed(answer({ fenced: true })), [nextHeartbeat])
  t.equal(broker.state.name, 'starting')
  t.strictSame(broker.feed(caughtUp(1)), [{ type: 'cancel-wait' }, heartbeat()])
  t.equal(broker.state.name, 'recovery')
})

t.test('one that has caught up during a heartbeat asks again as soon as it is answered', async (t) => {
  const broker = lifecycle(start, registered)
  t.strictSame(broker.feed(caughtUp(1)), [], 'one request is in flight at a time')
  t.strictSame(broker.feed(answer({ fenced: true })), [heartbeat()])
  t.strictSame(broker.feed(answer({ fenced: true })), [nextHeartbeat], 'but only once')
})

t.test('an unfenced broker serves once it has caught up', async (t) => {
  const broker = lifecycle(...inRecovery)
  t.strictSame(broker.feed(answer({ offset: 70 })), [catchUp(2, 70), nextHeartbeat])
  t.equal(broker.state.name, 'recovery')
  t.strictSame(
    broker.feed(waitOver, answer({ offset: 90 })),
    [nextHeartbeat],
    'what comes later is not waited for',
  )
  broker.feed(caughtUp(2))
  t.equal(broker.state.name, 'running')
})

t.test('a running broker that was fenced keeps heartbeating and returns', async (t) => {
  const broker = lifecycle(...running, waitOver)
  t.strictSame(broker.feed(answer({ fenced: true })), [nextHeartbeat])
  t.equal(broker.state.name, 'fenced')
  broker.feed(waitOver, answer({ offset: 80 }), confirmed(3, 80), caughtUp(3))
  t.equal(broker.state.name, 'running')
})

t.test('a broker that no controller answers fences itself, and returns when it has caught up', async (t) => {
  const broker = lifecycle(...running, waitOver)
  t.strictSame(broker.feed(expired), [])
  t.equal(broker.state.name, 'fenced')
  t.strictSame(broker.feed(failed, waitOver), [heartbeat()])
  t.strictSame(broker.feed(answer({ offset: 90 })), [{ type: 'confirm-image' }, nextHeartbeat])
  t.strictSame(broker.feed(confirmed(3, 90)), [catchUp(3, 90)])
  t.equal(broker.state.name, 'fenced', 'though the controller has not noticed')
  broker.feed(expired, caughtUp(3))
  t.equal(broker.state.name, 'fenced', 'the way to the controller was lost again')
  broker.feed(waitOver, answer({ offset: 95 }), confirmed(4, 95), caughtUp(4))
  t.equal(broker.state.name, 'running')
})

t.test('a heartbeat that a controller waits for is sent before it is due', async (t) => {
  const broker = lifecycle(...running)
  t.strictSame(broker.feed(wanted), [{ type: 'cancel-wait' }, heartbeat()])
  t.strictSame(broker.feed(wanted), [])
  t.strictSame(broker.feed(answer()), [heartbeat()], 'the one under way did not know of it')
  t.strictSame(broker.feed(failed, wanted), [{ type: 'cancel-wait' }, heartbeat()], 'a backoff ends early')
  t.strictSame(broker.feed(failed, wanted), [], 'but not twice in a row')
  t.strictSame(broker.feed(waitOver, failed, wanted), [{ type: 'cancel-wait' }, heartbeat()])
  t.strictSame(lifecycle(start, wanted).effects, [], 'nobody waits for one that is not registered')
})

t.test(
  'a request that fails is sent again after a back-off that grows until a heartbeat is answered',
  async (t) => {
    const broker = lifecycle(...running, waitOver)
    t.strictSame(broker.feed(failed), [{ type: 'wait', for: 'retry', failures: 1 }])
    t.strictSame(broker.feed(waitOver), [heartbeat()])
    t.strictSame(broker.feed(failed), [{ type: 'wait', for: 'retry', failures: 2 }])
    t.equal(broker.state.name, 'running', 'its session is not over yet')
    t.strictSame(broker.feed(waitOver, answer(), waitOver, failed), [
      { type: 'wait', for: 'retry', failures: 1 },
    ])
  },
)

t.test('a registration that is refused for now is sent again', async (t) => {
  const broker = lifecycle(start)
  t.strictSame(broker.feed(failed), [{ type: 'wait', for: 'retry', failures: 1 }])
  t.strictSame(broker.feed(waitOver), [{ type: 'register' }])
  t.equal(broker.state.name, 'starting')
})

for (const [name, events] of [
  ['recovery', inRecovery],
  ['running', [...running, waitOver]],
  ['fenced', [...running, waitOver, answer({ fenced: true }), waitOver]],
] as const) {
  t.test(`a broker in ${name} whose registration is unknown registers again at once`, async (t) => {
    const broker = lifecycle(...events)
    t.equal(broker.state.name, name)
    t.strictSame(broker.feed(unknown), [{ type: 'register' }])
    t.equal(broker.state.name, 'starting')
    t.equal(broker.state.brokerEpoch, undefined)
    broker.feed({ type: 'registered', brokerEpoch: 90, metadataOffset: 91 }, answer({ fenced: true }))
    t.strictSame(broker.feed(caughtUp(broker.state.catchUps.lastId)), [
      { type: 'cancel-wait' },
      heartbeat({ brokerEpoch: 90 }),
    ])
  })
}

t.test(
  'a controller that does not know what it just registered is asked again only after a back-off',
  async (t) => {
    const broker = lifecycle(...running, waitOver, unknown, registered)
    t.strictSame(broker.feed(unknown), [{ type: 'wait', for: 'retry', failures: 2 }])
    t.strictSame(broker.feed(waitOver), [{ type: 'register' }])
  },
)

t.test('a controlled shutdown asks at once and leaves when the controller says so', async (t) => {
  const broker = lifecycle(...running)
  t.strictSame(broker.feed(controlledShutdown), [
    { type: 'start-deadline', deadline: 'controlled-shutdown' },
    { type: 'cancel-wait' },
    heartbeat({ wantShutDown: true }),
  ])
  t.equal(broker.state.name, 'pending-controlled-shutdown')
  t.strictSame(broker.feed(answer()), [{ type: 'wait', for: 'leaders-to-move', refusals: 1 }])
  t.strictSame(broker.feed(waitOver), [heartbeat({ wantShutDown: true })])
  t.strictSame(broker.feed(answer()), [{ type: 'wait', for: 'leaders-to-move', refusals: 2 }])
  t.strictSame(broker.feed(controlledShutdown), [], 'asking twice changes nothing')
  t.strictSame(broker.feed(waitOver, answer({ shutDown: true })), [{ type: 'stop' }])
  t.equal(broker.state.name, 'shutting-down')
  t.strictSame(broker.feed({ type: 'stopped' }), [])
  t.equal(broker.state.name, 'not-running')
})

t.test('a shutdown asked for during a heartbeat is told to the controller by the next one', async (t) => {
  const broker = lifecycle(...running, waitOver)
  t.strictSame(broker.feed(controlledShutdown), [{ type: 'start-deadline', deadline: 'controlled-shutdown' }])
  t.strictSame(broker.feed(answer({ shutDown: true })), [heartbeat({ wantShutDown: true })])
  t.equal(broker.state.name, 'pending-controlled-shutdown')
})

t.test('a stopping broker retries what fails, and stops when its registration is gone', async (t) => {
  const broker = lifecycle(...running, controlledShutdown)
  t.strictSame(broker.feed(failed), [{ type: 'wait', for: 'retry', failures: 1 }])
  t.strictSame(broker.feed(waitOver), [heartbeat({ wantShutDown: true })])
  t.strictSame(broker.feed(unknown), [{ type: 'stop' }])
})

t.test('a broker does not wait for its leaders to move when no controller can move them', async (t) => {
  t.strictSame(lifecycle(...running, controlledShutdown, gone).effects, [{ type: 'stop' }])
  t.strictSame(lifecycle(...running, controlledShutdown, expired).effects, [{ type: 'stop' }])
  t.strictSame(lifecycle(...running, expired, controlledShutdown).effects, [{ type: 'stop' }])
  t.equal(lifecycle(...running, gone).state.name, 'running', 'who is not stopping goes on')
})

t.test('a broker that may yet be unfenced by a heartbeat in flight asks before it stops', async (t) => {
  t.equal(lifecycle(...inRecovery, controlledShutdown).state.name, 'pending-controlled-shutdown')
  t.strictSame(lifecycle(start, controlledShutdown).effects, [{ type: 'stop' }])
  t.equal(lifecycle(start, registered, controlledShutdown).state.name, 'pending-controlled-shutdown')
})

t.test('a broker serves while it stops if it did before, until it is fenced', async (t) => {
  t.equal(lifecycle(...running, controlledShutdown).state.isLetIn, true)
  t.equal(lifecycle(...running, controlledShutdown, answer({ fenced: true })).state.isLetIn, false)
  t.equal(lifecycle(...inRecovery, controlledShutdown).state.isLetIn, false)
  t.equal(lifecycle(...running, waitOver, answer({ fenced: true }), controlledShutdown).state.isLetIn, false)
})

t.test('a failure stops the broker in every state, and nothing that comes later matters', async (t) => {
  const error = new BrokerError('BROKER_STORE_FAILED', 'the store failed')
  for (const events of [
    [start],
    [start, registered],
    inRecovery,
    running,
    [...running, controlledShutdown],
  ]) {
    const broker = lifecycle(...events)
    t.strictSame(broker.feed({ type: 'stop', error }), [{ type: 'stop', error }])
    t.strictSame(broker.feed(answer(), caughtUp(99), waitOver, expired, wanted, controlledShutdown), [])
    t.equal(broker.state.name, 'shutting-down')
  }
})

t.test('events that cannot happen are refused as broken invariants', async (t) => {
  for (const events of [
    [registered],
    [start, start],
    [start, answer()],
    [start, waitOver],
    [...running, failed],
    [start, { type: 'stopped' }],
  ] as const) {
    t.throws(() => lifecycle(...events), { name: 'InvariantError' }, JSON.stringify(events.at(-1)))
  }
})
