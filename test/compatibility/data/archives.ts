/** Buckets with the archive of a store, each beside the directory of the store that wrote last. */
import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import {
  type ArchiveAccess,
  type ArchiveLineage,
  type ArchiveSource,
  describeArchive,
  directoryBucket,
  openStore,
  restoreStore,
  type Store,
} from '@quorate/store'
import { until } from '@quorate/testkit'
import type { Fixture } from './fixture.ts'
import { observed, onDay } from './observed.ts'
import { shop } from './shop.ts'

type Shop = Store<typeof shop>

/** A store takes a new base after a day, and a restore from that base would read none of the recorded objects. */
const readingDay = 0.5
const key = Uint8Array.from({ length: 32 }, (_, i) => i)

const plain = (path: string): ArchiveAccess => ({ bucket: directoryBucket(join(path, 'bucket')) })
const encrypted = (path: string): ArchiveAccess => ({ ...plain(path), key })

const keyedPost = ({ execute }: Shop) =>
  execute.post({ user: 'bob', text: 'once' }, { idempotencyKey: 'post-1' })

const archived = (store: Shop) =>
  until(async () => (await store.status()).archive!.offset >= store.offset, { timeoutMs: 30_000 })

async function addUser(store: Shop, user: string) {
  await store.execute.register({ user, email: `${user}@example.com` })
  await store.execute.post({ user, text: `größer 😀 ${user}` }, { metadata: { by: user } })
  await store.execute.pay({ user, cents: 500 })
}

/** The base has ann and bob. One chunk has cyd, and a later one the erasure of ann. */
async function writeLineage(path: string, archive: ArchiveAccess) {
  using seen = observed()
  const options = { path: join(path, 'store'), ...onDay(0), ...seen.options }
  {
    await using store = await openStore(shop, options)
    for (const user of ['ann', 'bob']) await addUser(store, user)
    await keyedPost(store)
  }
  await using store = await openStore(shop, { ...options, archive })
  await until(async () => (await describeArchive(archive))[0]?.bases.length, { timeoutMs: 30_000 })
  await addUser(store, 'cyd')
  await archived(store)
  const beforeErasure = store.offset
  await store.execute.forget({ user: 'ann' }, { erase: { tags: ['user:ann'] } })
  return beforeErasure
}

async function contentsOf(store: Shop) {
  const events = await Array.fromAsync(store.events({}))
  return {
    profiles: [...store.image.profiles],
    events: events.map(({ offset, timeMs, type, data, tags, metadata }) => ({
      offset,
      timeMs,
      type,
      data,
      tags,
      metadata,
    })),
  }
}

/** A restore warns of a damaged object before it continues without it, and that fails the test. */
async function restore(target: string, source: ArchiveSource) {
  using seen = observed()
  await using store = await restoreStore(shop, source, {
    path: target,
    ...onDay(readingDay),
    ...seen.options,
  })
  const contents = await contentsOf(store)
  const retry = await keyedPost(store).catch(errorCode)
  assert.deepEqual(await contentsOf(store), contents, 'the idempotency key was restored')
  return { ...contents, retry }
}

const withoutEnd = ({ id, parent, bases, gaps }: ArchiveLineage) => ({ id, parent, bases, gaps })

/** Lets the recorded store append to its lineage, and restores that write from the recorded base and chunks. */
async function continueLineage(path: string, archive: ArchiveAccess) {
  const before = await describeArchive(archive)
  const { id } = before.at(-1)!
  let written: Awaited<ReturnType<typeof contentsOf>>
  {
    using seen = observed()
    const options = { path: join(path, 'store'), archive, ...onDay(readingDay), ...seen.options }
    await using store = await openStore(shop, options)
    await store.execute.post({ user: 'dan', text: 'new' })
    written = await contentsOf(store)
  }
  const after = await describeArchive(archive)
  assert.deepEqual(
    after.map(withoutEnd),
    before.map(withoutEnd),
    'the store has begun no lineage, taken no base and left no gap',
  )
  const { retry: _, ...restored } = await restore(join(path, 'continued'), { ...archive, lineage: id })
  assert.deepEqual(restored, written)
  // No reader compares the magic, so only this notices that new chunks have another.
  for await (const name of archive.bucket.list('chunks/'))
    assert.equal(Buffer.from((await archive.bucket.get(name))!).toString('latin1', 0, 8), 'QUORATEA')
}

function oneLineage(accessOf: (path: string) => ArchiveAccess): Fixture {
  return {
    write: async (path) => void (await writeLineage(path, accessOf(path))),
    async read(path) {
      const archive = accessOf(path)
      const lineages = await describeArchive(archive)
      const { offset } = lineages[0]!.bases[0]!
      const contents = {
        lineages,
        base: await restore(join(path, 'base'), { ...archive, until: offset, erasures: 'undo' }),
        end: await restore(join(path, 'end'), archive),
      }
      await continueLineage(path, archive)
      return contents
    },
  }
}

export const archive: Fixture = oneLineage(plain)

export const encryptedArchive: Fixture = oneLineage(encrypted)

/** The second lineage is a restore of the first to before its erasure, and has erased cyd instead. */
export const archiveLineages: Fixture = {
  async write(path) {
    const access = plain(path)
    const source = { ...access, until: await writeLineage(path, access), erasures: 'undo' } as const
    rmSync(join(path, 'store'), { recursive: true })
    using seen = observed()
    const options = { path: join(path, 'store'), archive: access, ...onDay(0.1), ...seen.options }
    await using store = await restoreStore(shop, source, options)
    await until(async () => (await describeArchive(access))[1]?.bases.length, { timeoutMs: 30_000 })
    await store.execute.forget({ user: 'cyd' }, { erase: { tags: ['user:cyd'] } })
  },
  async read(path) {
    const access = plain(path)
    const lineages = await describeArchive(access)
    const [first, second] = lineages
    assert.equal(second!.parent, first!.id)
    await assert.rejects(restore(join(path, 'unnamed'), access), { code: 'STORE_ARCHIVE_LINEAGES' })
    const contents = {
      lineages,
      // Only the manifest's `parent` tells this restore of the erasure in the second lineage.
      first: await restore(join(path, 'first'), { ...access, lineage: first!.id, erasures: 'repeat' }),
      second: await restore(join(path, 'second'), { ...access, lineage: second!.id }),
    }
    await continueLineage(path, access)
    return contents
  },
}
