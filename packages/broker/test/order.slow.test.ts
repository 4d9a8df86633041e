// Virtual time.
// The order in which a broker's parts receive the metadata, and in which they close, carries safety rules.
import { silentLogger, sleep } from '@quorate/base'
import t, { type Test } from 'tap'
import {
  type Broker,
  type BrokerOptions,
  type ControllerChannel,
  type DiskLabel,
  memoryPartitionStorage,
  openBroker,
  openShardServer,
} from '../src/index.ts'
import { ConfirmedIsrs } from '../src/own-data/confirmed-isrs.ts'
import { InSyncSets } from '../src/isr/in-sync-sets.ts'
import { Suspensions } from '../src/own-data/suspensions.ts'
import { Displacement } from '../src/lifecycle/displacement.ts'
import { ReplicaSet } from '../src/records/replicas/replica-set.ts'
import { LocalShards } from '../src/own-data/shards/local-shards.ts'
import { Stamper } from '../src/stamps/stamper.ts'
import { LocalCluster } from './support/local-cluster.ts'

type Options = Omit<BrokerOptions<ControllerChannel>, 'logDirs'>

interface Mode {
  readonly open: (options: Options) => Promise<Broker>
  /** The calls for the first image. Publishers are indented below their reader. */
  readonly calls: readonly string[]
  /** The parts of one phase close together, once those of the phase before have closed. */
  readonly phases: readonly (readonly string[])[]
}

const logDirs = ['directory']
const last = ['own reader', 'log directories of the broker', 'broker life cycle']

const modes: Record<string, Mode> = {
  'without data': {
    open: (options) => openBroker({ ...options, logDirs }),
    calls: [
      'prompts of the controller',
      'delta applier',
      '  partition table',
      '  own publisher',
      'roles of the broker',
      'in-sync sets of the broker',
      ...last,
    ],
    phases: [['feed', 'ISR changes']],
  },
  'with isCaughtUp': {
    open: (options) => openBroker({ ...options, logDirs, isCaughtUp: () => true }),
    calls: [
      'prompts of the controller',
      'origin of the metadata',
      'delta applier',
      '  partition table',
      '  own publisher',
      '  suspended replicas of the broker',
      '  ISR candidates of the broker',
      'roles of the broker',
      'ISR candidates of the broker',
      ...last,
    ],
    phases: [['suspensions', 'feed', 'ISR changes'], ['catch-up checks']],
  },
  'of a shard server': {
    async open(options) {
      let stored: DiskLabel | undefined
      const label = { read: () => stored, write: (next: DiskLabel) => (stored = next) }
      return (await openShardServer({ ...options, label, copy: async () => undefined })).broker
    },
    calls: [
      'prompts of the controller',
      'origin of the metadata',
      'shard roles',
      '  shard roles',
      'delta applier',
      '  partition table',
      '  removed shards',
      '  own publisher',
      '  opened shards',
      '  suspended replicas of the broker',
      '  ISR candidates of the broker',
      'roles of the broker',
      'ISR candidates of the broker',
      ...last,
    ],
    phases: [
      ['suspensions', 'feed', 'ISR changes', 'shards'],
      ['catch-up checks', 'stamps'],
    ],
  },
  'with records': {
    open: (options) =>
      openBroker({
        ...options,
        logDirs,
        replication: { storage: memoryPartitionStorage(), connect: () => t.fail('it has no peer') as never },
      }),
    calls: [
      'prompts of the controller',
      'delta applier',
      '  partition table',
      '  replicas',
      '  own publisher',
      'roles of the broker',
      'awaited followers of the broker',
      'followers of the broker',
      ...last,
    ],
    phases: [['feed', 'ISR changes'], ['replicas'], ['stamps']],
  },
}

const synchronous = { suspensions: Suspensions, 'catch-up checks': ConfirmedIsrs }
const asynchronous = { 'ISR changes': InSyncSets, shards: LocalShards, replicas: ReplicaSet, stamps: Stamper }

