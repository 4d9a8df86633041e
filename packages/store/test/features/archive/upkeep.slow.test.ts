// Virtual time.
import { randomBytes } from 'node:crypto'
import { openMemoryLog } from '@quorate/log/memory'
import { until } from '@quorate/testkit'
import t from 'tap'
import { unseal } from '../../../src/features/archive/format/envelope.ts'
import { parseBaseName } from '../../../src/features/archive/format/names.ts'
import { localOrdering } from '../../../src/backends/local/local-ordering.ts'
import { describeArchive, openStore } from '../../../src/index.ts'
import { readBatch } from '../../../src/protocol/batch-codec.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { archived, archiving, contentsOf, type MemoryBucket } from '../../support/archiving.ts'
import { forgetting, people } from '../../support/people.ts'
import { inside } from '../../support/inside.ts'

const dayMs = 86_400_000
const codesOf = async (store: Any) => (await store.status()).problems.map(({ code }: Any) => code)
const holds = (bucket: MemoryBucket, text: string) =>
  [...bucket.objects].some(([name, bytes]) => Buffer.from(unseal(name, bytes, undefined)).includes(text))

function headOf(bucket: MemoryBucket) {
  const name = bucket.names('heads/')[0]!
  return JSON.parse(Buffer.from(unseal(name, bucket.objects.get(name)!, undefined)).toString())
}

t.test('an absent bucket is a problem, and the archive catches up without a gap', async (t) => {
  const { open, restored, bucket, skip } = archiving(t)
  await using store = await open()
  await store.execute.note({ user: 'ann', text: 'first' })
  const offset = await archived(store)
  bucket.isAway = true
  await store.execute.note({ user: 'ann', text: 'second' })
  await until(async () => (skip(1_000), (await codesOf(store)).includes('STORE_ARCHIVE_STALLED')))
  // The skipped time can overtake the first failed request.
  await until(async () => (skip(1_000), (await store.status()).problems[0].message.includes('is away')))
  const { archive } = await store.status()
  t.ok(archive.offset === offset && archive.lagMs >= 20_000)
  skip(60_000)
  t.match((await store.status()).problems, [{ message: /the bucket is away/ }], 'the cause stays')
  bucket.isAway = false
  await archived(store)
  await until(async () => (await codesOf(store)).length === 0)
  t.strictSame(await restored(), await contentsOf(store))
  t.match(await describeArchive({ bucket }), [{ bases: { length: 1 }, gaps: { length: 0 } }])
})

t.test('a backlog above its limit leaves a gap, and then a base', async (t) => {
  const { open, restore, restored, bucket, warnings } = archiving(t, { maxBacklogBytes: 20_000 })
  await using store = await open()
  await store.execute.note({ user: 'ann', text: 'first' })
  const [offset, before] = [await archived(store), await contentsOf(store)]
  bucket.isAway = true
  for (let count = 0; count < 8; count++) await store.execute.note({ user: 'ann', text: 'x'.repeat(5_000) })
  bucket.isAway = false
  await archived(store)
  t.ok(warnings.includes('STORE_ARCHIVE_GAP'))
  await t.rejects(restore({ until: offset + 2 }), {
    code: 'STORE_ARCHIVE_GAP',
    details: { offset, resumesAt: store.offset },
  })
  t.match(await describeArchive({ bucket }), [
    { gaps: [{ after: { offset }, resumesAt: { offset: store.offset } }] },
  ])
  t.strictSame(await restored({ until: offset }), before)
  t.strictSame(await restored(), await contentsOf(store))
})

t.test('a purge does not wait for the bucket, and drops what was not sent', async (t) => {
  const { open, restored, bucket, skip, warnings } = archiving(t)
  await using store = await open()
  await store.execute.note({ user: 'bob', text: 'first' })
  await archived(store)
  bucket.isAway = true
  await store.execute.note({ user: 'ann', text: 'a secret' })
  await store.execute.forget(...forgetting('ann'))
  await store.purge()
  skip(10_000)
  // A request that began within the grace period may still be on its way.
  const { failedHeadReads } = bucket
  await until(() => bucket.failedHeadReads > failedHeadReads)
  bucket.isAway = false
  await archived(store)
  t.notOk(holds(bucket, 'a secret'))
  t.ok(warnings.includes('STORE_ARCHIVE_GAP'))
  t.strictSame(await restored(), await contentsOf(store))
})

