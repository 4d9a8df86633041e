// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t from 'tap'
import { unpackResult } from '../src/client/connect-shards.ts'
import { z } from 'zod'
import { Cluster, codeOf, shard, timeoutOf } from './support/cluster.ts'

t.test('concurrent writes share groups, and each gets its own result on equal replicas', async (t) => {
  const cluster = await Cluster.open(t)
  const marks = Array.from({ length: 200 }, (_, index) => `m${index}`)
  const results = await Promise.all(marks.map((mark) => cluster.client.write(shard, mark)))
  const read = await cluster.client.read(shard, null)
  t.strictSame(
    results.map((length) => read[length - 1]),
    marks,
  )
  t.strictSame(cluster.contents(), Array(3).fill(read.join(' ')))
  t.ok(cluster.metrics.get('shard_groups')! <= 9)
  t.strictSame([cluster.metrics.get('shard_writes'), cluster.metrics.get('shard_reads')], [200, 1])
  t.equal(await cluster.client.shardCount('marks'), 1)
  t.strictSame(cluster.warnings, [])
})

t.test('only the leader runs the schema, so a random default is the same on all replicas', async (t) => {
  let calls = 0
  const change = z.string().transform((mark) => `${mark}${++calls}`)
  const cluster = await Cluster.open(t, { server: { change } })
  await cluster.client.write(shard, 'a')
  t.strictSame(cluster.contents(), ['a1', 'a1', 'a1'])
})

t.test('bad input gets its own error, and the writes beside it succeed', async (t) => {
  const { client } = await Cluster.open(t, { network: { maxFrameBytes: 262_144 } })
  const calls = [
    client.write(shard, 'a'),
    client.write(shard, ''),
    client.write(shard, (() => 1) as never),
    client.write(shard, 'x'.repeat(250_000)),
    client.write(shard, 'x'.repeat(240_000)),
    client.read(shard, 1 as never),
    client.write({ ...shard, partitionId: 1 }, 'a'),
    client.shardCount('other'),
  ]
  t.strictSame(await Promise.all(calls.map(codeOf)), [
    'ok',
    'SHARD_INPUT_INVALID',
    'SHARD_INPUT_INVALID',
    'SHARD_INPUT_TOO_LARGE',
    'ok',
    'SHARD_INPUT_INVALID',
    'SHARD_NOT_FOUND',
    'SHARD_NOT_FOUND',
  ])
  await client.write(shard, 'y'.repeat(10_000))
  await t.rejects(client.read(shard, null), { code: 'SHARD_RESULT_INVALID' })
  await t.rejects(client.write({ topicName: 'marks' } as never, 'a'), TypeError)
  await client.close()
  await t.rejects(client.write(shard, 'a'), { code: 'SHARD_CLOSED' })
})

t.test('after apply has thrown and changed nothing, only the change that causes it fails', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(1)
  cluster.disk(11).hook = (call, _, changes) => {
    if (call === 'apply' && changes!.includes('poison')) throw new Error('a constraint has failed')
  }
  const outcomes = ['a', 'b', 'poison', 'c'].map((mark) => codeOf(cluster.client.write(shard, mark)))
  outcomes.push(codeOf(cluster.client.read(shard, null)))
  t.strictSame(await Promise.all(outcomes), ['ok', 'ok', 'SHARD_STORAGE_FAILED', 'ok', 'ok'])
  t.strictSame(cluster.contents(), Array(3).fill('w0 a b c'))
  t.strictSame(cluster.codes, ['SHARD_STORAGE_FAILED'])
})

for (const [role, id, before] of [
  ['leader', 11, 1],
  ['leader', 11, 0],
  ['follower', 12, 1],
] as const)
  t.test(
    `a snapshot repairs a ${role} whose apply has thrown half way, after ${before} writes`,
    async (t) => {
      const cluster = await Cluster.open(t)
      await cluster.write(before)
      cluster.disk(id).hook = (call, key, changes) => {
        if (call !== 'applied' || !changes!.includes('torn')) return
        cluster.disk(id).replicas.get(key)!.marks.push('garbage')
        throw new Error('EIO')
      }
      t.equal(
        await codeOf(cluster.client.write(shard, 'torn')),
        role === 'leader' ? 'SHARD_OUTCOME_UNKNOWN' : 'ok',
      )
      await until(() => cluster.wholeCopies === 1)
      await cluster.healed()
      const expected = [...Array(before).fill('w0'), ...(role === 'leader' ? [] : ['torn'])].join(' ')
      t.strictSame(cluster.contents(), Array(3).fill(expected))
    },
  )

t.test(
  'a follower that cannot apply a change never skips it, and its leader reports the cause',
  async (t) => {
    const cluster = await Cluster.open(t)
    cluster.disk(13).hook = (call, _, changes) => {
      if (call === 'apply' && changes!.includes('w1')) throw new Error('the disk is full')
    }
    await cluster.write(3)
    await sleep(3_000)
    t.strictSame([cluster.partition.isr, cluster.contents()[2]], [[11, 12], 'w0'])
    t.match(
      cluster.warnings.find(({ broker }) => broker === 11),
      { code: 'BROKER_CATCH_UP_FAILED', message: /broker 13.*the disk is full/ },
    )
    cluster.disk(13).hook = () => undefined
    await cluster.healed()
    t.strictSame([cluster.contents()[2], cluster.wholeCopies], ['w0 w1 w2', 0])
  },
)

