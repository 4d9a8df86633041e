// Runs every short sequence of heartbeats, failures, barriers and timeouts against a model of the controller and the image.
import assert from 'node:assert/strict'
import t from 'tap'
import { initialLifecycleState, type LifecycleEvent } from '../../src/lifecycle/lifecycle-state.ts'
import { step } from '../../src/lifecycle/lifecycle.ts'
import { sessionMs, situationOf } from './situation.ts'

/** The registration is the first record. Each later one unfences or fences the broker in turn, so it is fenced at odd offsets. */
const isFencedAt = (offset: number) => offset % 2 === 1

const registered = {
  state: initialLifecycleState,
  nowMs: 0,
  committed: 1,
  image: 1,
  isAway: false,
  isWaiting: false,
  wantsBarrier: false,
  barrier: undefined as { readonly lastId: number; readonly offset: number } | undefined,
  /** The controller's offset at the last response that the broker has got. */
  answeredOffset: 0,
}
type World = Readonly<typeof registered>
/** It returns `false` for what cannot happen now. */
type Action = (world: World) => World | false

function feed(world: World, event: LifecycleEvent): World {
  const at = situationOf({ nowMs: world.nowMs, isFencedInImage: isFencedAt(world.image) })
  const { state, effects } = step(world.state, { ...event, ...at })
  const next = { ...world, state }
  for (const { type } of effects) {
    if (type === 'wait' || type === 'cancel-wait') next.isWaiting = type === 'wait'
    if (type === 'confirm-image') next.wantsBarrier = true
  }
  return next
}

/** The controller runs the heartbeat in flight. */
function execute(world: World): World | false {
  const { inFlight } = world.state
  if (inFlight?.type !== 'heartbeat' || world.isAway) return false
  const wasFenced = isFencedAt(world.committed)
  const isFenced = inFlight.wantFence || (wasFenced && inFlight.currentMetadataOffset < 0)
  return { ...world, committed: world.committed + Number(isFenced !== wasFenced) }
}

function respond(given: World, imageFollows: boolean): World | false {
  const world = execute(given)
  if (!world) return false
  const { committed } = world
  const image = imageFollows ? committed : world.image
  return feed(
    { ...world, image, answeredOffset: committed },
    {
      type: 'heartbeat-answered',
      isFenced: isFencedAt(committed),
      shouldShutDown: false,
      metadataOffset: image,
      isUnfencedInImage: !isFencedAt(image),
    },
  )
}

const fail: Action = (world) => world.state.inFlight !== undefined && feed(world, { type: 'request-failed' })

const common: Readonly<Record<string, Action>> = {
  'a heartbeat succeeds': (world) => respond(world, true),
  'a heartbeat succeeds ahead of the image': (world) => respond(world, false),
  'a heartbeat fails': fail,
  'a wait ends': (world) => world.isWaiting && feed({ ...world, isWaiting: false }, { type: 'wait-over' }),
  'a barrier begins': (world) =>
    world.wantsBarrier &&
    world.barrier === undefined && {
      ...world,
      wantsBarrier: false,
      barrier: { lastId: world.state.catchUps.lastId, offset: world.committed },
    },
  'a barrier ends'({ barrier, ...world }) {
    if (barrier === undefined || world.isAway) return false
    const image = Math.max(world.image, barrier.offset)
    const { lastId } = barrier
    return feed({ ...world, image, barrier: undefined }, { type: 'image-confirmed', lastId, offset: image })
  },
  'the readers catch up': (world) =>
    world.state.catchUps.running.reduce(
      (next, { id, offset = Infinity }) =>
        offset <= world.image ? feed(next, { type: 'caught-up', id }) : next,
      feed(world, { type: 'readers-advanced', offset: world.image }),
    ),
  'the session expires': (world) => world.state.hasSession && feed(world, { type: 'session-expired' }),
}

const pass = (world: World): World => ({ ...world, nowMs: world.nowMs + sessionMs / 2 })

