// Virtual time.
import { until } from '@quorate/testkit'
import { anonymous } from '@quorate/transport/internal'
import t, { type Test } from 'tap'
import { type Any, fail, hang, record } from '../../../base/test/support/recorder.ts'
import { placed, reading, served } from '../support/placed.ts'

const tables = ['shards', { table: 'workers.assignments', prefix: ['ann'] }] as const
const calls = [
  [{ principal: anonymous, table: 'shards', prefix: [] }],
  [{ principal: anonymous, table: 'workers.assignments', prefix: ['ann'] }],
]

async function guarded(t: Test, rowNeeds: Any) {
  const { store, client } = await served(t, placed, {
    authorization: { isAllowed: () => false, commandNeeds: () => [], rowNeeds },
  })
  return { store, follow: () => reading(client.changes({ tables })) }
}

t.test('rowNeeds gets each selection of `changes` for each request and each response', async (t) => {
  const rowNeeds = record(() => [])
  const { store, follow } = await guarded(t, rowNeeds)
  await store.execute.assign({ worker: 'ann', count: 3_000, note: '' })
  await follow()()
  const pages = Math.floor(rowNeeds.calls.length / (2 * calls.length))
  t.ok(pages > 1)
  t.strictSame(rowNeeds.calls, Array.from({ length: 2 * pages }, () => calls).flat())
})

t.test('a poll that waits gets no rows after its right was withdrawn', async (t) => {
  let needs: Any[] = []
  const rowNeeds = record(() => needs)
  const { store, follow } = await guarded(t, rowNeeds)
  const next = follow()
  await next()
  const refused = t.rejects(next(), { code: 'STORE_NOT_AUTHORIZED' })
  await until(() => rowNeeds.calls.length === 3 * calls.length)
  needs = [{ operation: 'read', resourceType: 'table', resourceName: 'shards' }]
  await store.execute.place({ id: 1, owner: 'secret' })
  await refused
})

for (const [what, rowNeeds, code] of [
  ['is absent', undefined, 'STORE_NOT_AUTHORIZED'],
  [
    'refuses one selection',
    ({ prefix }: Any) => (prefix.length > 0 ? [] : undefined),
    'STORE_NOT_AUTHORIZED',
  ],
  ['throws', fail, 'STORE_COMMAND_FAILED'],
  ['returns a promise', hang, 'STORE_COMMAND_FAILED'],
] as const)
  t.test(`\`changes\` fails if rowNeeds ${what}`, async (t) => {
    const { follow } = await guarded(t, rowNeeds)
    await t.rejects(follow()(), { code })
  })
