import { silentLogger } from '@quorate/base'
import { manualClock, seededRandom } from '@quorate/base/testing'
import { StoreError } from '@quorate/store'
import t from 'tap'
import type { ControllerChannel } from '../../src/controller-channel.ts'
import { LifecycleDriver, type LifecycleDriverOptions } from '../../src/lifecycle/lifecycle-driver.ts'

const timing = {
  heartbeatIntervalMs: 2_000,
  sessionTimeoutMs: 9_000,
  minRetryBackoffMs: 100,
  maxRetryBackoffMs: 1_000,
  initialRegistrationTimeoutMs: 60_000,
  controlledShutdownTimeoutMs: 30_000,
}
const never = () => new Promise<never>(() => undefined)

/** Starts a driver against a scripted controller, which gives it epoch 40 and never lets it shut down. */
function started(options: Partial<LifecycleDriverOptions> = {}) {
  const clock = manualClock()
  /** Added to the time that the driver reads, but not to its timers. */
  const skew = { ms: 0 }
  const controller = {
    register: async () => ({ brokerEpoch: 40 }),
    heartbeat: async (): Promise<object> => ({}),
    hasQuorum: true as boolean | Error,
  }
  const seen = { offsets: [] as number[], warnings: [] as object[], stops: [] as unknown[], isServing: false }
  const image = { clusterId: 'shop', brokers: new Map(), configs: new Map() }
  const store = {
    image,
    offset: 30,
    async *changes() {
      yield { image }
    },
    barrier: async () => undefined,
    hasQuorum: async () =>
      controller.hasQuorum instanceof Error ? Promise.reject(controller.hasQuorum) : controller.hasQuorum,
    execute: { registerBroker: () => controller.register() },
    attempt: {
      async heartbeat({ currentMetadataOffset }: { currentMetadataOffset: number }) {
        seen.offsets.push(currentMetadataOffset)
        return { isFenced: false, shouldShutDown: false, ...(await controller.heartbeat()) }
      },
    },
  } as unknown as ControllerChannel
  const driver: LifecycleDriver = new LifecycleDriver({
    registration: { brokerId: 1, incarnationId: 'first', listeners: [], rack: null, logDirs: ['directory'] },
    data: { features: [], claim: async () => ({ isIntact: true }) },
    timing,
    store,
    clock: { ...clock, now: () => clock.now() + skew.ms },
    random: seededRandom(1),
    logger: { ...silentLogger, warn: (fields: object) => void seen.warnings.push(fields) },
    reached: async (offset) => driver.readersAdvanced(offset),
    barrier: async () => 41,
    toleratesFailures: () => false,
    blocksPartitions: () => 'never',
    onRegistered: () => undefined,
    onChange: () => void (seen.isServing = driver.isServing),
    onStop: (error) => void seen.stops.push(error),
    ...options,
  })
  driver.start()
  return { driver, clock, skew, controller, seen }
}

async function running() {
  const broker = started()
  await broker.clock.advance(0)
  return broker
}

t.test(
  'a broker reports no offset until it has read its registration, and then the last one read',
  async (t) => {
    const read = Promise.withResolvers<void>()
    const { driver, clock, seen } = started({ reached: () => read.promise })
    await clock.advance(2_000)
    driver.readersAdvanced(41)
    read.resolve()
    await clock.advance(0)
    t.same(seen.offsets, [-1, -1, 40])
  },
)

t.test('a broker warns once when it gives up its leaderships for a lagging image', async (t) => {
  const { clock, seen } = started({ barrier: never })
  await clock.advance(90_000)
  t.same(seen.warnings, [{ code: 'BROKER_NOT_SERVING', offset: 41 }])
})

t.test('a registration that is answered after the stop starts no readers', async (t) => {
  let starts = 0
  const { driver, clock, controller } = started({ onRegistered: () => void (starts += 1) })
  controller.register = async () => {
    driver.stop()
    return { brokerEpoch: 40 }
  }
  await clock.advance(0)
  t.same([driver.name, starts], ['shutting-down', 0])
})

t.test('the partitions are visited only once a catch-up has run for a session', async (t) => {
  const timesMs: number[] = []
  const { clock, seen } = started({
    reached: never,
    blocksPartitions() {
      timesMs.push(clock.now() - startMs)
      return 'never'
    },
  })
  const startMs = clock.now()
  await clock.advance(11_000)
  t.same([timesMs[0], seen.stops], [10_000, []])
})

t.test('a registered broker outlives the registration timeout', async (t) => {
  const { driver, clock } = await running()
  await clock.advance(2 * timing.initialRegistrationTimeoutMs)
  t.equal(driver.name, 'running')
})