/** Replaces a method until the test ends. */
function around(t: Test, owner: object, name: string, use: (call: () => never) => unknown): void {
  const method = Reflect.get(owner, name)
  t.capture(owner as never, name as never, function (this: unknown, ...given: unknown[]) {
    return use(() => method.apply(this, given) as never)
  })
}

/** A ready broker. The part `slow` takes 100 ms to close. */
async function opened(t: Test, { open }: Mode, hasPublisher: boolean, slow?: string) {
  const cluster = await LocalCluster.open()
  t.teardown(() => cluster[Symbol.asyncDispose]())
  const { clock, seen } = cluster
  const calls: string[] = []
  const closed: { name: string; ms: number }[] = []
  const closing = (name: string) => (close: () => unknown) => {
    closed.push({ name, ms: clock.now() })
    return name === slow ? Promise.all([close(), sleep(clock, 100)]) : close()
  }
  for (const [name, { prototype }] of Object.entries({ ...synchronous, ...asynchronous }))
    around(t, prototype, 'close', closing(name))
  // Every publisher passes through it, so that a displaced process leads nothing.
  around(t, Displacement.prototype, 'publisher', (wrap: () => ReturnType<Displacement['publisher']>) => {
    const inner = wrap()
    const publish: typeof inner.publish = (...given) => {
      calls.push(`  ${inner.name}`)
      return inner.publish(...given)
    }
    return { ...inner, publish }
  })
  const follow: ControllerChannel['follow'] = (readers, options) => {
    if (options?.signal?.aborted) return seen.follow(readers, options)
    const recorded = readers.map((reader): typeof reader => ({
      name: reader.name,
      read(...given) {
        calls.push(reader.name)
        return reader.read(...given)
      },
    }))
    const following = seen.follow(recorded, options)
    return {
      reached: (offset) => following.reached(offset),
      close: async () => void (await closing('feed')(() => following.close())),
    }
  }
  const broker = await open({
    store: new Proxy(seen, { get: (_, name) => (name === 'follow' ? follow : Reflect.get(seen, name)) }),
    id: 1,
    endPoints: [{ name: 'PLAINTEXT', host: 'b1', port: 9092 }],
    publishers: hasPublisher ? [{ name: 'own publisher', publish: () => undefined }] : [],
    readers: [{ name: 'own reader', read: () => undefined }],
    logger: silentLogger,
    clock,
  })
  t.teardown(() => clock.settle(broker.close({ controlled: false })))
  await clock.settle(broker.ready())
  return { broker, clock, closed, firstCalls: calls.slice(0, calls.indexOf('broker life cycle') + 1) }
}

for (const [title, mode] of Object.entries(modes)) {
  t.test(`a broker ${title} calls its readers and publishers in order`, async (t) => {
    t.strictSame((await opened(t, mode, true)).firstCalls, mode.calls)
  })

  t.test(`a broker ${title} keeps that order without the application's publishers`, async (t) => {
    // Only a publisher that the broker does not own can leave the partition table behind.
    const omitted = new Set([
      '  own publisher',
      ...(title === 'of a shard server' ? [] : ['roles of the broker']),
    ])
    const expected = mode.calls.filter((name) => !omitted.has(name))
    t.strictSame((await opened(t, mode, false)).firstCalls, expected)
  })

  for (const [index, phase] of mode.phases.entries())
    for (const slow of phase.filter((name) => !(name in synchronous)))
      t.test(`a broker ${title} closes in order, and waits for its ${slow}`, async (t) => {
        const { broker, clock, closed } = await opened(t, mode, true, slow)
        const startMs = clock.now()
        await clock.settle(broker.close({ controlled: false }))
        t.strictSame(
          closed.map(({ name, ms }) => [name, ms - startMs]),
          mode.phases.flatMap((names, other) => names.map((name) => [name, other > index ? 100 : 0])),
        )
        t.ok(clock.now() - startMs >= 100)
      })
}
