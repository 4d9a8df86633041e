/** Buckets with the archive of a store, each beside the directory of the store that wrote last. */
import assert from 'node:assert/strict'
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { errorCode, silentLogger } from '@quorate/base'
import {
  advanceStore,
  type ArchiveAccess,
  type ArchiveLineage,
  type ArchiveSource,
  describeArchive,
  directoryBucket,
  openStore,
  restoreStore,
  type Store,
  StoreError,
  type StoreOptions,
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

const lineageOf = async (store: Shop): Promise<string | undefined> => (await store.status()).archive!.lineage

/** A store and a copy of its directory have both written to one lineage, and each has left it for its own. */
export const forkedArchive: Fixture = {
  async write(path) {
    const options = { archive: plain(path), ...onDay(0), logger: silentLogger }
    {
      await using store = await openStore(shop, { path: join(path, 'store'), ...options })
      await keyedPost(store)
      await archived(store)
      await addUser(store, 'shared')
      await archived(store)
      const shared = await lineageOf(store)
      cpSync(join(path, 'store'), join(path, 'copy'), { recursive: true })
      await using copy = await openStore(shop, { path: join(path, 'copy'), ...options })
      await archived(copy)
      await Promise.all([
        store.execute.pay({ user: 'original', cents: 1 }),
        copy.execute.pay({ user: 'copy', cents: 2 }),
      ])
      for (const each of [store, copy]) {
        await until(async () => ![shared, undefined].includes(await lineageOf(each)), { timeoutMs: 120_000 })
        await archived(each)
      }
    }
    rmSync(join(path, 'copy'), { recursive: true })
  },
  async read(path) {
    const access = plain(path)
    const lineages = await describeArchive(access)
    const [shared, ...children] = lineages
    const { code, details } = await restore(join(path, 'shared'), { ...access, lineage: shared!.id }).then(
      () => assert.fail('a restore has crossed the fork'),
      (error: StoreError) => error,
    )
    const restored = []
    for (const { id } of children) restored.push(await restore(join(path, id), { ...access, lineage: id }))
    // Only its exit leads from a child to the points that it shares with its parent.
    const beforeFork = await restore(join(path, 'before'), {
      ...access,
      lineage: children[0]!.id,
      until: restored[0]!.events.findLast(({ tags }) => tags.includes('user:shared'))!.offset,
    })
    await continueFork(path, children)
    return { lineages, refusal: { code, lineages: details['lineages'] }, restored, beforeFork }
  },
}

/** The recorded store appends to its own lineage. It doubts the old claim of its copy, which shows that it has read that claim. */
async function continueFork(path: string, children: readonly ArchiveLineage[]): Promise<void> {
  using seen = observed()
  const access = plain(path)
  await using store = await openStore(shop, {
    path: join(path, 'store'),
    archive: access,
    ...onDay(readingDay),
    ...seen.options,
  })
  await store.execute.post({ user: 'dan', text: 'new' })
  await archived(store)
  const own = await lineageOf(store)
  const others = children.filter(({ id }) => id !== own)
  assert.equal(others.length, 1, 'the store has begun no lineage')
  const claims = () => Array.fromAsync(access.bucket.list(`claims/${others[0]!.id}/`))
  await until(async () => (await claims()).some((name) => name.endsWith('-doubt')), { timeoutMs: 30_000 })
}

const minuteMs = 60_000

/** A clock was 20 minutes ahead for one write. Only the overlap in the head shows that the next write was made before its stored time. */
export const archiveOverlap: Fixture = {
  async write(path) {
    const { clock, history } = onDay(0)
    let aheadMs = 0
    await using store = await openStore(shop, {
      path: join(path, 'store'),
      archive: plain(path),
      clock: { ...clock, wallTime: () => clock.wallTime() + aheadMs },
      history,
      logger: silentLogger,
    })
    await keyedPost(store)
    await archived(store)
    for (const minute of [25, 5]) {
      aheadMs = minute * minuteMs
      await store.execute.post({ user: 'ann', text: `minute ${minute}` })
      await archived(store)
    }
  },
  async read(path) {
    const access = plain(path)
    const atMinute = (minute: number) =>
      restore(join(path, `minute-${minute}`), {
        ...access,
        until: new Date(onDay(0).clock.wallTime() + minute * minuteMs),
      })
    await assert.rejects(atMinute(10), { code: 'STORE_ARCHIVE_TIME_AMBIGUOUS' })
    const contents = { early: await atMinute(2), end: await restore(join(path, 'end'), access) }
    await continueLineage(path, access)
    return contents
  },
}

/** Where a store keeps its log. Each opening needs options of its own. */
type Place = () => StoreOptions

/** Writes `user` to the archive, after a new base if a snapshot has compacted writes that the archive lacks. */
async function archiveUser(place: Place, access: ArchiveAccess, user: string, day: number): Promise<void> {
  await using store = await openStore(shop, {
    ...place(),
    archive: access,
    ...onDay(day),
    logger: silentLogger,
  })
  await keyedPost(store)
  await archived(store)
  await addUser(store, user)
  await archived(store)
}

/** Leaves one gap in the archive, and a snapshot after which the next opening leaves another. */
export async function writeSpans(place: Place, path: string): Promise<void> {
  for (const [index, user] of ['ann', 'bob'].entries()) {
    await archiveUser(place, plain(path), user, index / 10)
    await using store = await openStore(shop, {
      ...place(),
      ...onDay(index / 10 + 0.05),
      logger: silentLogger,
    })
    await addUser(store, `after-${user}`)
    await store.snapshot()
  }
}

/**
 * A restore to the start of a gap warns unless the spans of the next base have that point. For the first gap, they are in a recorded
 * manifest. For the second, the store must have read them from its recorded snapshot.
 */
export async function readSpans(place: Place, path: string): Promise<unknown> {
  const access = plain(path)
  const lineages = await describeArchive(access)
  await archiveUser(place, access, 'cyd', readingDay)
  const gaps = (await describeArchive(access)).flatMap((lineage) => lineage.gaps)
  assert.deepEqual([lineages[0]!.gaps.length, gaps.length], [1, 2])
  const restored = []
  for (const { after } of gaps)
    restored.push(await restore(join(path, `until-${after.offset}`), { ...access, until: after.offset }))
  return { lineages, restored }
}

export const archiveSpans: Fixture = {
  write: (path) => writeSpans(() => ({ path: join(path, 'store') }), path),
  read: (path) => readSpans(() => ({ path: join(path, 'store') }), path),
}

/** A store has written without its archive, and its offsets have then jumped. Only the exit of its first lineage shows those writes. */
export const archiveJump: Fixture = {
  async write(path) {
    const place = () => ({ path: join(path, 'store') })
    await archiveUser(place, plain(path), 'ann', 0)
    const unarchived = { ...place(), ...onDay(0.1), logger: silentLogger }
    {
      await using store = await openStore(shop, unarchived)
      await addUser(store, 'unarchived')
    }
    await advanceStore(shop, unarchived)
    await archiveUser(place, plain(path), 'bob', 0.2)
  },
  async read(path) {
    const access = plain(path)
    const lineages = await describeArchive(access)
    const [first, second] = lineages.map(({ id }) => ({ ...access, lineage: id }))
    const target = { path: join(path, 'first'), ...onDay(readingDay) }
    const refusal = await restoreStore(shop, first!, target).catch((error: unknown) => error)
    assert.ok(refusal instanceof StoreError && refusal.code === 'STORE_ARCHIVE_GAP')
    await using store = await restoreStore(
      shop,
      { ...first!, until: refusal.details['offset'] as number },
      target,
    )
    const contents = {
      lineages,
      first: await contentsOf(store),
      second: await restore(join(path, 'second'), second!),
    }
    await continueLineage(path, access)
    return contents
  },
}
