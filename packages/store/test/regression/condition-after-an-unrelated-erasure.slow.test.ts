// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { freeAddress } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { backupStore, command, connectStore, event, openStore, restoreStore } from '../../src/index.ts'

const fields = { order: z.string(), user: z.string(), card: z.string() }
const tags = ({ order, user }: { order: string; user: string }) => [`order:${order}`, `user:${user}`]
const erased = (data: { order: string; user: string }, by: { readonly tags: readonly string[] }) => ({
  ...data,
  user: by.tags.includes(`user:${data.user}`) ? 'nobody' : data.user,
  card: '',
})
const Paid = event(1, fields, { tags, tagsVersion: 1, erased })
const Refunded = event(2, fields, { tags, tagsVersion: 1, erased })
const shop = {
  Paid,
  Refunded,
  pay: command({ Paid }, fields, (tx, input) => tx.Paid(input)),
  refund: command({ Refunded }, fields, (tx, input) => tx.Refunded(input)),
  touch: command({}, {}, () => undefined),
}

const order = { tags: ['order:a'] }
const ann = { tags: ['user:ann'] }
/** Each has the offset of a `Paid` as its `after`. */
const conditions = {
  otherType: { ...order, types: ['Refunded'] },
  onlyOtherType: { types: ['Refunded'] },
  anyOfOtherTypes: {
    anyOf: [order, ann].map((filter) => ({ tags: filter.tags, types: ['Refunded'] as const })),
  },
  otherTag: { tags: ['order:a', 'user:bob'] },
  order,
  ann,
  annAndType: { ...ann, types: ['Paid'] },
} as const
type Name = keyof typeof conditions
const ofAnn: Name[] = ['ann', 'annAndType']

/** The conditions that fail after each erasure, while the store has the original event and later. */
const erasures = {
  'retention that keeps the tags': [{ types: ['Paid', 'Refunded'], olderThanMs: 1 }, [], []],
  'a mask that drops a tag': [ann, ofAnn, ['otherTag', ...ofAnn]],
  'a removal': [{ ...order, remove: true }, ['otherTag', 'order', ...ofAnn]],
  'a removal with events of the other type': [{ ...ann, remove: true }, Object.keys(conditions)],
} as const

for (const [title, [erase, failing, failingLater = failing]] of Object.entries(erasures))
  t.test(`after ${title}, a condition fails only if its event may have matched`, async (t) => {
    const root = t.testdir()
    const options = { path: `${root}/store`, history: 'permanent' } as const
    await using first = await openStore(shop, options)
    await first.execute.refund({ order: 'b', user: 'ann', card: '1' })
    await first.execute.pay({ order: 'a', user: 'ann', card: '1' })
    await sleep(5)
    await first.execute.touch({}, { erase })

    async function check(store: typeof first, expected: readonly string[], when: string): Promise<void> {
      const failed: string[] = []
      for (const [name, query] of Object.entries(conditions)) {
        await store.execute.touch({}, { unchanged: { ...query, after: 2 } }).catch((error: unknown) => {
          t.match(error, { code: 'STORE_CONDITION_FAILED', details: { offset: 2 } })
          failed.push(name)
        })
        const [last] = await Array.fromAsync(store.events({ ...query, backwards: true, limit: 1 }))
        await store.execute.touch({}, { unchanged: { ...query, after: last?.offset ?? 0 } })
      }
      t.same(failed, expected, when)
    }

    await check(first, failing, 'at once')
    await backupStore(first, `${root}/backup`)
    await first.close()
    await using second = await openStore(shop, options)
    await check(second, failing, 'after a restart')
    await second.purge()
    await check(second, failingLater, 'after a purge')
    await using restored = await restoreStore(shop, `${root}/backup`, { path: `${root}/restored` })
    await check(restored, failingLater, 'after a restore')
  })

t.test('a mask that keeps the tags does not excuse a later one that drops a tag', async (t) => {
  await using store = await openStore(shop, { path: t.testdir(), history: 'permanent' })
  await store.execute.pay({ order: 'a', user: 'ann', card: '1' })
  for (const erase of [order, ann]) {
    await store.execute.touch({}, { erase })
    await store.purge()
  }
  await t.rejects(store.execute.touch({}, { unchanged: { ...ann, after: 1 } }), {
    code: 'STORE_CONDITION_FAILED',
  })
})

t.test('a client that has dropped a tag gets the same outcomes', async (t) => {
  const peers = { 1: await freeAddress() }
  await using node = await openStore(shop, { id: 1, peers, path: t.testdir(), history: 'permanent' })
  await node.execute.pay({ order: 'a', user: 'ann', card: '1' })
  await node.execute.refund({ order: 'a', user: 'bob', card: '1' })
  await node.execute.touch({}, { erase: ann })
  const withoutOrder = event(2, fields, { tags: ({ user }) => [`user:${user}`], tagsVersion: 2, erased })
  await using client = connectStore({ Paid, Refunded: withoutOrder, touch: shop.touch }, { peers })
  await t.resolves(client.execute.touch({}, { unchanged: { ...conditions.otherType, after: 1 } }))
  await t.rejects(client.execute.touch({}, { unchanged: { anyOf: [conditions.otherType, ann], after: 1 } }), {
    code: 'STORE_CONDITION_FAILED',
    details: { offset: 1 },
  })
})
