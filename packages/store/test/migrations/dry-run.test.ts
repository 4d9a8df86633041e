// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { dryRunUpgrade, migration, openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { inMemory, version } from '../support/versions.ts'

const current = version({ age: z.string() })
const store = await openStore(current, await inMemory()())
t.teardown(() => store.close())
const ages = ['1', 'old', '01', 'young', ...Array.from({ length: 9996 }, (_, i) => `${i + 10}`)]
await store.execute.put({ rows: ages.map((age, i) => ({ id: `k${i}`, age })) })
const migrations = [migration(current.r.fields, ({ id, age }: Any) => ({ id, age: Number(age) }))]

t.test('a dry run lists the rows that a migration or its unique index would fail on', async (t) => {
  const next = version({ age: z.int() }, { migrations, unique: ['age'] })
  t.match(await dryRunUpgrade(store, next, { maxListed: 2 }), {
    ok: false,
    checked: 10_000,
    rejected: 3,
    rows: [
      { part: 'r', key: 'k1', message: /^r\.migrations\[0\] failed on row "k1": age: / },
      { part: 'r', key: 'k2', message: 'r: age 1 must be unique, and row "k0" has it too' },
    ],
  })
  t.equal(store.offset, 10_000, 'nothing was written')
})

t.test('a dry run checks changed rules and the layout', async (t) => {
  t.match(await dryRunUpgrade(store, version({ age: z.string().regex(/^\d+$/) })), {
    rejected: 2,
    rows: [{ key: 'k1' }, { key: 'k3' }],
  })
  t.match(await dryRunUpgrade(store, version({ age: z.int() })), {
    ok: false,
    problems: [/r\.age changed from string to number/],
  })
  t.match(await dryRunUpgrade(store, version({ age: z.string().max(5), more: z.int().optional() })), {
    ok: true,
  })
})

t.test('a dry run can be cancelled, and rejects invalid options', async (t) => {
  await t.rejects(dryRunUpgrade(store, current, { signal: AbortSignal.abort(new Error('enough')) }), /enough/)
  await t.rejects(dryRunUpgrade(store, current, { maxListed: -1 }), TypeError)
})
