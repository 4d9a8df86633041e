// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { Refusal, refuse } from '@quorate/store'
import t from 'tap'
import { z } from 'zod'
import {
  connectDefinition,
  defineShards,
  serveDefinition,
  shardCommand,
  ShardError,
  shardQuery,
  shardTable,
  type ShardTableWriter,
} from '../../src/index.ts'
import { codeOf, msOf, outcomesOf, shard } from '../support/cluster.ts'
import { commands, counters, counts, queries, Service, texts } from './service.ts'

const times = <Result>(count: number, call: (index: number) => Result) =>
  Array.from({ length: count }, (_, index) => call(index))
const block = (ms: number) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)

let script: (
  tx: { counts: ShardTableWriter<z.ZodInt>; texts: ShardTableWriter<z.ZodString> },
  n: number,
) => unknown
const input = { n: z.int().default(0) }
const scripted = defineShards({
  name: 'marks',
  shards: 1,
  commands: { ...commands, run: shardCommand({ counts, texts }, input, (tx, { n }) => script(tx, n)) },
  queries: { ...queries, run: shardQuery({ counts, texts }, input, (tx, { n }) => script(tx as never, n)) },
})
const service = await Service.of(t, scripted)
const client = service.typed(scripted)
const run = (next: typeof script) => ((script = next), client.execute.run('k'))

t.test('concurrent commands see each other, and share groups', async (t) => {
  const sums = await Promise.all(times(300, () => client.execute.add('sum')))
  t.strictSame(
    sums.toSorted((a, b) => a - b),
    times(300, (index) => index + 1),
  )
  t.ok(service.metrics.get('shard_groups')! < 30)
  t.equal(await client.read.count('sum'), 300)
})

t.test('execute throws a refusal, and attempt returns it', async (t) => {
  await t.rejects(client.execute.add('none', { by: -2 }), { name: 'Refusal', code: 'negative' })
  const result = await client.attempt.add('none', { by: -2 })
  t.strictSame(result instanceof Refusal && [result.code, result.details.sum], ['negative', -2])
})

t.test('a command that fails in any way writes nothing, and the others of its group succeed', async (t) => {
  const failures: [string, typeof script][] = [
    ['no', () => refuse('no')],
    ['SHARD_COMMAND_FAILED', () => Promise.reject(new Error('mine'))],
    [
      'SHARD_COMMAND_FAILED',
      () => Promise.reject(new ShardError('SHARD_OUTCOME_UNKNOWN', 'of another call')),
    ],
    ['SHARD_COMMAND_FAILED', () => void refuse('forgotten')],
    ['SHARD_COMMAND_FAILED', (tx) => tx.counts.range({ limit: 1 }).then(() => void refuse('forgotten'))],
    ['late', (tx) => tx.counts.range({ limit: 1 }).then(() => refuse('late'))],
    ['SHARD_COMMAND_FAILED', () => Promise.reject(Object.create(null))],
    ['SHARD_COMMAND_FAILED', () => new URL('a:b')],
    ['SHARD_COMMAND_FAILED', () => sleep(1_500)],
    ['SHARD_COMMAND_FAILED', (tx) => tx.counts.get(1 as never)],
    ['SHARD_COMMAND_FAILED', (tx) => tx.counts.get('\uD800')],
    ['SHARD_COMMAND_FAILED', (tx) => tx.counts.range({ start: 'a' } as never)],
    ['SHARD_VALUE_INVALID', (tx) => tx.counts.set('a', 1.5)],
    ['SHARD_LIMIT_EXCEEDED', (tx) => tx.counts.get('ü'.repeat(513))],
    ['SHARD_LIMIT_EXCEEDED', (tx) => tx.texts.set('a', 'x'.repeat(1_048_576))],
    ['SHARD_LIMIT_EXCEEDED', () => 'x'.repeat(1_048_576)],
  ]
  script = (tx, n) => (tx.counts.set('failed', 1), failures[n]![1](tx, n))
  const [codes, others] = await Promise.all([
    Promise.all(failures.map((_, n) => codeOf(client.execute.run('k', { n })))),
    outcomesOf(failures.map(() => client.execute.add('beside'))),
  ])
  t.strictSame(
    codes,
    failures.map(([code]) => code),
  )
  t.strictSame([others, await client.read.count('failed')], [{ ok: failures.length }, 0])
  t.equal(service.metrics.get('shard_command_errors'), failures.length - 2)
  t.match(
    service.warnings.find(({ code }) => code === 'SHARD_COMMAND_FAILED'),
    { err: { cause: { message: 'mine' } } },
  )
})

