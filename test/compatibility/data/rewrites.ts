/** Histories that a change of tags, a purge or shedding has rewritten, or is about to. */
import assert from 'node:assert/strict'
import { cpSync, globSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import { openStore, type Store } from '@quorate/store'
import { until } from '@quorate/testkit'
import type { Fixture } from './fixture.ts'
import { type Observed, observed, onDay } from './observed.ts'
import { firstShop, lastPosts, shop } from './shop.ts'

type Shop = Store<typeof shop>

const erased = 'erased-user'
/** A purge begins by itself a day after an erasure. */
const readingDay = 0.5
const purgeSteps = 'store_purge_steps_remaining'
const rewriteRemaining = 'store_rewrite_remaining'

const open = (path: string, seen: Observed, day = 0) =>
  openStore(shop, { path, ...onDay(day), ...seen.options })
const keyedPost = ({ execute }: Shop) =>
  execute.post({ user: 'bob', text: 'once' }, { idempotencyKey: 'post-1' })

async function fill(store: Shop) {
  for (const user of ['bob', erased]) {
    await store.execute.register({ user, email: `${user}@example.com` })
    await store.execute.post({ user, text: `größer 😀 ${user}` }, { metadata: { by: user } })
    await store.execute.pay({ user, cents: 500 }, { metadata: { by: user } })
  }
  await keyedPost(store)
  await store.execute.post({ user: erased, text: 'again' })
}

const forget = ({ execute }: Shop) =>
  execute.forget({ user: erased }, { erase: { tags: [`user:${erased}`] } })

async function project(store: Shop) {
  let handled = 0
  await using view = await store.project(lastPosts(() => (handled += 1)))
  return { posts: [...(await view.reached(store.offset)).posts], handled }
}

/** One post follows the snapshot and the projection's checkpoint. */
async function finish(store: Shop) {
  await store.snapshot()
  await project(store)
  await store.execute.post({ user: 'cyd', text: 'last' })
}

async function contentsOf(store: Shop) {
  const offsetsOf = async (...tags: string[]) =>
    (await Array.fromAsync(store.events({ tags }))).map(({ offset }) => offset).join(' ')
  const events = await Array.fromAsync(
    store.events({ types: ['Posted', 'Paid', 'Forgotten'], erasures: true }),
  )
  const queries = [
    ['user:bob'],
    [`user:${erased}`],
    ['user:nobody'],
    ['length:4'],
    ['obsolete'],
    ['r7'],
    ['r40', 'r70'],
  ]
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
    byTags: await Promise.all(queries.map((tags) => offsetsOf(...tags))),
    records: await Array.fromAsync(store.history()).then(({ length }) => length, errorCode),
    retry: await keyedPost(store).catch(errorCode),
  }
}

async function append(store: Shop) {
  await store.execute.post({ user: 'dan', text: 'new' }, { unchanged: { tags: ['user:dan'] } })
  assert.equal((await Array.fromAsync(store.events({ tags: ['user:dan'] }))).length, 1)
}

/** No file of a store is compressed. */
function hasErasedBytes(path: string): boolean {
  return readdirSync(path, { recursive: true, withFileTypes: true }).some(
    (entry) => entry.isFile() && readFileSync(join(entry.parentPath, entry.name)).includes(erased),
  )
}

/** Reads a directory with its index, and a copy without. The index holds the projection's checkpoint, which shows that it was kept. */
async function readAtRest(path: string, andThen?: (store: Shop) => Promise<void>) {
  const [indexed, unindexed] = [join(path, 'store'), join(path, 'unindexed')]
  cpSync(indexed, unindexed, { recursive: true })
  for (const index of globSync(join(unindexed, 'event-index*'))) rmSync(index, { recursive: true })
  async function read(directory: string) {
    using seen = observed()
    await using store = await open(directory, seen, readingDay)
    await store.barrier()
    const { posts, handled } = await project(store)
    assert.equal(handled === 1, directory === indexed, 'the projection resumes only with the recorded index')
    const contents = { ...(await contentsOf(store)), posts }
    await append(store)
    assert.ok(!seen.valuesOf(rewriteRemaining).some(Boolean), 'the history needs no rewrite')
    if (directory === indexed) await andThen?.(store)
    return contents
  }
  const [contents, rebuilt] = await Promise.all([read(indexed), read(unindexed)])
  assert.deepEqual(rebuilt, contents)
  return contents
}

