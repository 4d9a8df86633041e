import t from 'tap'
import { z } from 'zod'
import { openService } from './support/service.ts'

const schemas = { 'limits/': z.object({ perMinute: z.int(), burst: z.int().default(10) }) }

t.test('a value is set, read everywhere, and replaced only at the revision that was expected', async (t) => {
  await using service = await openService()
  const [one, two] = [await service.join({}, schemas), await service.join({}, schemas)]
  const revision = await one.config.set('limits/eu', { perMinute: 600 })
  t.same(two.config.get('limits/eu'), { path: 'limits/eu', value: { perMinute: 600, burst: 10 }, revision })
  await t.rejects(two.config.set('limits/eu', { perMinute: 1 }, { ifRevision: 0 }), {
    code: 'COORDINATION_CONFIG_CHANGED',
    details: { path: 'limits/eu', revision },
  })
  const next = await two.config.set('limits/eu', { perMinute: 700 }, { ifRevision: revision })
  t.ok(next > revision)
  await one.config.delete('limits/eu', { ifRevision: next })
  t.equal(one.config.get('limits/eu'), undefined)
  t.ok((await one.config.set('limits/eu', { perMinute: 1 }, { ifRevision: 0 })) > next)
})

t.test('several changes are made together or not at all', async (t) => {
  await using service = await openService()
  const { config } = await service.join()
  await config.set('a', 1)
  await t.rejects(
    config.update([
      { path: 'b', value: 2 },
      { path: 'a', value: 3, ifRevision: 0 },
    ]),
    {
      code: 'COORDINATION_CONFIG_CHANGED',
    },
  )
  t.equal(config.get('b'), undefined)
  const revision = await config.update([{ path: 'b', value: 2 }, { path: 'a' }])
  t.same([...config.list('')], [{ path: 'b', value: 2, revision }])
})

t.test('a value that is none is refused, with what is wrong', async (t) => {
  await using service = await openService()
  const typed = await service.join({}, schemas)
  const { config } = await service.join()
  await t.rejects(typed.config.set('limits/eu', { perMinute: 'many' }), {
    code: 'COORDINATION_CONFIG_INVALID',
    message: /perMinute/,
  })
  await t.rejects(typed.config.set('other', 1), { code: 'COORDINATION_CONFIG_INVALID' })
  await t.rejects(
    config.set('x', () => 1),
    { code: 'COORDINATION_CONFIG_INVALID' },
  )
  await t.rejects(config.set('x', 'x'.repeat(70_000)), { code: 'COORDINATION_LIMIT_EXCEEDED' })
  await t.rejects(config.set('', 1), { code: 'COORDINATION_NAME_INVALID' })
  t.same([...config.list('')], [])
})

t.test(
  'a watch misses nothing: initially, while it runs, and from a revision on another instance',
  async (t) => {
    await using service = await openService()
    const [one, two] = [await service.join(), await service.join()]
    await one.config.set('limits/eu', 1)
    await one.config.set('other', 1)
    const watch = one.config.watch('limits/')[Symbol.asyncIterator]()
    t.match(await watch.next(), {
      value: { isReset: true, settings: [{ path: 'limits/eu', value: 1 }], deleted: [] },
    })
    await two.config.set('other', 2)
    const revision = await two.config.set('limits/us', 2)
    t.match(await watch.next(), {
      value: { isReset: false, revision, settings: [{ path: 'limits/us', value: 2 }] },
    })

    await one.config.delete('limits/eu')
    await one.config.set('limits/us', 3)
    const resumed = two.config.watch('limits/', { after: revision })[Symbol.asyncIterator]()
    t.match(await resumed.next(), {
      value: { isReset: false, settings: [{ path: 'limits/us', value: 3 }], deleted: ['limits/eu'] },
    })
  },
)

t.test('a watch that was away for too long gets a reset', async (t) => {
  await using service = await openService()
  const { config } = await service.join()
  const revision = await config.set('kept', 1)
  for (let round = 0; round < 11; round += 1) {
    const paths = Array.from({ length: 1_000 }, (_, i) => `${round}/${i}`)
    await config.update(paths.map((path) => ({ path, value: 1 })))
    await config.update(paths.map((path) => ({ path })))
  }
  const resumed = config.watch('', { after: revision })[Symbol.asyncIterator]()
  t.match(await resumed.next(), { value: { isReset: true, settings: [{ path: 'kept' }], deleted: [] } })
})

t.test('a transform runs when a value is set, and never when it is read', async (t) => {
  await using service = await openService()
  const seconds = z.int().transform((minutes) => 60 * minutes)
  const converting = { wait: seconds, hosts: z.string().transform((text) => text.split(',')) }
  const { config } = await service.join({}, converting)
  await config.set('wait', 5)
  await config.set('hosts', 'a,b')
  t.same([config.get('wait')?.value, config.get('hosts')?.value], [300, ['a', 'b']])
  t.same(
    Array.from(config.list('wait'), ({ value }) => value),
    [300],
  )
  for await (const { settings } of config.watch('wait')) {
    t.equal(settings[0]?.value, 300)
    break
  }
})

t.test('a read fills in the fields that a stored value lacks, and checks the others', async (t) => {
  await using service = await openService()
  const seconds = z.int().transform((minutes) => 60 * minutes)
  await (await service.join()).config.set('job', { wait: 300, newer: true })
  const read = async (fields: Record<string, z.ZodType>) =>
    (await service.join({}, { job: z.object({ wait: seconds, ...fields }) })).config.get('job')?.value
  const added = {
    constant: seconds.default(1),
    converted: seconds.prefault(1),
    before: z.int().default(2).pipe(seconds),
    fallback: z.int().catch(3),
    supplied: z.optional(z.int()).transform((given) => given ?? 4),
    absent: z.int().optional(),
  }
  t.strictSame(await read(added), {
    wait: 300,
    constant: 1,
    converted: 60,
    before: 120,
    fallback: 3,
    supplied: 4,
  })
  for (const fields of [{ required: seconds }, { wait: seconds.pipe(z.int().max(100)) }])
    await t.rejects(read(fields), { code: 'COORDINATION_CONFIG_INVALID' })
})
