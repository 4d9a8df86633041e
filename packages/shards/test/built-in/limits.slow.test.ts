// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { defineShards, shardCommand, shardQuery, shardTable } from '../../src/index.ts'
import { Cluster, codeOf, shard } from '../support/cluster.ts'
import { Service } from './service.ts'

const rows = shardTable('rows', z.union([z.string(), z.array(z.unknown())]), { scope: 'prefix' })
const count = { count: z.int() }
const times = (length: number, item: unknown) => Array(length).fill(item)
let checks = 0
const item = z.object({ a: z.custom(() => ++checks < 0), b: z.int(), c: z.int() })
const definition = defineShards({
  name: 'marks',
  shards: 1,
  commands: {
    zeros: shardCommand({ rows }, count, (tx, input, { key }) => {
      tx.rows.set(`${key}/`, times(input.count, 0))
      return input.count
    }),
    returnZeros: shardCommand({}, count, (_, input) => times(input.count, 0)),
    text: shardCommand({ rows }, count, (tx, input, { key }) =>
      tx.rows.set(`${key}/`, 'x'.repeat(input.count)),
    ),
    repeat: shardCommand({ rows }, count, (tx, input, { key }) =>
      tx.rows.set(`${key}/`, times(input.count, 'x'.repeat(1e6))),
    ),
    any: shardCommand({}, { value: z.unknown() }, () => 'ok'),
    items: shardCommand({}, { items: z.array(item) }, () => 'ok'),
    words: shardCommand({}, { words: z.array(z.string().min(1)) }, () => 'ok'),
  },
  queries: {
    many: shardQuery({ rows }, count, (tx, input, { key }) =>
      times(input.count, 0).map(() => tx.rows.get(`${key}/`)),
    ),
    sum: shardQuery({ rows }, count, (tx, input, { key }) =>
      times(input.count, 0).reduce((sum) => sum + tx.rows.get(`${key}/`)!.length, 0),
    ),
    repeat: shardQuery({ rows }, count, (tx, input, { key }) => times(input.count, tx.rows.get(`${key}/`))),
  },
})
const { execute, read } = (await Service.of(t, definition)).typed(definition)

t.test('rows, results and replicated changes have no limit in elements', async (t) => {
  await execute.zeros('series', { count: 1_000_000 })
  t.strictSame(
    (await read.many('series', { count: 2 })).map((row) => row!.length),
    [1_000_000, 1_000_000],
  )
  t.equal((await execute.returnZeros('series', { count: 1_000_000 })).length, 1_000_000)
})

t.test(
  'an input has up to 100,000 elements of any kind, and the same data passes as bytes or in parts',
  async (t) => {
    const indexes = (length: number) => Array.from({ length }, (_, index) => index)
    const kinds = [
      (length: number) => times(length, {}),
      (length: number) => times(length, []),
      (length: number) => times(length, Buffer.of(1)),
      (length: number) => times(length, -0),
      (length: number) => new Set(indexes(length)),
      (length: number) => new Map(indexes(length).map((index) => [index, 0])),
      (length: number) => Object.fromEntries(indexes(length).map((index) => [index, 0])),
    ]
    const tooMany = { code: 'SHARD_INPUT_TOO_LARGE', message: /100001 elements.*as bytes, or split the call/ }
    // The field `value` is an element too.
    for (const make of kinds) {
      t.equal(await execute.any('k', { value: make(99_999) }), 'ok')
      await t.rejects(execute.any('k', { value: make(100_000) }), tooMany)
    }
    t.equal(await execute.any('k', { value: new Uint8Array(1_000_000) }), 'ok')
  },
)

t.test('a server with a storage of its own has that limit too', async (t) => {
  const { client } = await Cluster.open(t, { ids: [11] })
  t.equal(await codeOf(client.write(shard, times(100_001, 0) as never)), 'SHARD_INPUT_TOO_LARGE')
  t.equal(await codeOf(client.read(shard, times(100_001, 0) as never)), 'SHARD_INPUT_TOO_LARGE')
  t.equal(await codeOf(client.write(shard, times(100_000, 0) as never)), 'SHARD_INPUT_INVALID')
})

t.test(
  'an invalid input is checked up to its first item of a wrong type, and names ten issues',
  async (t) => {
    const invalid = { code: 'SHARD_INPUT_INVALID', message: /at items\[0\]\.a/ }
    await t.rejects(execute.items('k', { items: times(40_000, { a: 1 }) }), invalid)
    t.equal(checks, 1)
    const error = await execute.words('k', { words: times(1_000, '') }).catch((thrown) => thrown)
    t.equal(error.message.match(/at words/g).length, 10)
  },
)

t.test('the gets of a call end at 32 MiB, and the same rows pass in several calls', async (t) => {
  await execute.text('doc', { count: 1_000_000 })
  const exceeded = { code: 'SHARD_LIMIT_EXCEEDED', message: /rows that it gets.*several calls/ }
  await t.rejects(read.many('doc', { count: 100 }), exceeded)
  await t.rejects(read.sum('doc', { count: 34 }), exceeded)
  for (let call = 0; call < 2; call++) t.equal(await read.sum('doc', { count: 33 }), 33_000_000)
})

t.test('a result or a value that repeats one part is refused before it is built', async (t) => {
  t.equal((await read.repeat('doc', { count: 8 })).length, 8)
  // No buffer could hold them.
  await t.rejects(read.repeat('doc', { count: 50_000 }), {
    code: 'SHARD_LIMIT_EXCEEDED',
    message: /its result/,
  })
  await t.rejects(execute.repeat('doc', { count: 50_000 }), {
    code: 'SHARD_LIMIT_EXCEEDED',
    message: /its writes/,
  })
})
