// Virtual time.
import { randomBytes } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t from 'tap'
import { describeArchive, openStore } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { lineageOf, write } from '../../support/archive-copies.ts'
import { archived, archiving, contentsOf, MemoryBucket } from '../../support/archiving.ts'
import { people } from '../../support/people.ts'

const dayMs = 86_400_000
const problemsOf = async (store: Any) =>
  (await store.status()).problems.map(({ code, details }: Any) => `${code} ${details.lineage}`)

/** Resolves when retention has looked at `lineage`. */
async function retentionRuns(bucket: MemoryBucket, lineage: string, count: number) {
  const list = bucket.list.bind(bucket)
  let runs = 0
  bucket.list = (folder, request) => {
    runs += Number(folder === `claims/${lineage}/`)
    return list(folder, request)
  }
  await until(() => runs >= count)
  await setTimeout(100)
}

t.test('a store without a key in an encrypted folder is a problem, and blocks no restore', async (t) => {
  const key = randomBytes(32)
  const { open, restored, bucket, options, root, skip } = archiving(t, { key })
  await using store = await open()
  await write(store, 'ann').then(() => archived(store))
  await using other: Any = await openStore(people, {
    ...options,
    archive: { bucket },
    path: `${root}/other`,
  } as Any)
  await write(other, 'bob').then(() => archived(other))
  const lineage = await lineageOf(store)
  const stray = await lineageOf(other)
  t.strictSame(await restored({ key }), await contentsOf(store))
  t.strictSame(await restored({ lineage: stray }), await contentsOf(other))
  await t.rejects(restored(), { code: 'STORE_ARCHIVE_UNREADABLE', message: /give the `key`/ })
  await t.rejects(restored({ key, lineage: stray }), { code: 'STORE_ARCHIVE_UNREADABLE' })
  t.match(await describeArchive({ bucket, key }), { length: 1, 0: { id: lineage } })
  skip(60_000)
  await until(async () => (await problemsOf(store)).length + (await problemsOf(other)).length === 2)
  t.same(await problemsOf(store), [`STORE_ARCHIVE_UNRELATED ${stray}`])
})

t.test('after a restore with a new key into the same folder, each key restores its lineage', async (t) => {
  const oldKey = randomBytes(32)
  const key = randomBytes(32)
  const { open, restore, restored, bucket, options } = archiving(t, { key: oldKey })
  await using first = await open()
  await write(first, 'ann').then(() => archived(first))
  await using second = await restore({ key: oldKey }, { ...options, archive: { bucket, key } })
  await write(second, 'bob').then(() => archived(second))
  t.strictSame(await restored({ key: oldKey }), await contentsOf(first))
  t.strictSame(await restored({ key }), await contentsOf(second))
  t.same(await problemsOf(second), [`STORE_ARCHIVE_UNRELATED ${await lineageOf(first)}`])
})

t.test('folder markers, foreign names and damaged lineages block no restore', async (t) => {
  const { open, restored, bucket } = archiving(t)
  await using store = await open()
  await write(store, 'ann').then(() => archived(store))
  const lineage = await lineageOf(store)
  const base = bucket.names('bases/')[0]!
  const get = bucket.get.bind(bucket)
  bucket.get = (name) =>
    /^[a-z0-9-]+(\/[a-z0-9-]+)*$/.test(name) ? get(name) : Promise.reject(new TypeError(name))
  for (const name of [
    'heads/',
    'heads/.DS_Store',
    'bases/',
    `chunks/${lineage}/`,
    base.replace(lineage, 'old/copy'),
  ])
    bucket.objects.set(name, new Uint8Array())
  t.strictSame(await restored(), await contentsOf(store))
  for (const name of [base, `heads/${lineage}/latest`])
    bucket.objects.set(name.replace(lineage, 'f'.repeat(12)), randomBytes(100))
  t.strictSame(await restored({ lineage }), await contentsOf(store))
  t.match((await describeArchive({ bucket })).map(({ id }) => id).toSorted(), [lineage, 'f'.repeat(12)])
})

