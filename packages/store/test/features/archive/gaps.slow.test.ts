// Virtual time.
import { cpSync } from 'node:fs'
import { systemClock } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { ArchiveObjects } from '../../../src/features/archive/objects.ts'
import { backupStore, describeArchive, moveStore, openStore, restoreStore } from '../../../src/index.ts'
import { holds } from '../../../src/protocol/ancestry.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { lineageOf, originalAndCopy, write } from '../../support/archive-copies.ts'
import { archived, archiving, contentsOf, MemoryBucket } from '../../support/archiving.ts'
import { forgetting, people } from '../../support/people.ts'
import { inside } from '../../support/inside.ts'

const refusalAt = (offset: number) => ({ code: 'STORE_ARCHIVE_LINEAGES', details: { offset } })
const objectsOf = (bucket: MemoryBucket) =>
  new ArchiveObjects({ bucket, clock: systemClock, signal: undefined })

const withoutArchive = (options: object): Any =>
  Object.fromEntries(Object.entries(options).filter(([name]) => name !== 'archive'))

async function writeEach(store: Any, name: string, count: number) {
  for (let row = 0; row < count; row++) await write(store, `${name} ${row}`)
}

/** Another way to the objects of `bucket`. */
function viewOf({ objects }: MemoryBucket) {
  return Object.assign(new MemoryBucket(), { objects })
}

/** A way to the objects that shows no head, chunk or exit, so that its store notices no other log. */
function blindTo(bucket: MemoryBucket) {
  const view = viewOf(bucket)
  view.get = async (name) => (name.startsWith('heads/') ? undefined : bucket.get(name))
  view.list = (folder, request) => bucket.list(folder.replace(/exits|chunks/, 'none'), request)
  return view
}

/** Rewrites every manifest with what `edit` makes of its spans. */
async function editSpans(bucket: MemoryBucket, edit: (spans: Any) => Any) {
  const objects = objectsOf(bucket)
  for (const name of bucket.names('bases/')) {
    const manifest = await objects.manifest(name)
    await objects.putJson(name, { ...manifest, spans: edit(manifest.spans) })
  }
}

/**
 * The row `shared` is archived. A copy then archives `copied` rows, and the original writes two without an archive. Its snapshot hides
 * those batches from its next start.
 */
async function hiddenFork(t: Test, copied: number, optionsOfRun = () => ({})) {
  const tools = archiving(t, {}, {})
  const { root, options, skip, clock } = tools
  const open = (name: string, more: object = { archive: options.archive }): Promise<Any> =>
    openStore(people, {
      ...withoutArchive(options),
      ...optionsOfRun(),
      path: `${root}/${name}`,
      ...more,
    })
  const first = await open('store')
  await write(first, 'shared')
  const offset = await archived(first)
  const [lineage, before, time] = [await lineageOf(first), await contentsOf(first), clock.wallTime() + 1_000]
  await first.close()
  skip(5_000)
  cpSync(`${root}/store`, `${root}/copy`, { recursive: true })
  await using copy = await open('copy')
  await writeEach(copy, 'copy', copied).then(() => archived(copy))
  await using original = await open('store', {})
  await writeEach(original, 'original', 2).then(() => original.snapshot())
  const [ofCopy, ofOriginal] = [await contentsOf(copy), await contentsOf(original)]
  const reopen = (bucket = tools.bucket) => open('store', { archive: { bucket } })
  return { ...tools, reopen, offset, lineage, before, time: new Date(time), ofCopy, ofOriginal }
}

t.test('a point before a fork restores although the batches of the fork have left the backlog', async (t) => {
  await using fork = await originalAndCopy(t, {}, { archive: { maxBacklogBytes: 1_000 } })
  const { original, copy, bucket, restored, skip, clock, lineage, offset } = fork
  const [before, time] = [await contentsOf(original), new Date(clock.wallTime() + 1_000)]
  bucket.isAway = true
  skip(5_000)
  await writeEach(original, 'original', 10)
  await writeEach(copy, 'copy', 20).then(() => archived(copy))
  bucket.isAway = false
  for (const store of [original, copy]) await fork.leaves(store)
  for (const id of [undefined, lineage, await lineageOf(original), await lineageOf(copy)]) {
    t.strictSame(await restored({ lineage: id, until: offset }), before)
    await t.rejects(restored({ lineage: id, until: offset + 1 }), refusalAt(offset))
  }
  t.strictSame(await restored({ lineage: await lineageOf(original), until: time }), before)
})

