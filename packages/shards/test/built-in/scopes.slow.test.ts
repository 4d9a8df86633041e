// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { shardOf } from '../../src/built-in/definition.ts'
import { defineShards, shardCommand, type ShardRange, type ShardTable, shardTable } from '../../src/index.ts'
import { Service } from './service.ts'

function objectStore(scope?: ShardTable['scope']) {
  const objects = shardTable('objects', z.int(), scope && { scope })
  const row = { row: z.string() }
  const commands = {
    put: shardCommand({ objects }, row, (tx, input, at) => (tx.objects.set(input.row, 1), at.shard)),
    get: shardCommand({ objects }, row, (tx, input) => tx.objects.get(input.row)),
    remove: shardCommand({ objects }, row, (tx, input) => tx.objects.delete(input.row)),
    list: shardCommand({ objects }, { range: z.custom<ShardRange>().default({}) }, async (tx, { range }) =>
      (await tx.objects.range(range)).map(([key]) => key),
    ),
  }
  return defineShards({ name: 'marks', shards: 2, commands })
}

const service = await Service.of(t, objectStore(), { ids: [11] })
const { execute } = service.typed(objectStore())
const outside = (advice: RegExp) => ({
  code: 'SHARD_COMMAND_FAILED',
  message: new RegExp(`outside the scope.*${advice.source}`),
})
const shard = shardOf('photos', 2)
const names = Array.from({ length: 20 }, (_, index) => `key${index}`)
const [neighbour, stranger] = [shard, 1 - shard].map((one) =>
  names.find((name) => shardOf(name, 2) === one)!,
) as [string, string]

t.test('by default, a call reaches the row of its key, whatever its text, and no other', async (t) => {
  for (const key of ['', 'a/b', '写真😀'.repeat(100)]) {
    await execute.put(key, { row: key })
    t.equal(await execute.get(key, { row: key }), 1)
    for (const name of ['put', 'get', 'remove'] as const)
      await t.rejects(
        execute[name](key, { row: `${key}/1` }).then(String),
        outside(/scope: 'prefix'.*scope: 'shard'/),
      )
    await t.rejects(execute.list(key), outside(/scope: 'prefix'/))
    await execute.remove(key, { row: key })
  }
})

t.test("with 'shard', the keys of a shard share its rows", async (t) => {
  await service.deploy(objectStore('shard'))
  for (const row of ['counter', `${stranger}/misplaced`, 'photos/1']) await execute.put('photos', { row })
  t.strictSame(await execute.list(neighbour), ['counter', `${stranger}/misplaced`, 'photos/1'])
  t.strictSame(await execute.list(stranger), [])
})

t.test("with 'prefix', a call reaches the rows that begin with its key and a slash", async (t) => {
  await service.deploy(objectStore('prefix'))
  const own = ['photos/', 'photos/1', 'photos/a/b', 'photos/a😀', 'photos/\u{10FFFF}']
  for (const row of own) await execute.put('photos', { row })
  await execute.put(neighbour, { row: `${neighbour}/1` })
  const list = (range: ShardRange) => execute.list('photos', { range })
  for (const range of [{}, { gte: 'photos/' }, { gte: 'photos/', lt: 'photos0' }, { prefix: 'photos/' }])
    t.strictSame(await list(range), own)
  t.strictSame(await list({ prefix: 'photos/a' }), ['photos/a/b', 'photos/a😀'])
  t.strictSame(await list({ lt: 'photos/a', reverse: true, limit: 1 }), ['photos/1'])
  const refused = outside(/scope: 'shard'/)
  for (const range of [
    { gt: 'photos' },
    { gte: '' },
    { lt: 'z' },
    { lte: 'photos0' },
    { prefix: 'photos' },
    { prefix: '' },
  ])
    await t.rejects(list(range), refused)
  for (const row of ['photos', 'photos1/a', `${neighbour}/1`])
    await t.rejects(execute.get('photos', { row }), refused)
  for (const row of ['photos/a', 'photos/a/b']) await t.rejects(execute.put('photos/a', { row }), refused)
  await t.rejects(execute.list('photos/a'), refused)
})

t.test('a call by number reads and deletes any row, and sets only those of its shard', async (t) => {
  const row = `${stranger}/misplaced`
  t.strictSame(await execute.list({ shard }, { range: { prefix: stranger + '/' } }), [row])
  t.equal(await execute.get({ shard }, { row }), 1)
  await t.rejects(execute.put({ shard }, { row }), outside(/keys of shard.*with its own key/))
  await t.rejects(execute.put({ shard }, { row: 'counter' }), outside(/every key/))
  await execute.put(stranger, { row })
  await execute.remove({ shard }, { row })
  t.strictSame([await execute.get({ shard }, { row }), await execute.list(stranger)], [undefined, [row]])
  await execute.put({ shard }, { row: 'photos/2' })
  t.equal(await execute.get('photos', { row: 'photos/2' }), 1)
  await service.deploy(objectStore())
  await execute.put({ shard }, { row: neighbour })
  await t.rejects(execute.put({ shard }, { row: stranger }), outside(/keys of shard/))
})

t.test("the guide's steps move the rows that another key has written", async (t) => {
  await service.deploy(objectStore('shard'))
  const rows = names.map((name) => `${name}/moved`)
  for (const row of rows) await execute.put('admin', { row })
  for (const number of [0, 1])
    for (const row of await execute.list({ shard: number })) {
      const home = await execute.put(row.split('/')[0]!, { row })
      if (home !== number) await execute.remove({ shard: number }, { row })
    }
  await service.deploy(objectStore('prefix'))
  const listed = await Promise.all(
    names.map((name) => execute.list(name, { range: { prefix: `${name}/mo` } })),
  )
  t.strictSame(listed.flat(), rows)
})
