// Virtual time.
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, event, upcast } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { archived, archiving } from '../../support/archiving.ts'
import { linesOf } from '../../support/people.ts'
import { captureWarnings } from '../../support/warnings.ts'

const fields = { from: z.string(), to: z.string(), kind: z.enum(['gift']) }
const options = (prefix: string, more: object = {}): Any => ({
  tags: ({ from, to }: Any) => [`${prefix}:${from}`, `${prefix}:${to}`],
  tagsVersion: prefix === 'user' ? 1 : 2,
  erased: (data: Any) => ({ ...data, from: 'nobody', ...more }),
})
const application = (Sent: Any) => ({
  Sent,
  send: command({ Sent }, Sent.fields, (tx: Any, input: Any) => tx.Sent(input)),
  forget: command({}, {}, () => undefined),
})
const first = application(event(1, fields, options('user')))

/** Archives a transfer, and then its erasure by `later`. */
async function erasedBy(t: Test, later: Any, tag: string) {
  captureWarnings(t)
  const { open, restore } = archiving(t)
  const before = await open(first)
  const send = (from: string, to: string) => before.execute.send({ from, to, kind: 'gift' })
  // A process compares only some of the stored tags with its own.
  await Promise.all(
    Array.from({ length: 601 }, (_, index) => (index === 300 ? send('ann', 'bob') : send('x', 'y'))),
  )
  const offset = await archived(before)
  await before.close()
  await using after = await open(later)
  await until(() =>
    after.execute.forget({}, { erase: { tags: [tag] } }).then(
      () => true,
      () => false,
    ),
  )
  await archived(after)
  return (definition: Any) => restore({ until: offset, erasures: 'repeat' }, {}, definition)
}

t.test('a repeated mask is found by the tags of whichever definition restores it', async (t) => {
  const later = application(event(1, fields, options('account')))
  const restore = await erasedBy(t, later, 'account:ann')
  for (const [prefix, definition] of Object.entries({ user: first, account: later })) {
    await using store = await restore(definition)
    t.same(await linesOf(store.events({ tags: [`${prefix}:bob`] })), ['301 nobody bob gift'], prefix)
  }
})

for (const [change, Sent] of Object.entries({
  'another record id': event(2, fields, { ...options('user'), upcasts: [upcast(1, fields, (data) => data)] }),
  'an added field': event(1, { ...fields, why: z.string().optional() }, options('user', { why: 'asked' })),
  'an added value': event(
    1,
    { ...fields, kind: z.enum(['gift', 'hidden']) },
    options('user', { kind: 'hidden' }),
  ),
}))
  t.test(`a mask with ${change} is restored only by a definition that has it`, async (t) => {
    const later = application(Sent)
    const restore = await erasedBy(t, later, 'user:ann')
    await t.rejects(restore(first), { code: 'STORE_ARCHIVE_ERASURES', message: /offset 301/ })
    await using store = await restore(later)
    t.match(await linesOf(store.events({ tags: ['user:bob'] })), [/^301 nobody bob/])
  })
