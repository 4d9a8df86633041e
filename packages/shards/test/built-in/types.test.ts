import { type Refusal, refuse } from '@quorate/store'
import t from 'tap'
import { z } from 'zod'
import {
  connectDefinition,
  connectShards,
  defineShards,
  type ShardClient,
  shardCommand,
  shardQuery,
  shardTable,
  type ShardTable,
} from '../../src/index.ts'

type Same<A, B> = 0 extends 1 & A ? false : [A, B] extends [B, A] ? true : false
const users = shardTable('users', z.object({ name: z.string(), age: z.int().default(0) }))
const rename = shardCommand({ users }, { name: z.string() }, async (tx, { name }, { key }) => {
  if (tx.users.get(key)?.name === name) return refuse('same', { name })
  tx.users.set(key, { name })
  // @ts-expect-error a value lacks a field
  tx.users.set(key, {})
  return name.length
})
const age = shardQuery({ users }, {}, (tx, _, { key }) => {
  // @ts-expect-error a query cannot write
  tx.users.delete(key)
  return tx.users.get(key)?.age
})

const getterOf = <Table extends ShardTable>(table: Table) =>
  shardCommand({ table }, {}, (tx, _, { key }) => tx.table.get(key))

t.test('a client has the types of its definition', async (t) => {
  const options = { servers: ['unused:1'] }
  const definition = defineShards({
    name: 'users',
    shards: 2,
    commands: { rename, get: getterOf(users) },
    queries: { age },
  })
  await using client = connectDefinition(definition, options)
  type Result<Call extends (...all: never[]) => unknown> = Awaited<ReturnType<Call>>
  true satisfies Same<Result<typeof client.execute.rename>, number>
  true satisfies Same<Result<typeof client.attempt.rename>, number | Refusal<'same', { name: string }>>
  true satisfies Same<Result<typeof client.read.age>, number | undefined>
  true satisfies Same<Result<typeof client.execute.get>, { name: string; age: number } | undefined>
  await client.close()
  // @ts-expect-error the input is required
  await t.rejects(client.execute.rename('ann'), { code: 'SHARD_CLOSED' })
  await t.rejects(client.execute.rename({ shard: 0 }, { name: 'Ann' }), { code: 'SHARD_CLOSED' })
  // @ts-expect-error a shard's number needs braces
  await t.rejects(client.execute.rename(0, { name: 'Ann' }), TypeError)
})

t.test('connectShards has one signature, so a wrapper of 0.12 compiles', async (t) => {
  const wrapper: typeof connectShards = (options) => connectShards({ ...options, timeoutMs: 5 })
  await using plain = wrapper<string>({ servers: ['unused:1'] })
  true satisfies Same<typeof plain, ShardClient<string>>
  t.ok('write' in plain)
})