/** A history in its second generation of tags, whose index has a sorted file. */
export const storedTags: Fixture = {
  async write(path) {
    using seen = observed()
    {
      await using first = await openStore(firstShop, { path: join(path, 'store'), ...onDay(0) })
      await fill(first)
      await first.execute.rate({ count: 200 })
    }
    {
      await using store = await open(join(path, 'store'), seen)
      await until(
        () => seen.valuesOf(rewriteRemaining).some(Boolean) && seen.valuesOf(rewriteRemaining).at(-1) === 0,
      )
      await finish(store)
    }
    assert.equal(globSync(join(path, 'store/event-index*/sorted-*')).length, 1)
  },
  read: (path) => readAtRest(path),
}

/** Removed and masked events whose bytes are still in the files. */
export const beforePurge: Fixture = {
  async write(path) {
    using seen = observed()
    await using store = await open(join(path, 'store'), seen)
    await fill(store)
    await forget(store)
    await finish(store)
  },
  async read(path) {
    assert.ok(hasErasedBytes(join(path, 'store')))
    const contents = await readAtRest(path, (store) => store.purge())
    assert.ok(!hasErasedBytes(join(path, 'store')))
    return contents
  },
}

async function completePurge(path: string) {
  assert.ok(hasErasedBytes(path))
  using seen = observed()
  await using store = await open(path, seen, readingDay)
  await until(() => seen.valuesOf(purgeSteps).includes(2) && seen.valuesOf(purgeSteps).at(-1) === 0, {
    timeoutMs: 30_000,
  })
  const contents = { ...(await contentsOf(store)), posts: (await project(store)).posts }
  await append(store)
  await store.close()
  assert.ok(!hasErasedBytes(path))
  return contents
}

/** A store that was closed while a purge copied its history. The reader completes that purge without being asked. */
export const duringPurge: Fixture = {
  async write(path) {
    using seen = observed()
    await using store = await open(path, seen)
    await fill(store)
    await forget(store)
    seen.onReport = (name, value) => name === rewriteRemaining && value > 0 && store.close()
    await assert.rejects(store.purge())
  },
  async read(path) {
    // Without its snapshot, a node replays the marks of the erasure and of the purge.
    const replayed = join(path, 'replayed')
    for (const name of readdirSync(path)) cpSync(join(path, name), join(replayed, name), { recursive: true })
    for (const snapshot of globSync(join(replayed, 'snapshots/*.snapshot'))) rmSync(snapshot)
    const contents = await completePurge(replayed)
    assert.deepEqual(await completePurge(path), contents)
    return contents
  },
}

export const afterPurge: Fixture = {
  async write(path) {
    using seen = observed()
    await using store = await open(join(path, 'store'), seen)
    await fill(store)
    await forget(store)
    await store.purge()
    await finish(store)
  },
  read: (path) => readAtRest(path),
}

/** A history whose writes to a table were shed. It has kept the results of its commands. */
export const shedding: Fixture = {
  async write(path) {
    using seen = observed()
    {
      await using store = await open(join(path, 'store'), seen)
      await fill(store)
      for (let n = 0; n < 40; n++) await store.execute.register({ user: 'bob', email: String(n).repeat(500) })
      await store.execute.register({ user: 'bob', email: 'robert@example.com' })
    }
    await using store = await openStore(shop, {
      path: join(path, 'store'),
      shed: 16_384,
      ...onDay(0),
      ...seen.options,
    })
    await until(() => seen.valuesOf(purgeSteps).includes(2) && seen.valuesOf(purgeSteps).at(-1) === 0)
    await finish(store)
  },
  read: (path) => readAtRest(path),
}
