// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import t from 'tap'
import { shardOf } from '../../src/built-in/definition.ts'
import { defineShards, type TypedShardClient } from '../../src/index.ts'
import { codeOf, outcomesOf, shard } from '../support/cluster.ts'
import { commands, counters, queries, Service } from './service.ts'

const of = (shards: number, name = 'marks') => defineShards({ name, shards, commands, queries })
const keyIn = (number: number, shards: number) =>
  Array.from({ length: 100 }, (_, index) => `k${index}`).find((key) => shardOf(key, shards) === number)!
const exportOf = async (client: Pick<TypedShardClient, 'export'>, number: number) =>
  Buffer.concat(await Array.fromAsync(client.export(number)))

t.test('keys keep their shards, also after the topic has grown, and a scan finds each once', async (t) => {
  t.strictSame(
    ['', 'ann', 'é😀'].map((key) => shardOf(key, 100_000)),
    [0, 63_347, 18_086],
  )
  const service = await Service.of(t, of(3))
  const client = service.typed(of(3))
  const keys = Array.from({ length: 30 }, (_, index) => `k${index}`)
  await Promise.all(keys.map((key) => client.execute.add(key)))
  await service.grow(5)
  await Promise.all(keys.map((key) => client.execute.add(key)))
  const rows = await Promise.all([0, 1, 2].map((number) => client.read.all({ shard: number })))
  t.ok(rows.every((some, number) => some.every(([key]) => shardOf(key, 3) === number)))
  t.same(Object.fromEntries(rows.flat()), Object.fromEntries(keys.map((key) => [key, 2])))
})

t.test('a server refuses a client with another count or name', async (t) => {
  const service = await Service.of(t, of(3))
  await t.rejects(service.typed(of(2)).execute.add('k'), {
    code: 'SHARD_DEFINITION_MISMATCH',
    message: /marks with 2 shards.*marks with 3/,
  })
  await service.createTopic('other', [[11]])
  t.equal(await codeOf(service.typed(of(1, 'other')).read.count('k')), 'SHARD_DEFINITION_MISMATCH')
})

t.test('an edited count starts no shard on too few partitions', async (t) => {
  const service = await Service.of(t, of(2))
  await service.deploy(of(4))
  const client = service.typed(of(4))
  for (const call of [client.execute.add, client.read.count]) {
    await t.rejects(call(keyIn(1, 4)), {
      code: 'SHARD_DEFINITION_MISMATCH',
      message: /4 shards.*2 partitions/,
    })
    t.equal(await codeOf(call(keyIn(3, 4))), 'SHARD_NOT_FOUND')
  }
})

t.test('a server without data and with an edited count serves no shard that it has copied', async (t) => {
  const service = await Service.of(t, of(2))
  await service.typed(of(2)).execute.add(keyIn(0, 2))
  service.definition = of(4)
  await service.start(14)
  await service.move([11, 12, 14])
  await service.healed()
  await service.lead(14)
  await t.rejects(service.typed(of(4)).execute.add(keyIn(0, 4)), {
    code: 'SHARD_STORAGE_MISMATCH',
    message: /0 of 2.*has 4 shards/,
  })
})

t.test(
  'an import refuses another name, number, count or storage, and then takes the right export',
  async (t) => {
    const source = await Service.of(t, of(2))
    const before = source.typed(of(2))
    await Promise.all([0, 1].map((number) => before.execute.add(keyIn(number, 2), { by: 5 + number })))
    const single = await Service.of(t, counters, { ids: [11] })
    await single.typed(counters).execute.add('k')
    const otherCount = await exportOf(single.typed(counters), 0)
    await single.stop(11)
    single.definition = undefined
    await single.start(12)
    await single.createTopic('plain', [[12], [12]])
    const plain = single.connect({ servers: ['server-12:1'] })
    const foreign = { topicName: 'plain', partitionId: 0 }
    await plain.write(foreign, 'mark')
    await t.rejects(plain.import({ ...foreign, partitionId: 1 }, otherCount), {
      code: 'SHARD_REVISION_UNSUPPORTED',
    })

    const target = await Service.of(t, of(2))
    const after = target.typed(of(2))
    await t.rejects(after.import(0, await exportOf(before, 1)), {
      message: /shard 1 of 2 of marks, and this is shard 0/,
    })
    await t.rejects(after.import(0, otherCount), {
      code: 'SHARD_STORAGE_MISMATCH',
      message: /0 of 1.*0 of 2/,
    })
    await t.rejects(after.import(0, plain.export(foreign)), { code: 'SHARD_STORAGE_MISMATCH' })
    const other = await Service.of(t, of(2, 'other'), { ids: [11] })
    await other.createTopic('other', [[11], [11]])
    await t.rejects(other.typed(of(2, 'other')).import(0, before.export(0)), {
      code: 'SHARD_STORAGE_MISMATCH',
      message: /of marks.*of other/,
    })
    for (const number of [0, 1]) await after.import(number, before.export(number))
    await target.lead(12)
    t.strictSame(await Promise.all([0, 1].map((number) => after.execute.add(keyIn(number, 2)))), [6, 7])
  },
)

t.test('a server with a storage of its own gets no effects, and gives none', async (t) => {
  const service = await Service.of(t, counters, { assignments: [[11, 12]] })
  service.definition = undefined
  await service.start(14, 15)
  const client = service.typed(counters, { timeoutMs: 3_000 })
  await client.execute.add('k')
  await service.move([11, 12, 14])
  await service.createTopic('plain', [[14, 15, 13]])
  await service.client.write({ ...shard, topicName: 'plain' }, 'mark')
  await sleep(8_000)
  t.strictSame(await outcomesOf([client.execute.add('k')]), { ok: 1 })
  t.strictSame([service.partition.isr, service.stored(14)!.marks], [[11, 12], []])
  t.strictSame(await service.keys(13, /^\d|version/), [])
  t.match(
    service.warnings.find(({ code }) => code === 'SHARD_REVISION_UNSUPPORTED'),
    { message: /a definition/ },
  )
  t.ok(service.warnings.some(({ message }) => /from another storage/.test(message)))
})

t.test('a server refuses the directory of another storage', async (t) => {
  const service = await Service.of(t, counters, { ids: [11] })
  service.definition = undefined
  await service.start(12)
  await service.stop(12)
  service.definition = counters
  await t.rejects(service.launch(12), { code: 'SHARD_STORAGE_MISMATCH', message: /another storage/ })
})
