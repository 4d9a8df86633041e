// Virtual time.
import { seededRandom } from '@quorate/base/testing'
import { refuse } from '@quorate/store'
import { textOfBytes } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { defineShards, shardCommand, shardQuery, shardTable } from '../../src/index.ts'
import { Service } from '../built-in/service.ts'

const accounts = shardTable('accounts', z.object({ cents: z.int() }))
const deposit = shardCommand({ accounts }, { cents: z.int() }, (tx, input, { key }) => {
  const cents = (tx.accounts.get(key)?.cents ?? 0) + input.cents
  if (cents < 0) return refuse('overdrawn', { cents })
  tx.accounts.set(key, { cents })
  return cents
})
const balance = shardQuery({ accounts }, {}, (tx, _, { key }) => tx.accounts.get(key)?.cents)
const bank = defineShards({ name: 'marks', shards: 4, commands: { deposit }, queries: { balance } })

t.test(
  "the guide's bank keeps the deposits of 1,000 keys in any script, across a restart and an election",
  async (t) => {
    const random = seededRandom(1)
    const keys = Array.from({ length: 1_000 }, (_, index) => textOfBytes(random, 25 + index))
    const service = await Service.of(t, bank)
    const client = service.typed(bank)
    const wrong = async (call: (key: string) => Promise<unknown>, cents: number) => {
      const results = await Promise.all(keys.map((key) => call(key)))
      return results.filter((result) => result !== cents).length
    }
    const pay = (key: string) => client.execute.deposit(key, { cents: 20 })
    t.equal(await wrong(pay, 20), 0)
    await service.deploy(bank)
    t.equal(await wrong(pay, 40), 0)
    await service.healed()
    await service.kill(service.partition.leader)
    t.equal(await wrong(pay, 60), 0)
    t.equal(await wrong(client.read.balance, 60), 0)
  },
)

t.test('a long key with a leading byte order mark has a row of its own', async (t) => {
  const client = (await Service.of(t, bank)).typed(bank)
  const key = 'k'.repeat(100)
  await client.execute.deposit(key, { cents: 20 })
  t.equal(await client.execute.deposit(`\uFEFF${key}`, { cents: 5 }), 5)
  t.equal(await client.read.balance(key), 20)
})
