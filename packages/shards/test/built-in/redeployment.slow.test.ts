// Virtual time.
import { rmSync } from 'node:fs'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { defineShards, shardCommand, type ShardDefinition, shardQuery, shardTable } from '../../src/index.ts'
import { Service } from './service.ts'

/** Each call names its table. */
function definitionOf(schemas: Record<string, z.ZodType>, shards = 2) {
  const uses = Object.fromEntries(
    Object.entries(schemas).map(([name, schema]) => [name, shardTable(name, schema)]),
  )
  const table = { table: z.string() }
  const commands = {
    set: shardCommand(uses, { ...table, value: z.unknown() }, (tx, input, { key }) =>
      tx[input.table]!.set(key, input.value),
    ),
    rewrite: shardCommand(uses, table, async (tx, input) => {
      for (const [key, value] of await tx[input.table]!.range()) tx[input.table]!.set(key, value)
    }),
  }
  const get = shardQuery(uses, table, (tx, input, { key }) => tx[input.table]!.get(key))
  return defineShards({ name: 'marks', shards, commands, queries: { get } })
}

const keys = ['ann', 'bob', 'cat', 'dan', 'eve', '株式会社']

async function open(t: Test, schemas: Record<string, z.ZodType>, ids = [11]) {
  const service = await Service.of(t, definitionOf(schemas), { ids })
  const client = service.typed(definitionOf(schemas))
  const { execute, read } = client
  return {
    service,
    client,
    deploy: (next: Record<string, z.ZodType>) => service.deploy(definitionOf(next)),
    fill: (table: string, value: unknown) =>
      Promise.all(keys.map((key) => execute.set(key, { table, value }))),
    rewrite: (table: string) => Promise.all([0, 1].map((shard) => execute.rewrite({ shard }, { table }))),
    has: async (table: string, value: unknown) =>
      t.same(
        await Promise.all(keys.map((key) => read.get(key, { table }))),
        keys.map(() => value),
      ),
    /** The first server refuses it, and starts again as before. */
    refuses: async (next: ShardDefinition, message: RegExp) => {
      const { definition } = service
      await t.rejects(service.deploy(next, [11]), { code: 'SHARD_STORAGE_MISMATCH', message })
      service.definition = definition
      await service.start(11)
    },
  }
}

const bucket = (more: z.ZodRawShape = {}) => ({ buckets: z.object({ size: z.int(), ...more }) })
const isPublic = (value: boolean) => ({ isPublic: z.boolean().default(value) })
const changed = /the default of buckets.isPublic has changed from false to true.*get and set each row/

t.test('a changed default is refused until the rows that lack its field are rewritten', async (t) => {
  const { service, deploy, fill, rewrite, has, refuses } = await open(t, bucket(), [11, 12, 13])
  await fill('buckets', { size: 1 })
  await deploy(bucket(isPublic(false)))
  await refuses(definitionOf(bucket(isPublic(true))), changed)
  await service.healed()
  await rewrite('buckets')
  await deploy(bucket(isPublic(true)))
  await has('buckets', { size: 1, isPublic: false })
})

t.test('a default does not change in two steps after an import, also on a server with a copy', async (t) => {
  const source = await open(t, bucket())
  await source.fill('buckets', { size: 1 })
  await source.deploy(bucket(isPublic(false)))
  const backups = await Promise.all([0, 1].map((shard) => Array.fromAsync(source.client.export(shard))))
  const optional = bucket({ isPublic: z.boolean().optional() })
  const { service, client, deploy, has, refuses } = await open(t, optional, [11, 12, 13])
  for (const shard of [0, 1]) await client.import(shard, backups[shard]!)
  await refuses(definitionOf(bucket(isPublic(true))), changed)
  await service.stop(11)
  rmSync(`${service.root}/11`, { recursive: true })
  await service.start(11)
  await service.healed()
  await refuses(definitionOf(bucket(isPublic(true))), changed)
  await deploy(bucket(isPublic(false)))
  await has('buckets', { size: 1, isPublic: false })
})

t.test(
  'a default does not change through a rollback, in a union, or while its table is dropped',
  async (t) => {
    const { deploy, fill, has, refuses } = await open(t, bucket())
    await fill('buckets', { size: 1 })
    await deploy(bucket(isPublic(false)))
    await refuses(definitionOf({ buckets: z.union([z.null(), bucket(isPublic(true)).buckets]) }), changed)
    for (const between of [bucket({ isPublic: z.boolean().optional() }), {}]) {
      await deploy(between)
      await refuses(definitionOf(bucket(isPublic(true))), changed)
      await deploy(bucket(isPublic(false)))
      await has('buckets', { size: 1, isPublic: false })
    }
  },
)

t.test('a default changes at once if it fills no row, also beside one that does', async (t) => {
  const { deploy, fill, has } = await open(t, bucket(isPublic(false)))
  await fill('buckets', { size: 1 })
  const region = { region: z.string().default('eu') }
  await deploy(bucket({ ...isPublic(true), ...region }))
  await has('buckets', { size: 1, isPublic: false, region: 'eu' })
  await deploy({ buckets: z.union([z.null(), bucket({ ...isPublic(false), ...region }).buckets]) })
  await has('buckets', { size: 1, isPublic: false, region: 'eu' })
})