t.test('a query cannot write', async (t) => {
  script = ({ counts: table }) => table.set('late', 1)
  await t.rejects(client.read.run('k'), /a query cannot write/)
})

t.test('a command that does not await its ranges fails, and its callbacks never continue', async (t) => {
  let continued = 0
  const floating: typeof script = ({ counts: table }) => {
    table.set('floating', 1)
    void [1, -1].map(async (limit) => {
      await table.range({ limit }).finally(() => (continued += 1))
      table.set('floating', 2)
    })
  }
  await t.rejects(run(floating), { code: 'SHARD_COMMAND_FAILED', message: /without awaiting a range/ })
  await t.rejects(
    run((tx) => (floating(tx, 0), JSON.parse('mine'))),
    /mine/,
  )
  await sleep(100)
  t.strictSame([await client.read.count('floating'), continued], [0, 0])
})

t.test('a write after its command has returned is reported, and ends no process', async (t) => {
  const errors = service.metrics.get('shard_command_errors')!
  await sleep(60_000)
  await run(
    ({ counts: table }) =>
      void ['late'].map(async (key) => {
        await sleep(1)
        table.set(key, (table.get(key) ?? 0) + 1)
      }),
  )
  await sleep(100)
  t.strictSame(
    [await client.read.count('late'), service.metrics.get('shard_command_errors')],
    [0, errors + 1],
  )
  t.match(service.warnings.at(-1)!.message, /run uses tx after it has returned/)
})

t.test('a callback that outlives the error of its command writes nothing, and ends no process', async (t) => {
  const errors = service.metrics.get('shard_command_errors')!
  let callback: Promise<void> | undefined
  const throwing: typeof script = ({ counts: table }) => {
    callback = sleep(1).then(() => table.set('stray', (table.get('stray') ?? 0) + 1))
    throw new Error('mine')
  }
  await Promise.all([t.rejects(run(throwing), /mine/), sleep(100)])
  await t.resolves(callback!)
  t.strictSame(
    [await client.read.count('stray'), service.metrics.get('shard_command_errors')],
    [0, errors + 1],
  )
})

t.test('an invalid write after its command has returned ends no process', async (t) => {
  let callback: Promise<void> | undefined
  const returning: typeof script = ({ counts: table }) => {
    callback = sleep(1).then(() => table.set('stray', 'no number' as never))
  }
  await Promise.all([run(returning), sleep(100)])
  await t.resolves(callback!)
  t.match(service.warnings.at(-1)!.message, /run uses tx after it has returned/)
})

t.test('a command that has timed out is stopped by its tx', async (t) => {
  let rounds = 0
  const endless: typeof script = async (tx) => {
    for (; ; await sleep(300)) tx.counts.set('endless', ++rounds)
  }
  await t.rejects(run(endless), /within 1000 ms/)
  await sleep(3_000)
  t.strictSame([rounds, await client.read.count('endless')], [5, 0])
})

t.test('the time of its ranges does not count toward the limit of a call', async (t) => {
  service.onRead = () => sleep(700)
  t.teardown(() => void (service.onRead = undefined))
  const reads = (pauseMs: number) =>
    run(async ({ counts: table }) => {
      for (let count = 0; count < 3; count++, await sleep(pauseMs)) await table.range({ limit: 1 })
      return 'done'
    })
  t.equal(await reads(300), 'done')
  await t.rejects(reads(400), /within 1000 ms/)
})

t.test('an endless loop of ranges ends at their limit', async (t) => {
  script = async (tx) => {
    for (;;) await tx.counts.range({ gt: '~' })
  }
  await t.rejects(client.read.run('k'), { code: 'SHARD_LIMIT_EXCEEDED' })
})

t.test('large commands that overflow their group take effect once', async (t) => {
  script = (tx, n) => {
    tx.texts.set(`large-${n}`, 'x'.repeat(n === 0 ? 1_040_000 : 200_000))
    tx.counts.set('large', (tx.counts.get('large') ?? 0) + 1)
  }
  t.strictSame(await outcomesOf(times(30, (n) => client.execute.run('k', { n: 29 - n }))), { ok: 30 })
  t.equal(await client.read.count('large'), 30)
})

