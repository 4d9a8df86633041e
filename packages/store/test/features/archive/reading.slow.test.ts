// Virtual time.
import { setImmediate } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t from 'tap'
import { chunkName, parseChunkName } from '../../../src/features/archive/format/names.ts'
import { restoreStore, type RestoreProgress } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { lineageOf, write } from '../../support/archive-copies.ts'
import { archived, archiving, contentsOf } from '../../support/archiving.ts'
import { people } from '../../support/people.ts'

t.test('a restore reads ahead, reports progress, and outlasts an outage of a minute', async (t) => {
  const { open, bucket, root, clock, skip, options, warnings } = archiving(t)
  const store = await open()
  for (let count = 0; count < 30; count++) await write(store, `${count}`).then(() => archived(store))
  const contents = await contentsOf(store)
  await store.close()
  const get = bucket.get.bind(bucket)
  const reads = { begun: 0, inFlight: 0, most: 0 }
  let backAtMs = 0
  bucket.get = async (name) => {
    if (!name.startsWith('chunks/')) return get(name)
    if ((reads.begun += 1) === 20) backAtMs = clock.now() + 60_000
    reads.most = Math.max(reads.most, (reads.inFlight += 1))
    await setImmediate()
    reads.inFlight -= 1
    if (clock.now() >= backAtMs) return get(name)
    skip(2_000)
    throw new Error('503 SlowDown')
  }
  const progress: (RestoreProgress & { reads: number })[] = []
  const onProgress = (given: RestoreProgress) => void progress.push({ ...given, reads: reads.begun })
  const target = { path: `${root}/restored`, clock, logger: options.logger }
  await using restored = await restoreStore(people, { bucket }, target, { onProgress })
  t.strictSame(await contentsOf(restored), contents)
  t.ok(reads.most >= 8 && reads.most <= 65, `${reads.most} reads at once`)
  t.ok(progress[0]!.reads < 20, 'progress is reported while chunks are read')
  const bytes = progress.filter(({ phase }) => phase === 'verifying').map((each) => each.bytes)
  t.same(
    bytes,
    bytes.toSorted((one, other) => one - other),
  )
  t.equal(progress.at(-1)!.phase, 'writing')
  t.ok(warnings.includes('STORE_ARCHIVE_UNAVAILABLE'))

  await t.test('a listing resumes after a failure', async (t) => {
    const list = bucket.list.bind(bucket)
    const failed = new Set<string>()
    async function* failingOnce(folder: string, request?: { after?: string }) {
      for await (const name of list(folder, request)) {
        if (!failed.has(folder) && failed.add(folder)) throw new Error('the credentials have expired')
        yield name
      }
    }
    const source = {
      bucket: Object.assign(Object.create(null), { put() {}, delete() {}, get, list: failingOnce }),
    }
    await using again = await restoreStore(people, source, { ...target, path: `${root}/again` })
    t.strictSame(await contentsOf(again), contents)
  })

  await t.test('it gives up after retryMs, at a lasting error, and when it is cancelled', async (t) => {
    const restore = (source: object, more?: object) =>
      restoreStore(people, { bucket, ...source }, { ...target, path: `${root}/never` }, more)
    bucket.get = () => (skip(20_000), Promise.reject(new Error('away')))
    await t.rejects(restore({}), { code: 'STORE_ARCHIVE_UNAVAILABLE' })
    let count = 0
    bucket.get = () => (
      (count += 1),
      Promise.reject(Object.assign(new Error('denied'), { isTransient: count > 1 }))
    )
    await t.rejects(restore({}), { code: 'STORE_ARCHIVE_UNAVAILABLE' })
    await t.rejects(restore({ retryMs: 0 }), { code: 'STORE_ARCHIVE_UNAVAILABLE' })
    t.equal(count, 2)
    await t.rejects(restore({}, { signal: AbortSignal.timeout(50) }), { name: 'TimeoutError' })
  })
})

t.test('a store takes a base when a restore would read 3,600 chunks, also after a restart', async (t) => {
  const { open, bucket } = archiving(t)
  const first = await open()
  for (const user of ['ann', 'bob']) await write(first, user).then(() => archived(first))
  const lineage = await lineageOf(first)
  await first.close()
  // The audit counts chunks by their names.
  const last = parseChunkName(bucket.names('chunks/').at(-1)!)!
  for (let run = bucket.names('chunks/').length; run < 3_599; run++)
    bucket.objects.set(chunkName(lineage, { ...last, run }), new Uint8Array())
  await using store: Any = await open()
  await archived(store)
  t.equal(bucket.names('bases/').length, 1)
  await write(store, 'cy')
  await until(() => bucket.names('bases/').length === 2)
})