for (const [name, optionsOfRun] of Object.entries({
  'a store': () => ({}),
  'a store with the seed of its copy': () => ({ random: seededRandom(1) }),
}))
  t.test(`${name} does not take the copy's head for its own after a snapshot`, async (t) => {
    const fork = await hiddenFork(t, 1, optionsOfRun)
    const { restored, offset, lineage, before } = fork
    await using original = await fork.reopen()
    const reported = new Set<string>()
    await until(async () => {
      const { archive } = await original.status()
      if (archive.offset > 0) reported.add(archive.lineage)
      return archive.offset >= original.offset
    })
    const own = await lineageOf(original)
    t.same([...reported], [own])
    t.not(own, lineage)
    t.strictSame(await restored({ lineage: own }), fork.ofOriginal)
    t.strictSame(await restored({ lineage }), fork.ofCopy)
    for (const id of [undefined, own]) {
      await t.rejects(restored({ lineage: id, until: offset + 1 }), refusalAt(offset))
      t.strictSame(await restored({ lineage: id, until: offset }), before)
    }
    t.strictSame(await restored({ lineage: own, until: fork.time }), before)
  })

t.test('a restore refuses a point that a later base does not descend from', async (t) => {
  const { reopen, bucket, restored, warnings, offset, before, ofCopy, ofOriginal } = await hiddenFork(t, 1)
  await using original = await reopen(blindTo(bucket))
  await archived(original).then(() => original.close())
  warnings.length = 0
  await t.rejects(restored({ until: offset + 1 }), refusalAt(offset))
  t.strictSame(await restored({ until: offset }), before)
  t.strictSame(await restored(), ofOriginal)
  t.same(warnings.filter(Boolean), [])

  // Release 0.8 writes no spans, and a later one may write another version.
  for (const spans of [{ version: 2, list: 'other' }, undefined]) {
    await editSpans(bucket, () => spans)
    warnings.length = 0
    t.strictSame(await restored(), ofOriginal)
    t.same(warnings.filter(Boolean), [])
    t.strictSame(await restored({ until: offset + 1 }), ofCopy)
    t.same(warnings.filter(Boolean), ['STORE_ARCHIVE_GAP'])
  }
})

t.test('a restore refuses a base whose offset another log has reached too', async (t) => {
  const { reopen, bucket, restored, offset, before } = await hiddenFork(t, 3)
  await using original = await reopen(blindTo(bucket))
  await until(() => bucket.names('bases/').length === 2).then(() => original.close())
  for (const later of [2, 3]) await t.rejects(restored({ until: offset + later }), refusalAt(offset))
  t.strictSame(await restored({ until: offset }), before)
})

t.test('a status does not report the base of another log', async (t) => {
  const { open, root, bucket, options, skip } = archiving(t, {}, {})
  await using original = await open()
  await write(original, 'shared')
  const offset = await archived(original)
  cpSync(`${root}/store`, `${root}/copy`, { recursive: true })
  const archive = { bucket: blindTo(bucket) }
  archive.bucket.put = async (name, bytes) =>
    void (/^(bases|segments)/.test(name) && bucket.objects.set(name, bytes))
  bucket.put = () => Promise.reject(new Error('denied'))
  await writeEach(original, 'original', 3)
  skip(1_000)
  {
    await using copy = await openStore(people, {
      ...withoutArchive(options),
      path: `${root}/copy`,
    })
    await writeEach(copy, 'copy', 2)
  }
  await using _ = await openStore(people, { ...options, archive, path: `${root}/copy` } as Any)
  await until(() => bucket.names('bases/').length === 2)
  let listings = 0
  const list = bucket.list.bind(bucket)
  bucket.list = (folder, request) => ((listings += Number(/^bases\/./.test(folder))), list(folder, request))
  await until(() => (skip(3_600_000), listings > 4))
  t.equal((await original.status()).archive.offset, offset)
})

t.test('a fork that is older than the spans restores with a warning', async (t) => {
  const { reopen, bucket, restored, warnings, offset, before } = await hiddenFork(t, 3)
  const view = Object.assign(viewOf(bucket), { isAway: true })
  await using original = await reopen(view)
  // As after 1,024 later spans, only those from the last write on are left.
  const { spans } = inside(original).replicated()
  spans.splice(0, spans.length, { ...spans.at(-1), offset: offset + 1 })
  view.isAway = false
  await archived(original)
  warnings.length = 0
  t.strictSame(await restored({ lineage: await lineageOf(original), until: offset }), before)
  t.same(warnings.filter(Boolean), ['STORE_ARCHIVE_GAP'])
})