t.test('retention keeps every point of its period, and removes erased data', async (t) => {
  const { open, restored, bucket, skip, clock } = archiving(t, { retainDays: 2 })
  await using store = await open()
  await store.execute.note({ user: 'ann', text: 'a secret' })
  await archived(store)
  await store.execute.forget(...forgetting('ann'))
  const points = []
  for (let half = 0; half < 7; half++) {
    await store.execute.describe({ user: 'bob', text: String(half) })
    await archived(store)
    points.push({ time: new Date(clock.wallTime() + 1_000), contents: await contentsOf(store) })
    skip(dayMs / 2)
    // The automatic purge also causes a base, at a time that varies.
    await until(() => {
      const { offset, takenAtMs } = parseBaseName(bucket.names('bases/').at(-1)!)!
      return offset === store.offset || clock.wallTime() - takenAtMs < dayMs
    })
  }
  await until(() => !holds(bucket, 'a secret'))
  for (const { time, contents } of points.slice(3)) t.strictSame(await restored({ until: time }), contents)
  await t.rejects(restored({ until: points[0]!.time }), { code: 'STORE_ARCHIVE_GAP' })
})

t.test('retention removes abandoned restores too, and leaves an unrelated store alone', async (t) => {
  const { open, restore, bucket, skip, options, root } = archiving(t, { retainDays: 1 })
  /** @returns its lineage */
  const used = async (opening: Promise<Any>, text: string) => {
    await using store = await opening
    await store.execute.note({ user: 'ann', text })
    await archived(store)
    return (await store.status()).archive.lineage as string
  }
  const first = await used(open(), 'a secret')
  const attempt = await used(restore({}, options), 'an attempt')
  await used(restore({ lineage: attempt }, options), 'another attempt')
  const unrelated = await used(openStore(people, { ...options, path: `${root}/other` } as Any), 'unrelated')
  await using store = await restore({ lineage: first }, options)
  await archived(store)
  await store.execute.forget(...forgetting('ann'))
  await until(() => (skip(dayMs / 8), !holds(bucket, 'a secret') && bucket.names('heads/').length === 2))
  t.ok(holds(bucket, 'unrelated') && bucket.names(`bases/${unrelated}`).length > 0)
})

t.test('erased data that outlasts its retention is a problem', async (t) => {
  const { open, bucket, skip } = archiving(t, { retainDays: 1 })
  await using store = await open()
  await store.execute.note({ user: 'ann', text: 'a secret' })
  await archived(store)
  await store.execute.forget(...forgetting('ann'))
  await archived(store)
  bucket.delete = (name) =>
    name.startsWith('busy/') ? Promise.resolve() : Promise.reject(new Error('access denied'))
  await until(async () => (skip(3_600_000), (await codesOf(store)).includes('STORE_ARCHIVE_OVERRUN')))
  t.ok(holds(bucket, 'a secret'))
})

t.test('a base shares the segments that have not changed', async (t) => {
  const { open, bucket, skip } = archiving(t)
  await using store = await open()
  const write = () => store.execute.note({ user: 'ann', text: randomBytes(30_000).toString('base64') })
  bucket.isAway = true
  await Promise.all(Array.from({ length: 600 }, write))
  bucket.isAway = false
  await archived(store)
  const firstBytes = bucket.segmentBytes
  await write()
  skip(dayMs)
  await until(() => bucket.names('bases/').length === 2)
  t.ok(
    bucket.segmentBytes - firstBytes < firstBytes / 2,
    `${bucket.segmentBytes - firstBytes} of ${firstBytes} bytes`,
  )
})

for (const [folder, waitMs] of [
  ['', 15_000],
  ['segments/', 3_600_000],
  ['chunks/', 3_600_000],
] as const)
  t.test(`a bucket that loses its ${folder || 'objects'} gets a new base`, async (t) => {
    const { open, restored, bucket, skip, warnings } = archiving(t)
    await using store = await open()
    for (const user of ['ann', 'bob'])
      await store.execute.note({ user, text: '' }).then(() => archived(store))
    for (const name of bucket.names(folder)) bucket.objects.delete(name)
    await store.execute.note({ user: 'cy', text: '' })
    skip(waitMs)
    await until(() => warnings.includes('STORE_ARCHIVE_DAMAGED'))
    await archived(store)
    t.strictSame(await restored(), await contentsOf(store))
  })

t.test('an idle store whose log ends in an abandoned transaction gets its base', async (t) => {
  const { options, restored, bucket, skip } = archiving(t)
  const log = localOrdering({ log: await openMemoryLog() })
  const append = log.append.bind(log)
  log.append = (bytes) => !readBatch(bytes).continues && append(bytes)
  await using store: Any = await openStore(people, { ...options, log, commandTimeoutMs: 300 })
  for (const text of ['first', 'second']) {
    await store.execute.note({ user: 'ann', text })
    await archived(store)
  }
  await t.rejects(store.execute.noteMany({ user: 'ann', text: 'x'.repeat(1_000), count: 1_500 }))
  await until(() => inside(store).replicated().last.id === headOf(bucket).last.id)
  skip(dayMs)
  await until(() => bucket.names('bases/').length === 2)
  await archived(store)
  t.strictSame(await restored(), await contentsOf(store))
  t.match(await describeArchive({ bucket }), { length: 1, 0: { gaps: { length: 0 } } })
})