for (const [sessionTimeoutMs, endMs, warnings] of [
  [undefined, 9_000, 0],
  [0, 9_000, 0],
  [6_000, 6_000, 1],
  [9_000, 9_000, 0],
  [20_000, 9_000, 0],
] as const)
  t.test(`with a controller's timeout of ${sessionTimeoutMs}, the session lasts ${endMs} ms`, async (t) => {
    const { driver, clock, controller, seen } = started()
    controller.heartbeat = async () => ({ sessionTimeoutMs })
    await clock.advance(0)
    controller.heartbeat = never
    await clock.advance(endMs - 1)
    t.same([seen.isServing, seen.warnings.length], [true, warnings])
    await clock.advance(1)
    t.same([seen.isServing, driver.name], [false, 'fenced'])
  })

for (const [sessionTimeoutMs, heartbeats] of [
  [4_000, 3],
  [2_000, 12],
] as const)
  t.test(`a session of ${sessionTimeoutMs} ms gets ${heartbeats} heartbeats in six seconds`, async (t) => {
    const { clock, controller, seen } = started()
    controller.heartbeat = async () => ({ sessionTimeoutMs })
    await clock.advance(0)
    const before = seen.offsets.length
    await clock.advance(6_000)
    t.equal(seen.offsets.length - before, heartbeats)
  })

t.test('a session timer that fires early is set again', async (t) => {
  const { driver, clock, skew, controller } = await running()
  controller.heartbeat = never
  skew.ms = -1
  await clock.advance(timing.sessionTimeoutMs)
  t.equal(driver.name, 'running')
  await clock.advance(1)
  t.equal(driver.name, 'fenced')
})

t.test('the renewal of a session that lapsed before its timer fired is announced', async (t) => {
  const { driver, clock, skew, seen } = await running()
  skew.ms = timing.sessionTimeoutMs
  seen.isServing = driver.isServing
  t.equal(seen.isServing, false)
  await clock.advance(timing.heartbeatIntervalMs)
  t.equal(seen.isServing, true)
})

t.test('each outage of the controller is logged once', async (t) => {
  const { clock, controller, seen } = await running()
  for (const outages of [1, 2]) {
    controller.heartbeat = () => Promise.reject(new StoreError('STORE_NO_LEADER', 'no leader'))
    await clock.advance(4_000)
    controller.heartbeat = async () => ({})
    await clock.advance(2_000)
    t.equal(seen.warnings.length, outages)
  }
})

for (const code of ['STORE_CLOSED', 'STORE_FAILED'] as const)
  t.test(`a heartbeat that fails with ${code} stops the broker`, async (t) => {
    const { clock, controller, seen } = await running()
    controller.heartbeat = () => Promise.reject(new StoreError(code, 'the store has ended'))
    await clock.advance(timing.heartbeatIntervalMs)
    t.match(seen.stops, [{ code: 'BROKER_STORE_FAILED', cause: { code } }])
  })

t.test(
  'a controlled shutdown survives a late, short loss of the quorum, and ends at its timeout',
  async (t) => {
    const { driver, clock, controller, seen } = await running()
    driver.beginControlledShutdown()
    await clock.advance(1_000)
    controller.hasQuorum = false
    await clock.advance(300)
    controller.hasQuorum = true
    await clock.advance(timing.controlledShutdownTimeoutMs - 1_301)
    t.equal(driver.name, 'pending-controlled-shutdown')
    await clock.advance(1)
    t.strictSame(seen.stops, [undefined])
  },
)

t.test(
  'a hasQuorum that rejects is logged once, and a controlled shutdown waits for its timeout',
  async (t) => {
    const { driver, clock, controller, seen } = await running()
    const err = new Error('the registry is down')
    controller.hasQuorum = err
    driver.beginControlledShutdown()
    await clock.advance(timing.controlledShutdownTimeoutMs - 1)
    t.equal(driver.name, 'pending-controlled-shutdown')
    t.strictSame(seen.warnings, [{ err }])
    await clock.advance(1)
    t.strictSame(seen.stops, [undefined])
  },
)

t.test('a callback that throws stops the broker with its error', async (t) => {
  const error = new Error('broken')
  const { driver, clock, seen } = started({
    onChange: (): void => {
      if (driver.isServing) throw error
    },
  })
  await clock.advance(0)
  t.equal(seen.stops[0], error)
})

for (const state of ['starting', 'running', 'pending-controlled-shutdown'])
  t.test(`a broker that is stopped in the state ${state} leaves no timer`, async (t) => {
    const { driver, clock } = started()
    if (state !== 'starting') await clock.advance(5_000)
    // Its heartbeat gets a response after the stop.
    if (state === 'pending-controlled-shutdown') driver.beginControlledShutdown()
    t.equal(driver.name, state)
    driver.stop()
    await clock.advance(0)
    t.equal(clock.pendingTimers, 0)
  })