t.test('outages, snapshots, purges and moves of one log cause no refusal, warning or lineage', async (t) => {
  const { open, root, bucket, options, restored, warnings } = archiving(t, { maxBacklogBytes: 2_000 })
  let store = await open()
  t.teardown(() => store.close())
  const points = new Map<number, object>()
  const keepPoint = async () => {
    await write(store, `point ${points.size}`)
    points.set(await archived(store), (await contentsOf(store)).rows)
  }
  await store.execute.note({ user: 'ann', text: 'hello' })
  await keepPoint()
  await keepPoint()

  bucket.isAway = true
  await writeEach(store, 'outage', 20)
  bucket.isAway = false
  await keepPoint()

  await store.close()
  store = await openStore(people, { ...withoutArchive(options), path: `${root}/store` })
  await store.execute.forget(...forgetting('ann'))
  await store.purge()
  await writeEach(store, 'unarchived', 2).then(() => store.snapshot())
  await store.close()
  store = await open()
  await keepPoint()

  // The source archives writes that the target has under other ids, and the target's first writes are a gap.
  const view = Object.assign(viewOf(bucket), { isAway: true })
  const source = store
  const busy = Promise.allSettled([source.purge(), writeEach(source, 'moving', Infinity)])
  store = await moveStore(source, { ...options, archive: { bucket: view }, path: `${root}/moved` } as Any)
  const ids = inside(source)
    .replicated()
    .spans.slice(0, -1)
    .flatMap(({ first, last }: Any) => Array.from({ length: last - first + 1 }, (_, index) => first + index))
  t.ok(ids.every((id: number) => holds(inside(store).replicated().spans, { id, offset: store.offset })))
  await source.close().then(() => busy)
  await writeEach(store, 'moved', 2)
  view.isAway = false
  await keepPoint()

  const lineages = await describeArchive({ bucket })
  t.equal(lineages.length, 1)
  t.ok(lineages[0]!.gaps.length >= 3)
  await store.close()
  warnings.length = 0
  for (const [offset, rows] of points)
    t.strictSame((await restored({ until: offset, erasures: 'undo' })).rows, rows)
  for (const { after } of lineages[0]!.gaps)
    await t.resolves(restored({ until: after.offset, erasures: 'undo' }))
  t.same(warnings.filter(Boolean), [])
})

t.test('a base whose spans reach back only to its gap links the earlier points too', async (t) => {
  const { open, bucket, restored, warnings } = archiving(t, { maxBacklogBytes: 2_000 }, {})
  const offsets = []
  for (const name of ['first', 'second']) {
    await using store = await open()
    await write(store, name)
    offsets.push(await archived(store))
    if (name === 'first') continue
    bucket.isAway = true
    await writeEach(store, 'outage', 20)
    bucket.isAway = false
    await archived(store)
  }
  await editSpans(bucket, (spans) => ({ ...spans, list: spans.list.slice(-1) }))
  warnings.length = 0
  t.equal((await restored({ until: offsets[0] })).rows.length, 1)
  t.same(warnings.filter(Boolean), [])
})

t.test('only a store with a lineage has spans, one for each term, and its backups have none', async (t) => {
  const { root, options, open } = archiving(t, {}, {})
  const plain = (): Promise<Any> => openStore(people, { ...withoutArchive(options), path: `${root}/store` })
  const counts = []
  for (const opening of [plain, open, plain, plain]) {
    await using store = await opening()
    await writeEach(store, 'row', 3)
    if (opening === open) await archived(store).then(() => writeEach(store, 'row', 3))
    await store.snapshot()
    counts.push(inside(store).replicated().spans.length)
    await backupStore(store, `${root}/backup`)
  }
  t.same(counts, [0, 1, 2, 3])
  await using restored: Any = await restoreStore(people, `${root}/backup`, { path: `${root}/restored` })
  t.ok(
    inside(restored)
      .replicated()
      .spans.every(({ offset }: Any) => offset >= restored.restoredAt),
  )
})

t.test('a restore reads the bases after later gaps at once', async (t) => {
  const { open, bucket, restored } = archiving(t, { maxBacklogBytes: 1_000 }, {})
  await using store = await open()
  const offset = await write(store, 'first').then(() => archived(store))
  for (let gap = 0; gap < 3; gap++) {
    bucket.isAway = true
    await writeEach(store, 'outage', 8)
    bucket.isAway = false
    await archived(store)
  }
  const view = viewOf(bucket)
  let [reading, most] = [0, 0]
  view.get = async (name) => {
    if (!name.startsWith('bases/')) return bucket.get(name)
    most = Math.max(most, (reading += 1))
    await new Promise(setImmediate)
    reading -= 1
    return bucket.get(name)
  }
  await restored({ bucket: view, until: offset })
  t.ok(most >= 3)
})
