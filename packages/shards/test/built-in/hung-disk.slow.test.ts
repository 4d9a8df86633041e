// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { shardOf } from '../../src/built-in/definition.ts'
import { defineShards, shardCommand, type ShardDefinition } from '../../src/index.ts'
import { type ClusterOptions, codeOf, defaultLag, msOf } from '../support/cluster.ts'
import { commands, counters, counts, queries, Service } from './service.ts'

const { maxLagMs } = defaultLag

/** Server 11 leads every shard. */
async function open(t: Test, options: ClusterOptions = {}, definition: ShardDefinition = counters) {
  const lines: string[] = []
  const log = (fields: { code?: string }, message: string) =>
    void (/resign/.test(message) && lines.push(`${fields.code}: ${message}`))
  const logger = { ...silentLogger, info: log, warn: log }
  const disk = Promise.withResolvers<void>()
  const service = await Service.of(t, definition, { ...options, server: { maxLagMs, logger } })
  // Teardowns run in reverse, and a server closes only after its writes.
  t.teardown(() => disk.resolve())
  await service.healed()
  /** The disks return with `release`. */
  const hang = (ids: number[], when = 'before') => {
    service.onWrite = (id, at) => ids.includes(id) && at === when && disk.promise
  }
  return { service, client: service.typed(definition as typeof counters), lines, hang, release: disk.resolve }
}

/** Reads the count of `k` from each replica. */
async function countsOf({ service, client }: Awaited<ReturnType<typeof open>>) {
  await service.healed()
  const found = []
  for (const id of service.partition.replicas.toSorted((a, b) => a - b)) {
    await service.lead(id)
    found.push(await client.read.count('k'))
  }
  return found
}

for (const when of ['before', 'after'])
  t.test(`a leader whose write hangs ${when} its effect resigns, and rejoins with its disk`, async (t) => {
    const opened = await open(t)
    const { service, client, lines, hang, release } = opened
    await client.execute.add('k')
    hang([11], when)
    const startMs = performance.now()
    const inFlight = client.execute.add('k')
    await sleep(100)
    const [first, waiting, read] = await Promise.all([
      inFlight,
      client.execute.add('k'),
      client.read.count('k'),
    ])
    const elapsedMs = performance.now() - startMs
    t.strictSame([first, waiting, read >= 2], [2, 3, true])
    t.ok(elapsedMs >= maxLagMs && elapsedMs < maxLagMs + 1_000, `${elapsedMs} ms`)
    t.match(lines, [
      /^SHARD_STORAGE_FAILED: .*marks-0 has resigned, because its own write has run for maxLagMs \(10000 ms\).* \[12, 13\]/,
    ])

    const { isr, partitionEpoch } = service.partition
    t.strictSame(isr, [12, 13])
    await sleep(3 * maxLagMs)
    await service.controller.execute.electLeaders({
      election: 'preferred',
      topicPartitions: [{ topic: 'marks', partitions: [0] }],
    })
    t.ok((await msOf(() => client.execute.add('k'))) < 100)
    t.equal(service.partition.partitionEpoch, partitionEpoch, 'it neither joins the ISR nor leads')
    release()
    t.strictSame(await countsOf(opened), [4, 4, 4])
  })

t.test('each shard of a hung server moves at its first write, and serves queries until then', async (t) => {
  const three = defineShards({ name: 'marks', shards: 3, commands, queries })
  const { service, client, hang, release } = await open(t, {}, three)
  const keys = [0, 1, 2].map((shard) =>
    'abcdefghijklmnop'.split('').find((key) => shardOf(key, 3) === shard)!,
  )
  const [early, late, queried] = keys as [string, string, string]
  const ledByHung = () => service.partitions.map(({ leader }) => leader === 11)
  for (const key of keys) await client.execute.add(key)
  hang([11])
  t.equal(await client.execute.add(early), 2)
  t.strictSame(ledByHung(), [false, true, true])
  // Its write waits in the server's queue, and never reaches LevelDB.
  const lateMs = await msOf(async () => t.equal(await client.execute.add(late), 2))
  t.ok(lateMs < maxLagMs + 1_000, `${lateMs} ms`)
  t.ok((await msOf(async () => t.equal(await client.read.count(queried), 1))) < 100)
  t.strictSame(ledByHung(), [false, false, true])
  release()
  await service.healed()
  t.strictSame(await Promise.all(keys.map((key) => client.read.count(key))), [2, 2, 1])
})

t.test("a hung server that is elected resigns at its term's first query, which writes", async (t) => {
  const { service, client, hang } = await open(t)
  await client.execute.add('k')
  hang([12])
  await service.lead(12)
  await sleep(500)
  const readMs = await msOf(async () => t.equal(await client.read.count('k'), 1))
  t.ok(readMs < maxLagMs + 1_000, `${readMs} ms`)
  t.notOk(service.partition.isr.includes(12))
})

