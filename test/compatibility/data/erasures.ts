/** What erasures and purges leave behind for later ones, and for retries. */
import assert from 'node:assert/strict'
import { cpSync, globSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { errorCode, silentLogger } from '@quorate/base'
import { command, event, openStore, projection, refuse, type Store, table } from '@quorate/store'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'
import { type Observed, observed, onDay } from './observed.ts'
import { shop } from './shop.ts'

/** @param masked - receives the `n` of each event that an erasure examines */
function payments(masked = new Set<number>()) {
  const fields = { n: z.int(), user: z.string() }
  function erased(data: { n: number; user: string }) {
    masked.add(data.n)
    return { ...data, user: '' }
  }
  const Paid = event(1, fields, { erased })
  const Billed = event(2, fields, { erased, tags: () => ['billing'], tagsVersion: 1 })
  const range = { from: z.int(), to: z.int() }
  return {
    Paid,
    Billed,
    pay: command({ Paid }, range, (tx, { from, to }) => {
      for (let n = from; n <= to; n++) tx.Paid({ n, user: 'ann' })
    }),
    bill: command({ Billed }, range, (tx, { from, to }) => {
      for (let n = from; n <= to; n++) tx.Billed({ n, user: 'ann' })
    }),
    expire: command({}, {}, () => undefined),
  }
}

async function expire({ execute }: Store<ReturnType<typeof payments>>) {
  const olderThanMs = 6 * 3_600_000
  await execute.expire({}, { erase: { types: ['Paid'], olderThanMs } })
  await execute.expire({}, { erase: { tags: ['billing'], olderThanMs } })
}

/** Retention by type and by tag has run once. Without its sweeps, the next run would examine the masked events again. */
export const sweeps: Fixture = {
  async write(path) {
    using seen = observed()
    {
      await using store = await openStore(payments(), { path, ...onDay(0), ...seen.options })
      await store.execute.pay({ from: 1, to: 3 })
      // A query with tags looks for its sweep only after 256 masked events.
      await store.execute.bill({ from: 101, to: 400 })
    }
    await using store = await openStore(payments(), { path, ...onDay(0.5), ...seen.options })
    await store.execute.pay({ from: 4, to: 4 })
    await store.execute.bill({ from: 401, to: 401 })
    await expire(store)
  },
  async read(path) {
    using seen = observed()
    const masked = new Set<number>()
    await using store = await openStore(payments(masked), { path, ...onDay(1), ...seen.options })
    const summary = async () => {
      const events = await Array.fromAsync(store.events({}))
      return { count: events.length, unmasked: events.flatMap(({ data }) => (data.user ? [data.n] : [])) }
    }
    const before = await summary()
    await expire(store)
    const examined = [3, 4, 400, 401].filter((n) => masked.has(n))
    assert.deepEqual(examined, [4, 401], 'retention continues where the recorded sweeps end')
    return { before, after: await summary() }
  },
}

const declining = {
  ...shop,
  decline: command({}, { user: z.string() }, (_tx, { user }) => refuse('declined', { user })),
}

/** Calls with idempotency keys: without a result, with one, and with a refusal. */
async function keyedCalls({ execute, attempt }: Store<typeof declining>, user: string) {
  return {
    nothing: await execute.pay({ user, cents: 5 }, { idempotencyKey: 'a' }).then(String, errorCode),
    result: await execute.post({ user, text: 'once' }, { idempotencyKey: 'b' }).catch(errorCode),
    refusal: await attempt
      .decline({ user }, { idempotencyKey: 'c' })
      .then(({ code, details }) => ({ code, details }), errorCode),
  }
}

async function retry(path: string) {
  using seen = observed()
  await using store = await openStore(declining, { path, ...onDay(1), ...seen.options })
  const countEvents = async () => (await Array.fromAsync(store.events({}))).length
  const events = await countEvents()
  const contents = { events, retries: await keyedCalls(store, 'ann'), others: await keyedCalls(store, 'bob') }
  assert.deepEqual(contents.retries.refusal, { code: 'declined', details: {} }, 'the refusal is the kept one')
  await store.execute.pay({ user: 'dan', cents: 1 }, { idempotencyKey: 'd' })
  assert.equal(await countEvents(), events + 1, 'no retry has written')
  return contents
}

/** The outcomes of commands that a purge has kept. The index has them, and a copy without its index finds them in the log. */
export const keptOutcomes: Fixture = {
  async write(path) {
    using seen = observed()
    await using store = await openStore(declining, {
      path: join(path, 'store'),
      ...onDay(0),
      ...seen.options,
    })
    await keyedCalls(store, 'ann')
    await store.execute.forget({ user: 'ann' }, { erase: { tags: ['user:ann'] } })
    await store.purge()
  },
  async read(path) {
    const unindexed = join(path, 'unindexed')
    cpSync(join(path, 'store'), unindexed, { recursive: true })
    for (const index of globSync(join(unindexed, 'event-index*'))) rmSync(index, { recursive: true })
    const [contents, rebuilt] = await Promise.all([retry(join(path, 'store')), retry(unindexed)])
    assert.deepEqual(rebuilt, contents)
    return contents
  },
}

const erasedUser = 'erased-user'

/** Runs a projection on disk that deletes the rows of erased events. */
async function project(store: Store<typeof shop>) {
  let handled = 0
  const posts = table(1, { offset: z.int(), user: z.string() }, { key: 'offset', storage: 'disk' })
  await using view = await store.project(
    projection(
      'posts',
      shop,
      { posts },
      {
        Posted(tx, { offset, data }) {
          handled += 1
          tx.posts.set({ offset, user: data.user })
        },
        '.erased'(tx, { data }) {
          for (const offset of data.removed) tx.posts.delete(offset)
        },
      },
      { rebuildOn: 'version', version: 1 },
    ),
  )
  return { posts: [...(await view.reached(store.offset)).posts], handled }
}

function tablesHaveErasedBytes(path: string): boolean {
  return globSync(join(path, 'table-files/*')).some((file) => readFileSync(file).includes(erasedUser))
}

const openShop = (path: string, seen: Observed, day: number) =>
  openStore(shop, { path, ...onDay(day), ...seen.options })

/** A projection has deleted the row of an erased event. Only `residue` in its checkpoint tells a purge that its files still hold it. */
export const residue: Fixture = {
  async write(path) {
    using seen = observed()
    await using store = await openShop(path, seen, 0)
    for (const user of ['ann', erasedUser, 'bob', 'cyd']) await store.execute.post({ user, text: 'hello' })
    await project(store)
    await store.execute.forget({ user: erasedUser }, { erase: { tags: [`user:${erasedUser}`] } })
    await project(store)
  },
  async read(path) {
    using seen = observed()
    // A purge begins by itself a day after an erasure.
    await using store = await openShop(path, seen, 0.5)
    const { posts, handled } = await project(store)
    assert.equal(handled, 0, 'the projection resumes from its recorded files')
    assert.ok(tablesHaveErasedBytes(path))
    await store.purge()
    assert.ok(!tablesHaveErasedBytes(path))
    await store.execute.post({ user: 'dan', text: 'new' })
    assert.equal((await project(store)).posts.length, posts.length + 1)
    return posts
  },
}

/** A purge has dropped the original of a masked event. Only the erasure's kept tags show that it never had another tag than its mask. */
export const keptTags: Fixture = {
  async write(path) {
    using seen = observed()
    await using store = await openStore(payments(), { path, ...onDay(0), ...seen.options })
    await store.execute.bill({ from: 1, to: 1 })
    await store.execute.expire({}, { erase: { tags: ['billing'] } })
    await store.purge()
  },
  async read(path) {
    using seen = observed()
    await using store = await openStore(payments(), { path, ...onDay(1), ...seen.options })
    const { offset, data, tags } = (await Array.fromAsync(store.events({})))[0]!
    await store.execute.pay({ from: 2, to: 2 }, { unchanged: { tags: ['other'], after: offset } })
    return { offset, data, tags }
  },
}

/** Runs a consumer of each user's posts to the end of the history. */
async function consumePosts(store: Store<typeof shop>): Promise<void> {
  for (const user of ['ann', 'bob']) {
    await using _ = await store.consume(user, { types: ['Posted'], tags: [`user:${user}`] }, () => undefined)
    await store.execute.post({ user, text: 'handled' })
    await store.consumers.reached(user, store.offset)
  }
}

/** An erasure has overtaken one of two consumers of a type. Without its list, both would warn. */
export const overtakenConsumers: Fixture = {
  async write(path) {
    using seen = observed()
    await using store = await openShop(path, seen, 0)
    await consumePosts(store)
    for (const user of ['ann', 'bob', 'ann']) await store.execute.post({ user, text: 'unhandled' })
    await store.execute.forget({ user: 'ann' }, { erase: { tags: ['user:ann'] } })
  },
  async read(path) {
    const warnings: object[] = []
    const warn = (fields: object): void =>
      void warnings.push(['code', 'consumer', 'count'].map((key) => Reflect.get(fields, key)))
    await using store = await openStore(shop, {
      path,
      ...onDay(0.5),
      logger: { ...silentLogger, warn, error: warn },
    })
    await consumePosts(store)
    return warnings
  },
}
