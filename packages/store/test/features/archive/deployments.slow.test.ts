// Virtual time.
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { command, describeArchive, event, table } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { archived, archiving, contentsOf } from '../../support/archiving.ts'
import { forgetting } from '../../support/people.ts'

function application(factor: number) {
  const payments = table(1, { id: z.int(), cents: z.int() }, { key: 'id' })
  const Paid = event(2, payments.fields).changes({ payments }, (tx, { id, cents }) =>
    tx.payments.set({ id, cents: cents * factor }),
  )
  return { payments, Paid, pay: command({ Paid }, Paid.fields, (tx, input) => tx.Paid(input)) }
}
const centsOf = (store: Any) => [...store.image.payments].map(({ cents }) => cents)

for (const [start, hasSnapshot] of [
  ['replays its log', false],
  ['resumes from a snapshot', true],
] as const)
  t.test(
    `the latest state is restorable after \`changes\` was corrected, if the store ${start}`,
    async (t) => {
      const { open, restore, bucket, warnings } = archiving(t)
      const first = await open(application(100))
      for (const id of [1, 2]) await first.execute.pay({ id, cents: 5 }).then(() => archived(first))
      const { offset } = first
      if (hasSnapshot) await first.snapshot()
      await first.close()
      await using store = await open(application(1))
      await store.execute.pay({ id: 3, cents: 5 })
      await archived(store)
      t.same(centsOf(store), hasSnapshot ? [500, 500, 5] : [5, 5, 5])
      await using restored = await restore({}, {}, application(1))
      t.same(centsOf(restored), centsOf(store))
      t.match(await describeArchive({ bucket }), { length: 1, 0: { gaps: { length: 0 } } })
      if (hasSnapshot) return
      await t.rejects(restore({ until: offset }, {}, application(1)), {
        code: 'STORE_STATE_DIVERGED',
        message: /acceptOtherHash/,
      })
      warnings.length = 0
      await using accepted = await restore({ until: offset, acceptOtherHash: true }, {}, application(1))
      t.same(centsOf(accepted), [500, 5])
      t.ok(warnings.includes('STORE_STATE_DIVERGED'))
    },
  )

t.test('a restart with the same `changes` takes no base', async (t) => {
  const { open, bucket } = archiving(t)
  for (const id of [1, 2, 3]) {
    await using store = await open(application(1))
    await store.execute.pay({ id, cents: 5 })
  }
  t.equal(bucket.names('bases/').length, 1)
})

t.test('a restore undoes the chosen erasures, and repeats the others', async (t) => {
  const { open, restore, restored, skip, bucket } = archiving(t)
  await using store = await open()
  await store.execute.pay({ user: 'ann', cents: 500 })
  await store.execute.note({ user: 'bob', text: 'a secret' })
  const offset = await archived(store)
  const [payment] = (await contentsOf(store)).events
  await store.execute.forget(...forgetting('ann'))
  const carried = store.offset
  await store.execute.forget(...forgetting('bob'))
  await archived(store)
  for (const bases of [1, 2]) {
    await until(() => bucket.names('bases/').length === bases)
    const { details } = await restore({ until: offset }).catch((error) => error)
    t.same(details.erasures, [carried, store.offset])
    t.strictSame((await restored({ until: offset, erasures: { undo: [carried] } })).events, [payment])
    skip(86_400_000)
  }
  await t.rejects(restore({ until: offset, erasures: { undo: [carried - 1] } }), {
    code: 'STORE_ARCHIVE_ERASURES',
    message: /no erasure at offset/,
  })
})

t.test('a longer interval sends fewer chunks without a problem, and closing sends the rest', async (t) => {
  const { open, restored, bucket, skip, warnings } = archiving(t, { intervalMs: 120_000 })
  const store = await open()
  for (const user of ['ann', 'bob'])
    await store.execute.describe({ user, text: '' }).then(() => archived(store))
  const get = bucket.get.bind(bucket)
  let looks = 0
  bucket.get = (name) => ((looks += Number(name.startsWith('heads/'))), get(name))
  const chunks = bucket.names('chunks/').length
  for (let count = 1; count <= 5; count++) {
    await store.execute.describe({ user: `${count}`, text: '' })
    skip(15_000)
    await until(() => looks >= count)
    t.same((await store.status()).problems, [])
  }
  t.equal(bucket.names('chunks/').length, chunks)
  skip(45_000)
  await archived(store)
  t.equal(bucket.names('chunks/').length, chunks + 1)
  await store.execute.describe({ user: 'last', text: '' })
  const contents = await contentsOf(store)
  await store.close()
  t.strictSame(await restored(), contents)
  t.same(warnings.filter(Boolean), [])
})