t.test('a follower that hangs too does not succeed the leader', async (t) => {
  const { service, client, hang } = await open(t, { ids: [11, 12, 13, 14] })
  hang([11, 12])
  const callMs = await msOf(async () => t.equal(await client.execute.add('k'), 1))
  t.ok(callMs < maxLagMs + 2_000, `${callMs} ms`)
  t.strictSame(service.partition.isr, [13, 14])
})

t.test('one follower suffices if the minimum is 1', async (t) => {
  const { service, client, hang } = await open(t, { ids: [11, 12], minimum: 1 })
  hang([11])
  t.equal(await client.execute.add('k'), 1)
  t.strictSame(service.partition.isr, [12])
})

/** The next requests of server 11 to change a partition fail. */
function failResignations(service: Service, failures: number) {
  const { store } = service.servers.get(11)!
  const { attempt } = store
  const alterPartition: typeof attempt.alterPartition = (...all) =>
    failures-- > 0 ? Promise.reject(new Error('no controller')) : attempt.alterPartition(...all)
  Object.defineProperty(store, 'attempt', { value: { ...attempt, alterPartition } })
}

t.test('a resignation that fails is reported with its cause, and repeated', async (t) => {
  const { service, client, lines, hang } = await open(t)
  failResignations(service, 3)
  hang([11])
  const callMs = await msOf(async () => t.equal(await client.execute.add('k'), 1))
  t.ok(callMs < maxLagMs + 4_000, `${callMs} ms`)
  t.match(lines, [
    /^SHARD_STORAGE_FAILED: .*marks-0 cannot resign, although its own write has run for .*: no controller$/,
    /has resigned/,
  ])
})

t.test('a resignation for a full disk names that cause instead', async (t) => {
  const { service, client, lines } = await open(t)
  failResignations(service, 1)
  service.freeBytes.set(11, 1_000)
  await until(async () => (await codeOf(client.execute.add('k'))) === 'ok' && service.partition.leader !== 11)
  t.match(lines, [
    /^SHARD_DISK_FULL: .*marks-0 cannot resign, although its disk is below minFreeBytes: no controller$/,
    /^SHARD_DISK_FULL: .*marks-0 has resigned, because its disk is below minFreeBytes$/,
  ])
})

t.test('a leader resigns although its round has failed meanwhile', async (t) => {
  const { service, client, hang } = await open(t, { ids: [11, 12, 13, 14] })
  hang([11, 14])
  const added = client.execute.add('k')
  await sleep(1_000)
  // A new leader epoch ends the round, which still waits for server 14.
  const { leaderEpoch } = service.partition
  await service.move([11, 12, 13])
  await until(() => service.partition.leaderEpoch > leaderEpoch)
  t.equal(service.partition.leader, 11)
  const restMs = await msOf(async () => t.equal(await added, 1))
  t.ok(restMs < maxLagMs, `${restMs} ms`)
  t.strictSame(service.partition.isr, [12, 13])
})

t.test('syncs that are each shorter than maxLagMs move nothing', async (t) => {
  const { service, client, lines } = await open(t)
  const { partitionEpoch } = service.partition
  service.onWrite = (id, when) => id === 11 && when === 'before' && sleep(maxLagMs - 100)
  for (const sum of [1, 2, 3]) t.equal(await client.execute.add('k'), sum)
  t.strictSame([service.partition.partitionEpoch, lines], [partitionEpoch, []])
})

t.test('a command that runs for longer than maxLagMs moves nothing', async (t) => {
  const total = shardCommand({ counts }, {}, async (tx, _, { key }) => {
    const { length } = await tx.counts.range()
    tx.counts.set(key, length)
    return length
  })
  const slow = defineShards({ name: 'marks', shards: 1, commands: { ...commands, total }, queries })
  const { service, client, lines } = await open(t, {}, slow)
  await client.execute.add('k')
  const { partitionEpoch } = service.partition
  service.onRead = () => sleep(0.6 * maxLagMs)
  const callMs = await msOf(async () => t.equal(await service.typed(slow).execute.total('sum'), 1))
  service.onRead = undefined
  t.ok(callMs > maxLagMs, `${callMs} ms`)
  t.strictSame([service.partition.partitionEpoch, lines], [partitionEpoch, []])
})

for (const [name, options, hung] of [
  ['all disks hang', {}, [11, 12, 13]],
  ['only one follower has stored the group', {}, [11, 12]],
  ['the shard has two replicas', { ids: [11, 12] }, [11]],
  ['the minimum needs the leader', { minimum: 3 }, [11]],
] as [string, ClusterOptions, number[]][])
  t.test(`a hung leader does not resign for its disk if ${name}`, async (t) => {
    const opened = await open(t, options)
    const { service, client, lines, hang, release } = opened
    await client.execute.add('k')
    hang(hung)
    const added = client.execute.add('k')
    await sleep(2.2 * maxLagMs)
    if (hung.length < 3) t.equal(service.partition.leader, 11)
    release()
    t.equal(await codeOf(added), 'ok')
    t.strictSame(
      lines.filter((line) => line.startsWith('SHARD_')),
      [],
    )
    t.strictSame(new Set(await countsOf(opened)), new Set([2]))
  })