t.test('a range beyond its limit in bytes fails, and its pages succeed', async (t) => {
  script = async (tx) => (await tx.texts.range()).length
  await t.rejects(client.read.run('k'), { code: 'SHARD_LIMIT_EXCEEDED', message: /in pages/ })
  script = async (tx) => (await tx.texts.range({ gt: 'large-0', limit: 10 })).length
  t.equal(await client.read.run('k'), 10)
  script = () => 'x'.repeat(9_000_000)
  await t.rejects(client.read.run('k'), { code: 'SHARD_LIMIT_EXCEEDED' })
})

t.test('slow commands do not delay the first responses, or stop the heartbeats', async (t) => {
  script = (tx, n) => (block(10), tx.counts.set('slow', n))
  const calls = times(500, (n) => client.execute.run('k', { n }))
  t.ok((await msOf(() => calls[1]!)) < 500)
  t.strictSame(await outcomesOf(calls), { ok: 500 })
  t.equal(service.partition.leaderEpoch, 0)
})

t.test('invalid inputs and keys are refused', async (t) => {
  const newer = defineShards({ name: 'marks', shards: 1, commands: { extra: commands.add } })
  const calls = [
    client.execute.add('k', { by: 'one' } as never),
    client.execute.add('k', { bye: 1 } as never),
    client.execute.add('k', { by: Symbol() } as never),
    service.typed(newer).execute.extra('k'),
    service.client.write(shard, 'plain'),
    service.client.read(shard, null),
  ]
  t.strictSame(await outcomesOf(calls), { SHARD_INPUT_INVALID: 6 })
  t.equal(await codeOf(client.execute.put('k', { text: 'x'.repeat(2e6) })), 'SHARD_INPUT_TOO_LARGE')
  t.equal(await codeOf(client.execute.add('x'.repeat(1_025))), 'SHARD_LIMIT_EXCEEDED')
  const mistakes = [
    client.execute.add({ by: 1 } as never),
    client.execute.add({ shard: 1 }),
    client.read.count(0 as never),
    client.read.count({ shard: 1 }),
    client.import(-1, []),
  ]
  t.strictSame(await outcomesOf(mistakes), { TypeError: 5 })
  await t.rejects(client.read.count({ shard: 0 }), /has named a shard's number/)
})

t.test('an input is transformed once', async (t) => {
  const cents = z.number().transform((dollars) => dollars * 100)
  const pay = shardCommand({}, z.object({ cents }), (_, given) => given.cents)
  const definition = defineShards({ name: 'marks', shards: 1, commands: { pay } })
  const other = await Service.of(t, definition, { ids: [11] })
  t.equal(await other.typed(definition).execute.pay('k', { cents: 2 }), 200)
})

t.test('a mistake in a definition or in the options is a TypeError', async (t) => {
  const base = { name: 'marks', shards: 1 }
  const twin = shardCommand({ other: shardTable('counts', z.string()) }, {}, () => 1)
  const narrow = shardCommand({ other: shardTable('counts', counts.value) }, {}, () => 1)
  const mistakes: [() => unknown, RegExp][] = [
    [() => shardTable('a/b', z.int()), /letters/],
    [() => shardTable('a', { n: z.int() } as never), /z\.object/],
    [
      () => shardTable('a', z.int(), { scope: 'bucket' } as never),
      /scope must be 'key', 'prefix' or 'shard'/,
    ],
    [() => shardTable('a', z.int(), { scopes: 'key' } as never), /scopes/],
    [() => shardCommand(counts as never, {}, () => 1), /first argument/],
    [() => shardQuery({}, { n: 1 } as never, () => 1), /second argument/],
    [() => shardQuery({}, {}, undefined as never), /third argument/],
    [() => defineShards({ ...base, shards: 0 }), /shards/],
    [() => defineShards({ ...base, name: 'a b' }), /topic name/],
    [() => defineShards({ ...base, tables: {} } as never), /tables/],
    [() => defineShards({ ...base, queries: commands as never }), /shardQuery/],
    [() => defineShards({ ...base, commands: { ...commands, twin } }), /two tables/],
    [() => defineShards({ ...base, commands: { ...commands, narrow } }), /two tables/],
    [() => connectDefinition(counters, undefined as never), /connectDefinition/],
    [() => connectDefinition(base as never, { servers: ['unused:1'] }), /defineShards/],
    [() => serveDefinition(base as never, {} as never), /defineShards/],
    [() => serveDefinition(counters, { storage: {} } as never), /storage must be absent/],
    [() => serveDefinition(counters, { minFreeBytes: '1 GB' } as never), /minFreeBytes/],
  ]
  for (const [make, message] of mistakes) await t.rejects(async () => make(), { name: 'TypeError', message })
})
