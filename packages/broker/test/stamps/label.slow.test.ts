import { silentLogger } from '@quorate/base'
import { disksOf, shardServing } from '@quorate/controller/internal'
import t, { type Test } from 'tap'
import type { DiskLabel, LabelStorage } from '../../src/own-data/shards/disk-label.ts'
import { Counters } from '../shards/counters.ts'
import { sessionTimeoutMs } from '../shards/sharded-system.ts'

/** One server with one shard, which has the increment `a`. */
async function open(t: Test) {
  const warnings: { code?: string }[] = []
  const logger = { ...silentLogger, warn: (fields: object) => void warnings.push(fields) }
  const system = await Counters.open([11], [[11]], {}, 1, { logger })
  const { cluster } = system
  const { clock } = cluster
  t.teardown(() => cluster.close())
  await clock.settle(system.increment(11, 'a'))
  const disk = system.disks.get(11)!
  const read = () => disk.label
  return {
    system,
    clock,
    disk,
    codes: () => warnings.map(({ code }) => code),
    recorded: () => disksOf(cluster.image, 11).at(-1)!.count,
    /** Crashes the server, and starts it with other callbacks. */
    restart: async (label: Partial<LabelStorage> = {}) => {
      await system.kill(11)
      await system.start(11, { label: { read, write: (next) => (disk.label = next), ...label } })
      await clock.settle(cluster.broker(11).ready())
      await clock.advance(300)
    },
  }
}

const coded = (code: string) => Object.assign(new Error(code), { code })

t.test('no write waits for a stamp, and the controller records none that is not durable', async (t) => {
  const { system, clock, disk, codes, recorded, restart } = await open(t)
  let hang: PromiseWithResolvers<void> | undefined
  await restart({ write: (label) => hang?.promise ?? (disk.label = label) })
  const before = recorded()
  hang = Promise.withResolvers()
  for (const mark of 'bcd') {
    await clock.settle(system.increment(11, mark))
    await clock.advance(2 * sessionTimeoutMs)
  }
  t.equal(recorded(), before)
  hang.reject(coded('EIO'))
  await restart()
  t.equal(await clock.settle(system.increment(11, 'e')), 'abcde')
  t.notOk(codes().includes('BROKER_DISK_OUTDATED'))
})

for (const effect of ['before', 'after'])
  t.test(`a stamp that fails ${effect} its effect is reported once, and repeated`, async (t) => {
    const { system, clock, disk, codes, recorded, restart } = await open(t)
    let isFailing = false
    await restart({
      write(label) {
        if (!isFailing || effect === 'after') disk.label = label
        if (isFailing) throw coded('EIO')
      },
    })
    const before = recorded()
    isFailing = true
    await clock.settle(system.increment(11, 'b'))
    await clock.advance(4 * sessionTimeoutMs)
    t.same([recorded(), codes()], [before, ['BROKER_STORAGE_FAILED']])
    isFailing = false
    await clock.advance(2 * sessionTimeoutMs)
    t.ok(recorded() > before)
    await restart()
    t.same([await clock.settle(system.increment(11, 'c')), codes()], ['abc', ['BROKER_STORAGE_FAILED']])
  })

t.test('a server starts on a full disk, which does not count as old afterwards', async (t) => {
  const { system, clock, codes, restart } = await open(t)
  for (let starts = 0; starts < 2; starts++) await restart({ write: () => Promise.reject(coded('ENOSPC')) })
  t.equal(await clock.settle(system.increment(11, 'b')), 'ab')
  await restart()
  t.same([await clock.settle(system.increment(11, 'c')), codes()], ['abc', []])
})

t.test('a server whose label.write fails does not start, and loses nothing', async (t) => {
  const { system, clock, restart } = await open(t)
  await t.rejects(restart({ write: () => Promise.reject(coded('EEXIST')) }), {
    code: 'BROKER_STORAGE_FAILED',
    message: /EEXIST; .*`label.write` must replace the whole label/,
  })
  await restart()
  t.equal(await clock.settle(system.increment(11, 'b')), 'ab')
})

const partialWrites = {
  'keeps only the first label': (old: DiskLabel) => old,
  'keeps only the fields of release 0.13': (_: DiskLabel, { stamps: _stamps, ...next }: DiskLabel) => next,
}

for (const [fault, write] of Object.entries(partialWrites))
  t.test(`a server whose label.write ${fault} does not start until that is repaired`, async (t) => {
    const { system, clock, codes } = await open(t)
    let stored: DiskLabel = {
      ...system.disks.get(11)!.label!,
      directoryId: 'own',
      brokerId: 12,
      stamps: undefined,
    }
    const start = async (change: (old: DiskLabel, next: DiskLabel) => DiskLabel) => {
      await system.start(12, {
        label: { read: () => stored, write: (next) => (stored = change(stored, next)) },
      })
      await clock.settle(system.cluster.broker(12).ready())
    }
    await t.rejects(start(write), {
      code: 'BROKER_STORAGE_MISMATCH',
      message: /does not return the label that was just written; `label.write` must replace the whole label/,
    })
    t.equal(system.cluster.image.brokers.get(12), undefined)
    await system.kill(12)
    await start((_, next) => next)
    t.same([system.cluster.image.brokers.get(12)!.logDirs, codes()], [['own'], []])
  })

t.test(
  'a disk that release 0.13 has used last is complete, also with a label from before the upgrade',
  async (t) => {
    const { system, clock, disk, codes } = await open(t)
    await system.stop(11)
    const { features, logDirs, brokerEpoch } = system.cluster.image.brokers.get(11)!
    await clock.settle(
      system.execute.registerBroker({
        brokerId: 11,
        clusterId: 'shop',
        incarnationId: 'earlier',
        listeners: [],
        features: features.filter(({ name }) => name !== shardServing.name),
        logDirs,
        previousBrokerEpoch: brokerEpoch,
        hasLockedLogDirs: true,
      }),
    )
    disk.label = { ...disk.label!, stamps: undefined }
    await system.start(11)
    await clock.settle(system.cluster.broker(11).ready())
    await clock.advance(300)
    t.same([codes(), disk.label.directoryId], [[], logDirs[0]])
    t.equal(await clock.settle(system.increment(11, 'b')), 'ab')
  },
)

t.test('a repeated registration leaves a new disk unchanged, so that it displaces no record', async (t) => {
  const { system, clock, recorded } = await open(t)
  await system.kill(11)
  system.disks.delete(11)
  let writes = 0
  system.labelling = () => (writes += 1)
  await system.start(11)
  await clock.settle(system.cluster.broker(11).ready())
  t.ok(writes > 1, 'the session of its predecessor has delayed it')
  t.equal(recorded(), 0)
})
