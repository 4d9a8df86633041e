// Virtual time.
// Own process: it collects garbage.
import { AsyncResource } from 'node:async_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { command, openStore, Refusal, refuse } from '@quorate/store'
import t from 'tap'
import type { z } from 'zod'
import { defineShards, shardCommand, type ShardTableWriter } from '../../src/index.ts'
import { commands, counts, queries, Service } from './service.ts'

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as () => void

let script: (table: ShardTableWriter<z.ZodInt>) => unknown
const definition = defineShards({
  name: 'marks',
  shards: 1,
  commands: {
    ...commands,
    run: shardCommand({ counts }, {}, async (tx, _, { key }) => {
      await tx.counts.range({ limit: 1 })
      tx.counts.set(key, 1)
      return script(tx.counts)
    }),
  },
  queries,
})
const client = (await Service.of(t, definition, { ids: [11] })).typed(definition)

/** Runs `next` after an `await` and a write. @returns the result or the code, and whether the write was stored */
async function run(key: string, next: typeof script): Promise<[unknown, boolean]> {
  script = next
  const result = await client.execute.run(key).catch(({ code }: Refusal) => code)
  return [result, (await client.read.count(key)) === 1]
}

t.test('a refusal that is forgotten after an await fails the command, until it is returned', async (t) => {
  script = () => void refuse('no')
  await t.rejects(client.execute.run('forgotten'), {
    code: 'SHARD_COMMAND_FAILED',
    message: /refuse\('no'\) was called, and its refusal not returned/,
  })
  t.strictSame(await run('forgotten', () => refuse('no')), ['no', false])
  const afterTimer = () => sleep(10).then(() => void refuse('no'))
  t.strictSame(await run('forgotten', afterTimer), ['SHARD_COMMAND_FAILED', false])
})

t.test('a refusal that was made earlier can be returned, or not', async (t) => {
  let cached: Refusal | undefined
  for (const _ of [1, 2]) t.strictSame(await run('cached', () => (cached ??= refuse('no'))), ['no', false])
  t.strictSame(await run('cached', () => cached!.code.length), [2, true])
})

t.test('the refusals of a module count for the command that loads it, and for no later one', async (t) => {
  const store = JSON.stringify(import.meta.resolve('@quorate/store'))
  const directory = t.testdir({
    'lazy.mjs': `import { refuse } from ${store}; export const no = refuse('no')`,
  })
  script = () => import(`${directory}/lazy.mjs`).then(() => 'ok')
  await t.rejects(client.execute.run('lazy'), /refuse\('no'\) was called/)
  t.strictSame(await run('lazy', script), ['ok', true])
})

t.test("the refusal of a store that a command calls is the store's", async (t) => {
  const never = command({}, {}, () => refuse('no'))
  await using store = await openStore({ never }, { path: t.testdir() })
  const attempt = async () => (await store.attempt.never()) instanceof Refusal
  t.strictSame(await run('store', attempt), [true, true])
})

t.test("an earlier command's timer and other code fail no running command", async (t) => {
  let timer: NodeJS.Timeout | undefined
  await run('starter', () => void (timer = setInterval(() => refuse('of the timer'), 5)))
  const other = setInterval(() => refuse('of other code'), 5)
  t.strictSame(await run('beside', () => sleep(50, 'ok')), ['ok', true])
  for (const each of [timer, other]) clearInterval(each)
})

for (const ending of ['returned', 'thrown'])
  t.test(`a command that has ${ending} keeps no later refusal of its callbacks`, async (t) => {
    let callback!: () => WeakRef<Refusal>
    await run(ending, () => {
      callback = AsyncResource.bind(() => new WeakRef(refuse('late')))
      if (ending === 'thrown') throw new Error('mine')
    })
    const refusal = callback()
    await sleep(10)
    collect()
    t.equal(refusal.deref(), undefined)
    t.ok(callback())
  })