/** @returns every world that up to `depth` actions lead to */
function explore(
  first: World,
  actions: Readonly<Record<string, Action>>,
  depth: number,
  holds: (before: World, after: World) => boolean,
): World[] {
  const seen = new Map<string, World>()
  let level = [{ world: first, path: '' }]
  for (let length = 0; length < depth; length++) {
    level = level.flatMap(({ world, path }) =>
      Object.entries(actions).flatMap(([name, action]) => {
        const next = action(world)
        if (!next) return []
        if (!holds(world, next)) assert.fail(`it is violated after:${path} ${name}`)
        const key = JSON.stringify(next)
        if (seen.has(key)) return []
        seen.set(key, next)
        return [{ world: next, path: `${path} ${name},` }]
      }),
    )
  }
  return [...seen.values()]
}

const after = (world: World, ...names: string[]): World =>
  names.reduce((next, name) => common[name]!(next) as World, world)
const starting = feed(feed(registered, { type: 'start' }), {
  type: 'registered',
  brokerEpoch: 0,
  metadataOffset: 1,
})
const recovering = after(starting, 'the readers catch up', 'a heartbeat succeeds')
const fenced = after(
  recovering,
  'a heartbeat succeeds',
  'the readers catch up',
  'a wait ends',
  'the session expires',
)

for (const first of [starting, fenced])
  t.test(
    `a broker that is ${first.state.name} never serves on an image from before its unfencing`,
    async (t) => {
      const actions: Record<string, Action> = {
        ...common,
        'a response is lost'(world) {
          const executed = execute(world)
          return executed && fail(executed)
        },
        'the image advances': (world) =>
          world.image < world.committed && { ...world, image: world.image + 1 },
        // The broker's session ends first.
        'the controller fences it': (world) =>
          !world.state.hasSession &&
          !isFencedAt(world.committed) && { ...world, committed: world.committed + 1 },
      }
      let starts = 0
      explore(first, actions, 11, (before, { state, answeredOffset }) => {
        if (before.state.isLetIn || !state.isLetIn) return true
        starts += 1
        return state.catchUps.readOffset >= answeredOffset && !isFencedAt(answeredOffset)
      })
      t.ok(starts > 20, `it has begun to serve in ${starts} sequences`)
    },
  )

/** Its image and its readers take no time while the controller is there. */
const isBusy = ({ wantsBarrier, barrier, state, isAway }: World) =>
  state.catchUps.running.some(({ offset }) => offset !== undefined) ||
  (!isAway && (wantsBarrier || barrier !== undefined))

t.test('a broker never asks to be fenced only because the controller was away', async (t) => {
  const actions: Record<string, Action> = {
    ...common,
    'the controller returns': (world) => world.isAway && { ...world, isAway: false },
    // A backoff and the interval of the heartbeats are shorter.
    'half a session passes': (world) => !isBusy(world) && !world.isWaiting && pass(world),
  }
  const first = { ...after(fenced, 'a heartbeat succeeds ahead of the image'), isAway: true }
  const worlds = explore(
    first,
    actions,
    13,
    (_, { state: { inFlight } }) => inFlight?.type !== 'heartbeat' || !inFlight.wantFence,
  )
  const phases = worlds.flatMap(({ state }) => state.catchUps.running)
  t.ok(
    phases.some((one) => one.phase === 'confirming' && one.overdueMs !== undefined),
    'a barrier was overdue',
  )
})

t.test('a broker whose barrier hangs beside successful heartbeats asks to be fenced', async (t) => {
  let world = after(fenced, 'a heartbeat succeeds')
  const wishes = Array.from({ length: 4 }, () => {
    world = after(pass(world), 'a wait ends')
    const { inFlight } = world.state
    world = after(world, 'a heartbeat succeeds')
    return inFlight?.type === 'heartbeat' && inFlight.wantFence
  })
  t.same(wishes, [false, false, true, true])
})
