// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { handle } from '@quorate/transport'
import t from 'tap'
import { z } from 'zod'
import { defineShards, shardCommand } from '../../src/index.ts'
import { executeApi } from '../../src/protocol/command-apis.ts'
import { msOf, shard } from '../support/cluster.ts'
import { commands, counters, queries, Service } from './service.ts'

t.test('an unknown option of any call is a TypeError, and nothing is sent', async (t) => {
  const service = await Service.of(t, counters, { ids: [11] })
  const [typed, plain] = [service.typed(counters), service.client]
  const calls = [
    (how: never) => typed.execute.add('k', {}, how),
    (how: never) => typed.attempt.add('k', {}, how),
    (how: never) => typed.read.count('k', {}, how),
    (how: never) => typed.export(0, how),
    (how: never) => typed.import(0, [], how),
    (how: never) => plain.write(shard, 'mark', how),
    (how: never) => plain.read(shard, null, how),
    (how: never) => plain.shardCount('marks', how),
  ]
  const { signal } = new AbortController()
  for (const call of calls) {
    await t.rejects(async () => call({ idempotencyKey: 'a', signal } as never), {
      name: 'TypeError',
      message: /idempotencyKey/,
    })
    await t.rejects(async () => call(signal as never), { name: 'TypeError', message: /\{ signal \}/ })
  }
  t.equal(await typed.execute.add('k', {}, { signal }), 1)
})

t.test(
  'a command by number fails at once at a leader of 0.13, and succeeds at the next leader',
  async (t) => {
    const service = await Service.of(t)
    service.handlerOf = (given) =>
      given.api === executeApi
        ? handle({ ...given.api, versions: given.api.versions.slice(0, 1) }, given.handler)
        : given
    await service.restart(11)
    await service.lead(11)
    const one = shardCommand({}, {}, () => 1)
    const definition = defineShards({ name: 'marks', shards: 1, commands: { ...commands, one }, queries })
    const client = service.typed(definition)
    t.equal(await client.execute.add('k'), 1)
    const refused = { code: 'SHARD_INPUT_INVALID', message: /earlier release.*upgrade the servers/ }
    t.ok((await msOf(() => t.rejects(client.execute.one({ shard: 0 }), refused))) < 100)
    service.handlerOf = (given) => given
    await service.deploy(definition, [12])
    await service.healed()
    await service.lead(12)
    await service.healed()
    t.equal(await client.execute.one({ shard: 0 }), 1)
  },
)

t.test('each failing command is logged with its stack, at most once a minute', async (t) => {
  const failing = shardCommand({}, { n: z.int() }, function lookUp() {
    throw new Error('mine')
  })
  const definition = defineShards({ name: 'marks', shards: 1, commands: { first: failing, second: failing } })
  const service = await Service.of(t, definition, { ids: [11] })
  const { execute } = service.typed(definition)
  for (const n of [1, 2])
    for (const call of [execute.first, execute.second]) await t.rejects(call('k', { n }))
  await sleep(60_000)
  await t.rejects(execute.first('k', { n: 3 }))
  const entry = (command: string, repeated: number) => ({
    command,
    repeated,
    err: { cause: { stack: /lookUp/ } },
  })
  t.match(
    service.warnings.filter(({ code }) => code === 'SHARD_COMMAND_FAILED'),
    [entry('first', 0), entry('second', 0), entry('first', 1)],
  )
})