t.test('the lineage of an earlier volume is a problem until it is deleted', async (t) => {
  const { open, bucket, options, root, skip } = archiving(t)
  const first = await open()
  await write(first, 'ann').then(() => archived(first))
  const lineage = await lineageOf(first)
  await first.close()
  await using store: Any = await openStore(people, { ...options, path: `${root}/empty` } as Any)
  await write(store, 'bob')
  await until(async () => (await problemsOf(store)).length > 0)
  t.same(await problemsOf(store), [`STORE_ARCHIVE_UNRELATED ${lineage}`])
  for (const name of bucket.names()) if (name.includes(lineage)) bucket.objects.delete(name)
  skip(60_000)
  await until(async () => (await problemsOf(store)).length === 0)
})

t.test('the lineage of an idle store stays while it runs, and for the retention afterwards', async (t) => {
  const { open, restore, bucket, options, skip } = archiving(t)
  await using store = await open()
  await write(store, 'ann').then(() => archived(store))
  const lineage = await lineageOf(store)
  const [base] = bucket.names('bases/')
  const deleted: string[] = []
  bucket.delete = async (name) => void (bucket.objects.delete(name) && deleted.push(name))
  await using copy = await restore({}, options)
  await archived(copy)
  skip(15 * dayMs)
  await retentionRuns(bucket, lineage, 2)
  await store.close()
  skip(13 * dayMs)
  await retentionRuns(bucket, lineage, 1)
  t.notOk(deleted.includes(base!))
  skip(2 * dayMs)
  await until(() => bucket.names().every((name) => !name.includes(lineage)))
})

t.test('a copy whose clock is a month ahead deletes nothing of a running store', async (t) => {
  const { open, restore, bucket, options, clock, skip } = archiving(t)
  await using store = await open()
  await write(store, 'ann').then(() => archived(store))
  const lineage = await lineageOf(store)
  await write(store, 'bob').then(() => archived(store))
  skip(dayMs)
  await until(() => bucket.names('bases/').length === 2)
  const bases = bucket.names('bases/')
  const copyBucket = Object.assign(new MemoryBucket(), { objects: bucket.objects })
  let retained = retentionRuns(copyBucket, lineage, 1)
  const ahead = { ...clock, wallTime: () => clock.wallTime() + 30 * dayMs }
  await using _ = await restore({}, { ...options, clock: ahead, archive: { bucket: copyBucket } })
  const claim = () => bucket.objects.get(bucket.names(`claims/${lineage}/`)[0]!)
  for (let hours = 0; hours < 8; hours += 2) {
    await retained
    const before = claim()
    retained = retentionRuns(copyBucket, lineage, 1)
    skip(7_200_000)
    await until(() => claim() !== before)
  }
  await retained
  t.same(bucket.names(`bases/${lineage}/`), bases)
})

t.test('a base that another store expires first is not reported as damaged', async (t) => {
  const { open, bucket, warnings, skip } = archiving(t)
  await using store = await open()
  await write(store, 'ann').then(() => archived(store))
  const [first] = bucket.names('bases/')
  await write(store, 'bob').then(() => archived(store))
  skip(dayMs)
  await until(() => bucket.names('bases/').length === 2)
  const get = bucket.get.bind(bucket)
  bucket.get = (name) => (name === first && bucket.objects.delete(name), get(name))
  skip(13.5 * dayMs)
  await until(() => !bucket.objects.has(first!))
  await setTimeout(100)
  t.notOk(warnings.includes('STORE_ARCHIVE_DAMAGED'))
})

t.test('a lineage stays for the retention after a restore, although its last write is older', async (t) => {
  const { open, restore, restored, bucket, options, skip } = archiving(t)
  const store = await open()
  await write(store, 'ann').then(() => archived(store))
  const lineage = await lineageOf(store)
  const contents = await contentsOf(store)
  await store.close()
  skip(15 * dayMs)
  const running = retentionRuns(bucket, lineage, 1)
  await using copy = await restore({}, options)
  await write(copy, 'bob')
  await running
  t.strictSame(await restored({ lineage }), contents)
})