t.test('the client repeats a read whose response is lost, but no write', async (t) => {
  const cluster = await Cluster.open(t)
  const client = cluster.connect({ timeoutMs: 8_000 })
  await client.write(shard, 'a')
  cluster.network.block('server-11', 'client')
  const calls = [codeOf(client.write(shard, 'b')), codeOf(client.read(shard, null))]
  await sleep(100)
  await cluster.lead(12)
  t.strictSame(await Promise.all(calls), ['SHARD_OUTCOME_UNKNOWN', 'ok'])
  t.strictSame(await client.read(shard, null), ['a', 'b'])
})

t.test('below the minimum, a write is certainly not written, and the error says why', async (t) => {
  const cluster = await Cluster.open(t)
  for (const id of [12, 13]) await cluster.stop(id)
  await t.rejects(cluster.connect({ timeoutMs: 1_000 }).write(shard, 'a'), {
    code: 'SHARD_UNAVAILABLE',
    message: /only the ISR \[11\]/,
  })
  t.equal(cluster.contents()[0], '')
})

t.test('followers confirm a read without the controller; a sole member of the ISR needs it', async (t) => {
  const cluster = await Cluster.open(t, { assignments: [[11, 12]], minimum: 1 })
  await cluster.createTopic('sole', [[11]])
  const sole = { ...shard, topicName: 'sole' }
  for (const name of [shard, sole]) await cluster.client.write(name, 'a')
  cluster.network.block('observer-11', 'controller')
  const client = cluster.connect({ timeoutMs: 500 })
  t.strictSame(await Promise.all([shard, sole].map((name) => codeOf(client.read(name, null)))), [
    'ok',
    'SHARD_UNAVAILABLE',
  ])
})

t.test('a shard that is stuck takes only its share of the memory, and its callers wait', async (t) => {
  const cluster = await Cluster.open(t, {
    assignments: [
      [11, 12],
      [11, 12],
    ],
    server: { limits: { waitingBytes: 400_000 }, maxLagMs: 5_000 },
  })
  await cluster.write(1)
  const stuck = sleep(1_000)
  cluster.disk(11).hook = (_, key) => key.endsWith('-0') && stuck
  const writes = Array.from({ length: 60 }, () => cluster.client.write(shard, 'x'.repeat(10_000)))
  await sleep(100)
  t.ok(cluster.metrics.get('shard_busy_refusals')! >= 50)
  t.equal(await cluster.connect({ timeoutMs: 100 }).write({ ...shard, partitionId: 1 }, 'a'), 1)
  t.equal(new Set(await Promise.all(writes)).size, 60)
})

t.test('callers leave a silent leader soon after the election, also those that give up early', async (t) => {
  const cluster = await Cluster.open(t)
  const hasty = cluster.connect()
  for (const client of [cluster.client, hasty]) await client.write(shard, 'a')
  cluster.network.partition(['server-11', 'observer-11'], ['client', 'controller', 'server-12', 'server-13'])
  const startMs = performance.now()
  const patient = codeOf(cluster.client.write(shard, 'b'))
  await until(async () => (await codeOf(hasty.write(shard, 'c', { signal: timeoutOf(300) }))) === 'ok')
  t.ok(performance.now() - startMs < 4_000)
  t.equal(await patient, 'SHARD_OUTCOME_UNKNOWN')
  t.ok(performance.now() - startMs < 8_000)
})

t.test(
  'a result may have a million elements, and one that the client cannot read has its own code',
  async (t) => {
    const cluster = await Cluster.open(t, { ids: [11], minimum: 1 })
    await cluster.write(1)
    cluster.stored(11)!.marks = Array(1_000_001).fill('')
    t.equal((await cluster.client.read(shard, null)).length, 1_000_001)
    t.throws(() => unpackResult(Uint8Array.of(0x92)), { code: 'SHARD_RESULT_INVALID' })
  },
)

const lookUp = (): Promise<never> => Promise.reject(new Error('the lookup has failed'))
for (const [kind, change] of Object.entries({
  refinement: z.string().refine(lookUp),
  transform: z.string().transform(lookUp),
}))
  t.test(
    `an asynchronous ${kind} that throws refuses the change, and does not end the process`,
    async (t) => {
      const cluster = await Cluster.open(t, { server: { change } })
      await t.rejects(cluster.client.write(shard, 'a'), {
        code: 'SHARD_INPUT_INVALID',
        message: /synchronous/,
      })
      await sleep(10)
    },
  )

t.test('a waiting request counts by its frame if the schema strips most of it', async (t) => {
  const change = z.string().transform((mark) => mark.slice(0, 1))
  const cluster = await Cluster.open(t, { server: { change, limits: { waitingBytes: 400_000 } } })
  await cluster.write(1)
  const stuck = sleep(500)
  cluster.disk(11).hook = () => stuck
  const writes = Array.from({ length: 20 }, () => cluster.client.write(shard, 'x'.repeat(50_000)))
  await sleep(8)
  t.equal(cluster.metrics.get('shard_busy_refusals'), 18)
  await Promise.all(writes)
})
