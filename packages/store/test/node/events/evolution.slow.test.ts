// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore, projection, sharedOrdering, table, upcast } from '../../../src/index.ts'
import { centsOf, ledger, range } from '../../support/ledger.ts'
import { SharedTable } from '../../support/shared-table.ts'
import { captureWarnings } from '../../support/warnings.ts'

const history = 'permanent'
const fields = { account: z.string(), cents: z.int() }

function paying(tags: (data: { account: string; cents: number }) => string[]) {
  const Paid = event(1, fields, { tags })
  return { Paid, pay: command({ Paid }, fields, (tx, input) => tx.Paid(input)) }
}

t.test('old events are read, tagged and checked as their upcast returns them', async (t) => {
  const path = t.testdir()
  const euros = { name: z.string(), euros: z.number() }
  const Old = event(7, euros)
  {
    const pay = command({ Paid: Old }, euros, (tx, input) => tx.Paid(input))
    await using store = await openStore({ Paid: Old, pay }, { path, history })
    await store.execute.pay({ name: 'ann', euros: 1.5 })
    await store.snapshot()
  }
  await t.rejects(
    openStore(
      paying(() => []),
      { path },
    ),
    { code: 'STORE_DEFINITION_CHANGED', message: /record id 7/ },
  )
  const Paid = event(1, fields, {
    tags: ({ account }) => [account],
    upcasts: [upcast(7, euros, ({ name, euros }) => ({ account: name, cents: euros * 100 }))],
  })
  await using store = await openStore(
    { Paid, pay: command({ Paid }, fields, (tx, input) => tx.Paid(input)) },
    { path },
  )
  const unchanged = { tags: ['ann'], types: ['Paid'] } as const
  await t.rejects(store.execute.pay({ account: 'ann', cents: 7 }, { unchanged }), {
    code: 'STORE_CONDITION_FAILED',
  })
  await store.execute.pay({ account: 'ann', cents: 7 })
  t.match(await Array.fromAsync(store.events(unchanged)), [
    { offset: 1, type: 'Paid', data: { account: 'ann', cents: 150 }, tags: ['ann'] },
    { offset: 2, type: 'Paid', data: { account: 'ann', cents: 7 } },
  ])
})

t.test(
  'old events are indexed again when their tags change, also through a function that is called',
  async (t) => {
    const path = t.testdir()
    const prefixed = (prefix: string) => paying(({ account }) => [prefix + account])
    const versions = [
      [paying(() => []), undefined],
      [prefixed('a:'), 'a:ann'],
      [prefixed('b:'), 'b:ann'],
      [paying(({ cents }) => (cents < 9 ? ['small'] : [])), 'small'],
    ] as const
    for (const [cents, [definition, tag]] of versions.entries()) {
      await using store = await openStore(definition, { path, history })
      await store.execute.pay({ account: 'ann', cents })
      for (const each of ['a:ann', 'b:ann', 'small'])
        t.same(await centsOf(store.events({ tags: [each] })), each === tag ? range(0, cents + 1) : [])
    }
  },
)

const totals = table(1, fields, { key: 'account' })

function balances(seen: number[], version = 0, failAt?: number) {
  return projection(
    'balances',
    ledger,
    { totals },
    {
      Deposited: (tx, { data: { account, cents } }) => {
        seen.push(cents)
        tx.totals.set({ account, cents: cents + (tx.totals.get(account)?.cents ?? 0) })
        if (cents === failAt) throw new Error('a bug')
      },
    },
    { version },
  )
}

t.test('a projection resumes after a restart, and a changed one is built again', async (t) => {
  const path = t.testdir()
  for (const [cents, version, handled] of [
    [1, 0, [1]],
    [2, 0, [2]],
    [4, 1, [1, 2, 4]],
    [8, 1, [8]],
  ] as const) {
    await using store = await openStore(ledger, { path, history })
    const seen: number[] = []
    const view = await store.project(balances(seen, version))
    const image = await view.reached(await store.execute.deposit({ account: 'ann', cents }))
    t.same([image.totals.get('ann')?.cents, seen], [2 * cents - 1, handled])
  }
})

t.test('a projection that throws stops before that command, and the store goes on', async (t) => {
  const warnings = captureWarnings(t)
  await using store = await openStore(ledger, { path: t.testdir(), history })
  await store.execute.depositMany({ account: 'ann', cents: 1, count: 5 })
  const view = await store.project(balances([], 0, 3))
  const failed = { code: 'STORE_PROJECTION_FAILED', details: { offset: 3 }, cause: { message: 'a bug' } }
  await t.rejects(view.reached(5), failed)
  t.match(await view.failed, failed)
  t.match(warnings, [{ code: failed.code }])
  t.same([view.offset, view.image.totals.get('ann')?.cents], [0, undefined])
  await t.rejects(store.project(balances([])), {
    code: 'STORE_DEFINITION_INVALID',
    message: /already running/,
  })
  await view.close()
  const fixed = await store.project(balances([]))
  const image = await fixed.reached(await store.execute.deposit({ account: 'ann', cents: 6 }))
  t.equal(image.totals.get('ann')?.cents, 21)
})

t.test(
  'a condition on a tag that the leader does not give yet is refused, and never assumed to hold',
  async (t) => {
    const shared = new SharedTable(() => 0.5)
    const open = (tags: Parameters<typeof paying>[0]) =>
      openStore(paying(tags), {
        log: sharedOrdering(shared.log(), { listen: '127.0.0.1:0' }),
        history,
      })
    await using leader = await open(() => [])
    await leader.execute.pay({ account: 'ann', cents: 1 })
    await using upgraded = await open(({ account }) => [account])
    const pay = () => upgraded.execute.pay({ account: 'ann', cents: 2 }, { unchanged: { tags: ['ann'] } })
    await t.rejects(pay(), { code: 'STORE_UPGRADE_PENDING' })
    await leader.close()
    await t.rejects(pay(), { code: 'STORE_CONDITION_FAILED' })
  },
)
