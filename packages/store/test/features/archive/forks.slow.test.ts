// Virtual time.
import { cpSync, rmSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { until } from '@quorate/testkit'
import t from 'tap'
import { scannedNames } from '../../../src/features/archive/bucket.ts'
import { describeArchive } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { lineageOf, originalAndCopy, write } from '../../support/archive-copies.ts'
import { archived, archiving, contentsOf, type MemoryBucket } from '../../support/archiving.ts'
import { forgetting } from '../../support/people.ts'

const dayMs = 86_400_000

/** Makes the writes of each kind wait until both buckets have one, as if the stores wrote in the same instant. */
function inLockStep(buckets: readonly MemoryBucket[]) {
  for (const folder of ['chunks/', 'heads/']) {
    const both = Promise.withResolvers<void>()
    let count = 0
    for (const bucket of buckets) {
      const put = bucket.put.bind(bucket)
      bucket.put = async (name, bytes) => {
        if (name.startsWith(folder) && (count += 1) === 2) both.resolve()
        if (name.startsWith(folder)) await both.promise
        return put(name, bytes)
      }
    }
  }
}

for (const [order, steps] of Object.entries({
  'the copy writes first and more': [
    ['copy', 1],
    ['original', 2],
    ['copy', 4],
  ],
  'the original writes first': [
    ['original', 1],
    ['copy', 1],
    ['original', 1],
  ],
  'only the copy writes': [['copy', 2]],
  'only the original writes': [['original', 2]],
} as const))
  t.test(`a store and its copy each restore their own log if ${order}`, async (t) => {
    await using fork = await originalAndCopy(t)
    const { restored, parted, leaves, offset, lineage } = fork
    const before = await contentsOf(fork.original)
    const reported = []
    for (const [index, [name, count]] of steps.entries()) {
      await write(fork[name], ...Array.from({ length: count }, (_, row) => `${name} ${index} ${row}`))
      const contents = await contentsOf(fork[name])
      const end = fork[name].offset
      let archive: Any
      await until(async () => (archive = (await fork[name].status()).archive).offset >= end)
      reported.push({ source: { lineage: archive.lineage, until: archive.offset }, contents })
    }
    await parted()
    for (const store of [fork.original, fork.copy]) await leaves(store)
    for (const { source, contents } of reported) {
      const outcome = await restored(source).then(
        (found) => isDeepStrictEqual(found, contents),
        ({ code }) => code,
      )
      t.ok(outcome === true || outcome === 'STORE_ARCHIVE_LINEAGES', `${source.until}: ${outcome}`)
    }
    for (const store of [fork.original, fork.copy]) {
      t.strictSame(await restored({ lineage: await lineageOf(store) }), await contentsOf(store))
      t.strictSame(await restored({ lineage: await lineageOf(store), until: offset }), before)
    }
    await t.rejects(restored(), { code: 'STORE_ARCHIVE_LINEAGES' })
    await t.rejects(restored({ until: offset + 1 }), { code: 'STORE_ARCHIVE_LINEAGES' })
    await t.rejects(restored({ lineage }), { code: 'STORE_ARCHIVE_LINEAGES' })
  })

t.test('two logs that write the same offset in the same instant are told apart', async (t) => {
  await using fork = await originalAndCopy(t)
  const { original, copy, bucket, restored, parted, lineage, offset } = fork
  const before = await contentsOf(original)
  inLockStep([bucket, fork.copyBucket])
  await Promise.all([write(original, 'original'), write(copy, 'copy')])
  await Promise.all([archived(original), archived(copy)])
  const refusal = { code: 'STORE_ARCHIVE_LINEAGES', details: { offset } }
  await t.rejects(restored({ lineage, until: offset + 1 }), refusal, 'before either has noticed')
  await parted()
  for (const store of [original, copy]) await fork.leaves(store)
  const both = [await lineageOf(original), await lineageOf(copy)]
  for (const source of [
    { lineage },
    { lineage, until: offset + 1 },
    { lineage: both[0], until: offset + 1 },
  ]) {
    const error = await restored(source).catch((thrown) => thrown)
    t.match(error, refusal)
    t.ok(both.every((id) => error.message.includes(id) && error.details.lineages.includes(id)))
  }
  t.strictSame(await restored({ lineage, until: offset }), before)
  t.strictSame(await restored({ lineage: both[0] }), await contentsOf(original))

  // Release 0.6 records no exits.
  for (const name of bucket.names('exits/')) bucket.objects.delete(name)
  await t.rejects(restored({ lineage }), { ...refusal, message: /one wrote chunks.* the other chunks/ })
  t.strictSame(await restored({ lineage, until: offset, erasures: 'undo' }), before)
})

t.test('a log that never leaves stays restorable across the chunks of one that has left', async (t) => {
  await using fork = await originalAndCopy(t)
  const { original, copy, bucket, restored, skip, lineage, offset } = fork
  // Like a leader of release 0.6, the original reads no heads, exits or chunks.
  const list = bucket.list.bind(bucket)
  const get = bucket.get.bind(bucket)
  bucket.get = async (name) => (name.startsWith('heads/') ? undefined : get(name))
  bucket.list = (folder, request) => list(folder.replace(/exits|chunks/, 'none'), request)
  await write(copy, 'copy').then(() => archived(copy))
  await write(original, 'first').then(() => archived(original))
  await fork.leaves(copy)
  skip(61_000)
  await write(original, 'second').then(() => archived(original))
  t.equal(await lineageOf(original), lineage)
  t.strictSame(await restored({ bucket: fork.copyBucket, lineage }), await contentsOf(original))
  await t.rejects(restored({ bucket: fork.copyBucket, lineage, until: offset + 1 }), {
    code: 'STORE_ARCHIVE_LINEAGES',
  })
})

t.test(
  'the lineage of an idle store does not give the rows of a log that has written and stopped',
  async (t) => {
    await using fork = await originalAndCopy(t)
    const { original: writer, copy: idle, restored, lineage } = fork
    await write(writer, 'writer').then(() => writer.close())
    await fork.leaves(idle)
    await t.rejects(restored({ lineage }), { code: 'STORE_ARCHIVE_LINEAGES' })
    t.strictSame(await restored({ lineage: await lineageOf(idle) }), await contentsOf(idle))
  },
)

t.test('a log that has restarted and is idle leaves within a minute of the other', async (t) => {
  await using fork = await originalAndCopy(t)
  const { original, copy, bucket, copyBucket, open, skip, lineage } = fork
  const hasLeft = async (store: Any) => ![lineage, undefined].includes(await lineageOf(store))
  copyBucket.isAway = true
  await write(original, 'original').then(() => original.close())
  const list = bucket.list.bind(bucket)
  let hasLooked = false
  bucket.list = (folder, request) => ((hasLooked ||= folder.startsWith('claims/')), list(folder, request))
  await using restarted = await open()
  await until(() => hasLooked)
  await setTimeout(200)
  copyBucket.isAway = false
  skip(10_000)
  await until(() => hasLeft(copy))
  skip(45_000)
  await t.resolves(until(() => hasLeft(restarted), { timeoutMs: 20_000 }))
})

t.test('a log leaves when another has left only a chunk at its offsets', async (t) => {
  await using fork = await originalAndCopy(t)
  const { original, copy, bucket, copyBucket, restored, skip, lineage } = fork
  const put = copyBucket.put.bind(copyBucket)
  copyBucket.put = async (name, bytes) => (name.startsWith('chunks/') ? put(name, bytes) : undefined)
  const count = bucket.names('chunks/').length
  await write(copy, 'copy').then(() => copy.close())
  t.equal(bucket.names('chunks/').length, count + 1)
  await write(original, 'original').then(() => archived(original))
  skip(15_000)
  await until(async () => ![lineage, undefined].includes(await lineageOf(original)))
  await archived(original)
  t.strictSame(await restored({ lineage: await lineageOf(original) }), await contentsOf(original))
})

t.test('a large directory is listed less often, and the chunk of another log is still found', async (t) => {
  await using fork = await originalAndCopy(t)
  const { original, copy, bucket, copyBucket, restored, skip, lineage } = fork
  const listed: string[] = []
  const list = bucket.list.bind(bucket)
  bucket.list = (folder, request) => (listed.push(folder), list(folder, request))
  scannedNames.set(Reflect.get(bucket, 'list'), { get: () => 1_200_000 } as never)
  const put = copyBucket.put.bind(copyBucket)
  copyBucket.put = async (name, bytes) => (name.startsWith('chunks/') ? put(name, bytes) : undefined)
  await write(copy, 'copy').then(() => copy.close())
  for (let audit = 0; audit < 8; audit++) {
    await write(original, `original ${audit}`).then(() => archived(original))
    listed.length = 0
    skip(15_000)
    await until(() => listed.includes(`exits/${lineage}/`))
    if (!t.notOk(listed.includes(`chunks/${lineage}/`))) return
  }
  skip(900_000)
  await until(async () => ![lineage, undefined].includes(await lineageOf(original)))
  await archived(original)
  t.strictSame(await restored({ lineage: await lineageOf(original) }), await contentsOf(original))
})

t.test('the erasures of a copy do not concern the later points of the original', async (t) => {
  await using fork = await originalAndCopy(t, {}, { isLate: true })
  const { original, copy, restored, skip, lineage } = fork
  await copy.execute.forget(...forgetting('ann'))
  await archived(copy)
  skip(60_000)
  // The head follows its chunk, so only the second write shows that it is stored.
  for (const user of ['later', 'last']) await write(original, user).then(() => archived(original))
  t.strictSame(
    await restored({ lineage }),
    await contentsOf(original),
    'a copy that starts late leaves alone',
  )
})

t.test('a restore names the lineage whose erasures it asks about', async (t) => {
  const { open, restore, restored, options } = archiving(t)
  await using original = await open()
  await original.execute.note({ user: 'ann', text: 'hello' })
  await archived(original)
  const lineage = await lineageOf(original)
  await using staging = await restore({}, options)
  await staging.execute.forget(...forgetting('ann'))
  await archived(staging)
  const { message, details } = await restored({ lineage }).catch((error) => error)
  t.match(message, await lineageOf(staging))
  t.same(details.lineages, [await lineageOf(staging)])
  t.strictSame(
    await restored({ lineage, erasures: { undo: details.inOtherLineages } }),
    await contentsOf(original),
  )
})

t.test('a copy with a short retention deletes nothing that the original needs', async (t) => {
  await using fork = await originalAndCopy(t, { retainDays: 0.5 }, { isLate: true })
  const { original, copy, restored, skip, bucket, lineage, offset } = fork
  const before = await contentsOf(original, offset)
  // When a base of the copy expires, one of the original that is as old could replace the first.
  for (let round = 0; round < 2; round++) {
    await write(copy, `${round}`).then(() => archived(copy))
    const folder = `bases/${await lineageOf(copy)}`
    const [first] = bucket.names(folder)
    skip(dayMs)
    await until(() => bucket.names(folder).at(-1) !== first && bucket.names(`bases/${lineage}`).length > 1)
    skip(0.6 * dayMs)
    await until(() => !bucket.objects.has(first!))
  }
  t.equal(bucket.names(`bases/${lineage}`).length, 2)
  t.strictSame((await restored({ lineage, until: offset })).events, before.events)
})

t.test('retention leaves a relative alone that has only just begun', async (t) => {
  await using fork = await originalAndCopy(t)
  const { original, copy, bucket, copyBucket, restored, skip, lineage, offset } = fork
  const before = await contentsOf(original)
  const put = copyBucket.put.bind(copyBucket)
  const released = Promise.withResolvers<void>()
  copyBucket.put = async (name, bytes) => {
    if (!name.includes(`/${lineage}/`)) await released.promise
    return put(name, bytes)
  }
  await write(copy, 'copy').then(() => archived(copy))
  await fork.leaves(original)
  await until(async () => (skip(1_000), ![lineage, undefined].includes(await lineageOf(copy))))
  const list = bucket.list.bind(bucket)
  let runs = 0
  bucket.list = (folder, request) => (
    (runs += Number(folder === `claims/${lineage}/`)),
    list(folder, request)
  )
  // The second run begins only when the first has ended.
  await until(() => (skip(600_000), runs >= 2))
  released.resolve()
  await archived(copy)
  t.strictSame(await restored({ lineage: await lineageOf(copy), until: offset }), before)
})

t.test('a store that was rolled back leaves its lineage, whose lost writes stay restorable', async (t) => {
  const { open, restored, root, bucket } = archiving(t)
  const run = async (user: string) => {
    await using store = await open()
    await write(store, user).then(() => archived(store))
    return { lineage: await lineageOf(store), offset: store.offset, contents: await contentsOf(store) }
  }
  const first = await run('first')
  cpSync(`${root}/store`, `${root}/old`, { recursive: true })
  const lost = await run('lost')
  t.equal(lost.lineage, first.lineage, 'a restart keeps the lineage')
  rmSync(`${root}/store`, { recursive: true })
  cpSync(`${root}/old`, `${root}/store`, { recursive: true })
  const second = await run('second')
  t.match(await describeArchive({ bucket }), [
    { id: first.lineage },
    { id: second.lineage, parent: first.lineage },
  ])
  t.strictSame(await restored({ lineage: lost.lineage }), lost.contents)
  t.strictSame(await restored({ lineage: second.lineage }), second.contents)
  t.strictSame(await restored({ lineage: second.lineage, until: first.offset }), first.contents)
})
