// Virtual time.
import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { defineShards, shardCommand } from '../../src/index.ts'
import { codeOf, type ClusterOptions, defaultLag, msOf } from '../support/cluster.ts'
import { commands, counters, counts, queries, Service, texts } from './service.ts'

async function open(t: Test, options: ClusterOptions = {}) {
  const service = await Service.of(t, counters, { server: defaultLag, ...options })
  const client = service.typed(counters)
  await client.execute.put('old', { text: 'text' })
  /** Writes for `ms`. @returns the distinct outcomes, the longest call and the smallest ISR */
  const write = async (ms: number) => {
    const seen = { codes: new Set<string>(), longestMs: 0, smallestIsr: Infinity }
    for (const endMs = performance.now() + ms; performance.now() < endMs; await sleep(25)) {
      const callMs = await msOf(async () => seen.codes.add(await codeOf(client.execute.add('k'))))
      seen.longestMs = Math.max(seen.longestMs, callMs)
      seen.smallestIsr = Math.min(seen.smallestIsr, service.partition.isr.length)
    }
    return { ...seen, codes: [...seen.codes] }
  }
  return { service, client, write }
}

for (const [role, id] of [
  ['follower', 13],
  ['leader', 11],
] as const)
  t.test(`a low ${role} leaves the ISR, stays out, and returns with room`, async (t) => {
    const { service, write } = await open(t)
    service.freeBytes.set(id, 1_000)
    const first = await write(1_000)
    t.strictSame([first.codes, first.longestMs < 500], [['ok'], true])
    const { isr, partitionEpoch } = service.partition
    t.strictSame([isr.length, isr.includes(id)], [2, false])
    await write(12_000)
    t.equal(service.partition.partitionEpoch, partitionEpoch)
    t.equal(service.metrics.get(`shard_disk_full ${id}`), 1)
    t.equal(service.warnings.filter(({ code }) => code === 'SHARD_DISK_FULL').length, 1)
    service.freeBytes.clear()
    await service.healed()
    await sleep(1_000)
    t.equal(service.metrics.get(`shard_disk_full ${id}`), 0)
  })

t.test('when all disks are low, only commands that put are refused, until there is room', async (t) => {
  const { service, client, write } = await open(t)
  for (const id of [11, 12, 13]) service.freeBytes.set(id, 1_000)
  await write(500)
  t.strictSame((await write(3_000)).codes, ['SHARD_DISK_FULL'])
  const count = await client.read.count('k')
  t.equal(await client.execute.peek('k'), count)
  await client.execute.remove('old')
  t.ok((await Array.fromAsync(client.export(0))).length > 0)
  await service.lead(12)
  t.equal(await codeOf(client.execute.add('k')), 'SHARD_DISK_FULL')
  t.ok(service.partition.isr.length >= 2)
  service.freeBytes.clear()
  await sleep(300)
  t.strictSame([await client.execute.add('k'), await client.read.text('old')], [count + 1, undefined])
})

for (const [minimum, ids, low, kept] of [
  [1, [11, 12], [12], 2],
  [3, [11, 12, 13], [11], 3],
  [2, [11, 12, 13], [13, 11, 12], 2],
] as const)
  t.test(`an ISR of ${ids.length} with a minimum of ${minimum} keeps ${kept} members`, async (t) => {
    const { service, write } = await open(t, { minimum, ids: [...ids] })
    for (const id of low) {
      service.freeBytes.set(id, 0)
      t.ok((await write(1_500)).smallestIsr >= kept)
    }
    t.strictSame((await write(100)).codes, ['SHARD_DISK_FULL'])
  })

t.test(
  'a replica that has left first returns once the others are low too, and gets the deletions',
  async (t) => {
    const { service, client, write } = await open(t)
    service.freeBytes.set(13, 0)
    await write(1_000)
    for (const id of [11, 12]) service.freeBytes.set(id, 0)
    await service.healed()
    await client.execute.remove('old')
    t.strictSame([await service.keys(13, /texts/), (await write(500)).codes], [[], ['SHARD_DISK_FULL']])
  },
)

