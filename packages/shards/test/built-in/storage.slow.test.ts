// Virtual time.
import { randomBytes } from 'node:crypto'
import { rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t from 'tap'
import { CheckedRows } from '../../src/built-in/checked-rows.ts'
import type { Database } from '../../src/built-in/database.ts'
import { defineShards, shardQuery } from '../../src/index.ts'
import { codeOf, outcomesOf } from '../support/cluster.ts'
import { damageFiles } from './damage.ts'
import { commands, counters, queries, Service, texts } from './service.ts'

t.test('no damaged file gives a wrong value', async (t) => {
  const { right = 0, SHARD_STORAGE_FAILED: refused, ...others } = await damageFiles(t.testdir(), 200, 1)
  t.strictSame([right + refused!, others], [200, {}])
})

t.test('writes never overlap, and none follows a failed one', async (t) => {
  const written: number[] = []
  const write: Database['write'] = async (lists) => {
    written.push(lists.length)
    await sleep(10)
    if (written.length === 2) throw new Error('ENOSPC')
  }
  const failures: unknown[] = []
  const rows = new CheckedRows({ write } as Database, (error) => failures.push(error))
  const calls = [0, 2, 4, 12, 30].map((ms) => sleep(ms).then(() => rows.write([['key', undefined]])))
  t.strictSame(await outcomesOf(calls), { ok: 1, SHARD_STORAGE_FAILED: 4 })
  t.strictSame([written, failures.length], [[1, 2], 1])
  t.throws(() => rows.get('key'), /ENOSPC/)
})

/** Changes one stored byte, as a disk does, below the checksums. */
async function rot(service: Service, id: number) {
  const [key] = await service.keys(id, /texts\/k$/)
  const database = service.databases.get(id)!
  const stored = Buffer.from(database.get(key!)!)
  stored[stored.length - 1]! ^= 1
  await database.write([[[key!, stored]]])
}

t.test('a leader that reads a damaged value stops, even if the query catches that', async (t) => {
  const careless = shardQuery({ texts }, {}, (tx) => tx.texts.range().catch(() => 'caught'))
  const definition = defineShards({ name: 'marks', shards: 1, commands, queries: { ...queries, careless } })
  const service = await Service.of(t, definition, { ids: [11, 12, 13, 14] })
  const client = service.typed(definition)
  await client.execute.put('k', { text: 'right' })
  await Promise.all([11, 12].map((id) => rot(service, id)))
  t.equal(await client.read.text('k'), 'right')
  t.same(await client.read.careless('k'), [['k', 'right']])
  t.match(await service.servers.get(11)!.service.broker.failed, {
    message: /fails its checksum; if the shards/,
  })
  await service.stop(11)
  rmSync(`${service.root}/11`, { recursive: true })
  await service.start(11)
  await until(() => service.partition.isr.includes(11))
  await service.lead(11)
  t.equal(await client.read.text('k'), 'right')
})

t.test('a damaged value is neither copied nor exported', async (t) => {
  for (const isExport of [false, true]) {
    const service = await Service.of(t, counters, { ids: [11], server: { limits: { recentBytes: 0 } } })
    const client = service.typed(counters, { timeoutMs: 3_000 })
    await client.execute.put('k', { text: 'right' })
    await client.execute.add('other')
    await rot(service, 11)
    await service.start(12)
    if (isExport) t.not(await codeOf(Array.fromAsync(client.export(0))), 'ok')
    else await service.move([11, 12])
    await service.servers.get(11)!.service.broker.failed
    t.strictSame(await service.keys(12, /texts/), [])
  }
})

t.test('an interrupted snapshot and a removed replica leave no rows after a restart', async (t) => {
  const service = await Service.of(t, counters, { ids: [11], server: { limits: { recentBytes: 0 } } })
  const client = service.typed(counters)
  for (let index = 0; index < 8; index++) await client.execute.put(`k${index}`, { text: 'x'.repeat(300_000) })
  let writes = 0
  service.onWrite = (id, when) =>
    id === 12 && when === 'before' && ++writes === 6 && Promise.reject(new Error('EIO'))
  await service.start(12)
  await service.move([11, 12])
  await service.servers.get(12)!.service.broker.failed
  t.ok((await service.keys(12, /texts/)).length > 0)
  await service.move([11])
  await service.restart(12)
  await sleep(500)
  t.strictSame(await service.keys(12), ['format', 'mark', 'tables'])
})

t.test('deletions on a low disk free its space', async (t) => {
  const service = await Service.of(t, counters, { ids: [11] })
  const client = service.typed(counters)
  const keys = Array.from({ length: 40 }, (_, index) => `k${index}`)
  for (const key of keys) await client.execute.put(key, { text: randomBytes(300_000).toString('base64') })
  t.ok(service.usedBytes(11) > 12e6)
  service.freeBytes.set(11, 0)
  for (const key of keys) await client.execute.remove(key)
  await t.resolves(until(() => service.usedBytes(11) < 2e6, { timeoutMs: 30_000 }))
})
