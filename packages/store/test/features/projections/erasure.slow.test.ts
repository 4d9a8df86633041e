// Virtual time.
import t, { type Test } from 'tap'
import { z } from 'zod'
import { openStore, projection, table } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { afterPage } from '../../support/after-page.ts'
import { forgetting, people } from '../../support/people.ts'
import { planted, plantedIn } from '../../support/planted-text.ts'

/** A row for each note and payment, by offset. */
function ledger(storage: 'memory' | 'disk', hasHandler: boolean, options: object = {}) {
  const calls = { events: 0, notices: [] as unknown[], failsAt: 0 }
  const rows = table(1, { offset: z.int(), user: z.string(), text: z.string() }, { key: 'offset', storage })
  const set = (tx: Any, { offset, data }: Any): void => {
    if (offset === calls.failsAt) throw new Error('a bug')
    calls.events += 1
    tx.rows.set({ offset, user: data.user, text: data.text ?? '' })
  }
  const erased = (tx: Any, { data: { removed, masked } }: Any): void => {
    calls.notices.push([removed, masked.map(({ offset }: Any) => offset)])
    for (const offset of removed) tx.rows.delete(offset)
    for (const event of masked) set(tx, event)
  }
  const handlers = { Noted: set, Paid: set, ...(hasHandler && { '.erased': erased }) }
  return { calls, declared: projection('ledger', people, { rows }, handlers, { version: 1, ...options }) }
}

const open = (t: Test): Promise<Any> =>
  openStore(people, { path: t.testdirName, history: 'permanent', tableCacheBytes: 400_000 })

/** Offsets 1 and 2 are those of the planted person, and 3 to 1,202 Bob's. */
async function filled(t: Test): Promise<Any> {
  t.testdir()
  const store = await open(t)
  await store.execute.note({ user: planted.tag, text: planted.tag })
  await store.execute.pay({ user: planted.tag, cents: 5 })
  await store.execute.noteMany({ user: 'bob', text: 'b', count: 1_200 })
  return store
}

const forget = (store: Any) => store.execute.forget(...forgetting(planted.tag))
const removeOne = (store: Any, until: number) =>
  store.execute.expire({}, { erase: { types: ['Noted'], after: until - 1, until } })
const usersOf = ({ rows }: Any) => [rows.size, rows.get(1)?.user, rows.get(2)?.user]
const [before, after] = [
  [1_202, planted.tag, planted.tag],
  [1_201, undefined, 'nobody'],
]

for (const storage of ['memory', 'disk'] as const) {
  t.test(
    `on ${storage}, every image is that of its offset and rebuilds end, while erasures keep coming`,
    async (t) => {
      await using store = await filled(t)
      const view = await store.project(ledger(storage, false).declared)
      await view.reached(1_202)
      const [sums, offsets] = [new Set<number>(), new Set<number>()]
      for (let next = 1_202; offsets.size < 5 && next > 2; next--) {
        await removeOne(store, next)
        // Each erasure takes one offset and one row.
        sums.add(view.image.rows.size + view.offset)
        offsets.add(view.offset)
      }
      t.same([[...sums], offsets.size], [[2 * 1_202], 5])
    },
  )

  t.test(
    `on ${storage}, the checkpoint serves during a rebuild, and a purge waits for the switch`,
    async (t) => {
      await using store = await filled(t)
      const { declared } = ledger(storage, false)
      const first = await store.project(declared)
      await first.reached(1_202).then(() => first.close())
      await forget(store)
      const held = Promise.withResolvers<void>()
      afterPage(t, 2, () => held.promise)
      const view = await store.project(declared)
      const purged = store.purge().then(() => usersOf(view.image))
      await store.execute.note({ user: 'cy', text: 'c' })
      t.same([view.offset, ...usersOf(view.image)], [1_202, ...before])
      held.resolve()
      t.same((await purged).slice(1), after.slice(1))
      t.same(plantedIn(t.testdirName), {})
    },
  )

  t.test(
    `on ${storage}, a handler takes the place of the rebuild, and a purge leaves a checkpoint`,
    async (t) => {
      const { calls, declared } = ledger(storage, true)
      await using store = await filled(t)
      const first = await store.project(declared)
      await first.reached(1_202).then(() => first.close())
      const view = await store.project(declared)
      await forget(store)
      t.same(usersOf(await view.reached(store.offset)), after)
      await store.purge()
      t.same(plantedIn(t.testdirName), {})
      await removeOne(store, 3)
      await view.reached(store.offset)
      await store.close()
      await using again = await open(t)
      await again.execute.note({ user: 'cy', text: 'c' })
      t.equal((await (await again.project(declared)).reached(again.offset)).rows.size, 1_201)
      t.same(calls, {
        events: 1_204,
        notices: [
          [[1], [2]],
          [[3], []],
        ],
        failsAt: 0,
      })
    },
  )

  for (const hasHandler of [false, true])
    for (const end of ['closed', 'failed'])
      t.test(
        `on ${storage}, a purge cleans a ${end} projection with${hasHandler ? '' : 'out'} a handler`,
        async (t) => {
          await using store = await filled(t)
          const { calls, declared } = ledger(storage, hasHandler)
          const first = await store.project(declared)
          await first.reached(1_202).then(() => first.close())
          const view = await store.project(declared)
          if (end === 'failed') calls.failsAt = 2
          await forget(store)
          await (end === 'failed' ? view.failed : view.reached(store.offset).then(() => view.close()))
          t.same(usersOf(view.image), end === 'failed' ? before : after)
          await store.purge()
          await view.close()
          t.same(plantedIn(t.testdirName), {})
        },
      )
}

t.test('a first build shows no image that lacks the events of a later erasure', async (t) => {
  await using store = await filled(t)
  await forget(store)
  const { calls, declared } = ledger('memory', true)
  const view = await store.project(declared)
  t.same([usersOf(await view.reached(1)), view.offset, calls.notices], [after, store.offset, []])
})

t.test(
  'a mask counts as removed where it has left the query, and as masked where it has joined',
  async (t) => {
    await using store = await filled(t)
    for (const [user, notice] of [
      ['ann', [[1_203], []]],
      ['nobody', [[], [1_206]]],
    ] as const) {
      const { calls, declared } = ledger('memory', true, { tags: [`user:${user}`] })
      await using view = await store.project(declared)
      await store.execute.pay({ user: 'ann', cents: 1 })
      await view.reached(store.offset)
      await store.execute.forget(...forgetting('ann'))
      await view.reached(store.offset)
      t.same(calls.notices, [notice])
    }
  },
)

t.test('a large erasure reaches the handler in parts', async (t) => {
  await using store = await filled(t)
  const { calls, declared } = ledger('memory', true)
  const view = await store.project(declared)
  await view.reached(store.offset)
  await store.execute.forget(...forgetting('bob'))
  t.equal((await view.reached(1_203)).rows.size, 2)
  t.same(
    calls.notices.map(([removed]: Any) => removed.length),
    [512, 512, 176],
  )
})