t.test('two of five replicas leave one after the other', async (t) => {
  const { service, write } = await open(t, { ids: [11, 12, 13, 14, 15] })
  for (const id of [11, 14]) service.freeBytes.set(id, 0)
  t.strictSame((await write(3_000)).codes, ['ok'])
  t.strictSame(service.partition.isr, [12, 13, 15])
})

t.test('a low replica returns to an ISR that is below its minimum, so reads continue', async (t) => {
  const { service, client, write } = await open(t)
  service.freeBytes.set(13, 0)
  await write(1_000)
  await service.stop(12)
  t.equal(await client.read.text('old'), 'text')
  t.equal(await codeOf(client.execute.add('k')), 'SHARD_DISK_FULL')
})

t.test('a low leader that cannot reach the controller refuses to put, and keeps serving reads', async (t) => {
  const { service, client } = await open(t, { server: { ...defaultLag, sessionTimeoutMs: 9_000 } })
  service.freeBytes.set(11, 0)
  await sleep(300)
  await service.controller.close()
  await client.execute.peek('k')
  t.equal(await codeOf(client.execute.add('k')), 'SHARD_DISK_FULL')
  t.equal(await client.read.text('old'), 'text')
})

t.test('a snapshot does not enter the reserve', async (t) => {
  const { service, client } = await open(t, { server: { maxLagMs: 1_000, limits: { recentBytes: 0 } } })
  await client.execute.add('k')
  await client.execute.add('k')
  service.freeBytes.set(14, 260 * 1_048_576)
  await service.start(14)
  await service.move([11, 12, 14])
  await sleep(5_000)
  t.strictSame(await service.keys(14, /^\d/), [])
  t.ok(service.warnings.some(({ message }) => /a snapshot must leave/.test(message)))
  service.freeBytes.clear()
  await until(() => service.partition.replicas.join() === '11,12,14', { timeoutMs: 60_000 })
  await sleep(500)
  t.strictSame(await service.keys(13), ['format', 'mark', 'tables'])
})

t.test('a full disk takes a command that makes the rows smaller in total, and no other', async (t) => {
  const purge = shardCommand({ counts, texts }, { note: z.string() }, (tx, { note }, { key }) => {
    tx.texts.delete(key)
    tx.counts.set('purged', (tx.counts.get('purged') ?? 0) + 1)
    if (note !== '') tx.texts.set('note', note)
  })
  const definition = defineShards({ name: 'marks', shards: 1, commands: { ...commands, purge }, queries })
  const service = await Service.of(t, definition, { server: defaultLag })
  const client = service.typed(definition)
  await client.execute.put('old', { text: 'x'.repeat(100) })
  for (const id of [11, 12, 13]) service.freeBytes.set(id, 1_000)
  await until(async () => (await codeOf(client.execute.add('k'))) === 'SHARD_DISK_FULL')
  t.equal(await codeOf(client.execute.purge('old', { note: 'x'.repeat(100) })), 'SHARD_DISK_FULL')
  t.equal(await codeOf(client.execute.purge('old', { note: '' })), 'ok')
  t.strictSame([await client.read.text('old'), await client.read.count('purged')], [undefined, 1])
})

t.test('refused commands let the receipts that fill a disk expire, and their space returns', async (t) => {
  const large = shardCommand(
    { counts },
    {},
    (tx, _, { key }) => (tx.counts.set(key, 1), randomBytes(900_000)),
  )
  const definition = defineShards({ name: 'marks', shards: 1, commands: { ...commands, large }, queries })
  const service = await Service.of(t, definition, { ids: [11], server: defaultLag })
  const client = service.typed(definition)
  // The first compaction is that of the start.
  service.freeBytes.set(11, 300 * 1_048_576)
  await sleep(2_000)
  for (let count = 0; count < 25; count++) await client.execute.large('k')
  service.freeBytes.set(11, 0)
  await until(async () => (await codeOf(client.execute.add('k'))) === 'SHARD_DISK_FULL')
  await sleep(30_000)
  t.equal(await codeOf(client.execute.add('k')), 'SHARD_DISK_FULL')
  t.ok(service.usedBytes(11) > 20e6, 'a receipt stays until its deadline')
  await sleep(70_000)
  t.equal(await codeOf(client.execute.add('k')), 'SHARD_DISK_FULL')
  await t.resolves(until(() => service.usedBytes(11) < 2e6, { timeoutMs: 30_000 }))
})