t.test('a renamed table is refused, and dropping and adding take two deployments', async (t) => {
  const { deploy, fill, has, refuses } = await open(t, { accounts: z.int(), other: z.int() })
  await fill('accounts', 20)
  const renamed = { account: z.int(), other: z.int() }
  await refuses(
    definitionOf(renamed),
    /lacks the table accounts, which has rows, and adds account.*two deployments/,
  )
  await has('accounts', 20)
  await deploy({ other: z.int() })
  await deploy(renamed)
  await deploy({ ...renamed, accounts: z.int() })
  await has('accounts', 20)
})

t.test(
  'a table without rows is renamed, and a deployment that has added a table is rolled back',
  async (t) => {
    const first = { accounts: z.int(), unused: z.int() }
    const { deploy, fill, has } = await open(t, first)
    await fill('accounts', 20)
    await deploy({ accounts: z.int(), notes: z.int() })
    await fill('notes', 1)
    await deploy(first)
    await has('accounts', 20)
  },
)

t.test('an edited count stops the first server, while the others serve all rows', async (t) => {
  const schemas = { accounts: z.int() }
  const { service, fill, has, refuses } = await open(t, schemas, [11, 12, 13])
  await fill('accounts', 20)
  await service.grow(4)
  for (const count of [4, 1]) {
    await refuses(
      definitionOf(schemas, count),
      /with 2 shards, but the definition has \d.*set shards to 2 again/,
    )
    await service.healed()
    await has('accounts', 20)
  }
})

t.test('a renamed definition is refused', async (t) => {
  const schemas = { accounts: z.int() }
  const { fill, has, refuses } = await open(t, schemas)
  await fill('accounts', 20)
  const { commands } = definitionOf(schemas)
  await refuses(defineShards({ name: 'mark', shards: 2, commands }), /set its name to marks again/)
  await has('accounts', 20)
})

t.test('rows get a new default after a deployment in which their field is optional', async (t) => {
  const { deploy, fill, has, refuses } = await open(t, bucket())
  await fill('buckets', { size: 1 })
  await deploy(bucket(isPublic(false)))
  await refuses(
    definitionOf(bucket(isPublic(true))),
    /To give them another, first declare the field optional/,
  )
  await deploy(bucket({ isPublic: z.boolean().optional() }))
  await fill('buckets', { size: 1, isPublic: true })
  await deploy(bucket(isPublic(true)))
  await has('buckets', { size: 1, isPublic: true })
})

t.test(
  'an import is refused under a changed default or a renamed table, until the definition fits',
  async (t) => {
    const source = await open(t, bucket())
    await source.fill('buckets', { size: 1 })
    await source.deploy(bucket(isPublic(false)))
    const backups = await Promise.all([0, 1].map((shard) => Array.fromAsync(source.client.export(shard))))
    const { client, deploy, rewrite, has } = await open(t, bucket(isPublic(true)), [11, 12, 13])
    const code = 'SHARD_STORAGE_MISMATCH'
    await t.rejects(client.import(0, backups[0]!), { code, message: changed })
    await deploy({ bucket: bucket().buckets })
    await t.rejects(client.import(0, backups[0]!), {
      code,
      message: /the export is.*lacks the table buckets/,
    })
    await deploy(bucket(isPublic(false)))
    for (const shard of [0, 1]) await client.import(shard, backups[shard]!)
    await rewrite('buckets')
    await deploy(bucket(isPublic(true)))
    await has('buckets', { size: 1, isPublic: false })
  },
)

t.test(
  'an empty server with a changed default takes no snapshot, and joins after its rollback',
  async (t) => {
    const { service, deploy, fill, has } = await open(t, bucket(), [11, 12, 13])
    for (const size of [0, 1]) await fill('buckets', { size })
    await deploy(bucket(isPublic(false)))
    await service.stop(11)
    rmSync(`${service.root}/11`, { recursive: true })
    service.definition = definitionOf(bucket(isPublic(true)))
    await service.start(11)
    await until(() => service.warnings.some(({ message }) => changed.test(message)), { timeoutMs: 30_000 })
    t.notOk(service.partitions.some(({ isr }) => isr.includes(11)))
    await service.deploy(definitionOf(bucket(isPublic(false))), [11])
    await service.healed()
    await service.lead(11)
    await has('buckets', { size: 1, isPublic: false })
  },
)

t.test('an empty server with a renamed table does not replay a young shard either', async (t) => {
  const { service, fill, has } = await open(t, { accounts: z.int() }, [11, 12, 13])
  await fill('accounts', 20)
  await service.stop(13)
  rmSync(`${service.root}/13`, { recursive: true })
  service.definition = definitionOf({ account: z.int() })
  await service.start(13)
  await until(() => service.warnings.some(({ message }) => /lacks the table accounts/.test(message)), {
    timeoutMs: 30_000,
  })
  t.notOk(service.partitions.some(({ isr }) => isr.includes(13)))
  await service.deploy(definitionOf({ accounts: z.int() }), [13])
  await service.healed()
  await service.lead(13)
  await has('accounts', 20)
})

t.test('a server that has missed the deletion of its topic starts on an empty path', async (t) => {
  const schemas = { accounts: z.int() }
  const { service, fill } = await open(t, schemas)
  await fill('accounts', 20)
  await service.stop(11)
  await service.controller.execute.deleteTopics({ topics: [{ topicId: service.partition.topicId }] })
  service.definition = definitionOf(schemas, 1)
  await t.rejects(service.launch(11), /empty this server's path/)
  rmSync(`${service.root}/11`, { recursive: true })
  await service.start(11)
  await service.createTopic('marks', [[11]])
  await t.resolves(
    service.typed(definitionOf(schemas, 1)).execute.set('ann', { table: 'accounts', value: 1 }),
  )
})
