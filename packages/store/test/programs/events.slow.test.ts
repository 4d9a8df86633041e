// Virtual time.
import type { Test } from 'tap'
import t from 'tap'
import { z } from 'zod'
import { openStore, projection, Refusal, type Store, table } from '../../src/index.ts'
import { centsOf, ledger, range } from '../support/ledger.ts'
import { places } from './everywhere.ts'

type Ledger = Store<typeof ledger>

function withHistory(
  behaviour: string,
  program: (t: Test, nodes: readonly [Ledger, Ledger, Ledger]) => Promise<void>,
) {
  for (const place of places) {
    t.test(`${behaviour}, ${place.name}`, async (t) => {
      const nodes = await place.nodes(t, (options) => openStore(ledger, { ...options, history: 'permanent' }))
      try {
        await program(t, nodes)
      } finally {
        for (const node of new Set(nodes)) await node.close()
      }
    })
  }
}

const ann = { tags: ['account:ann'] }

withHistory(
  'events are found by tag and type, with their offsets and metadata',
  async (t, [one, two, three]) => {
    await one.execute.deposit({ account: 'ann', cents: 1 }, { metadata: { requestId: 'r1' } })
    await two.execute.setLimit({ account: 'ann', cents: 100 })
    await two.execute.deposit({ account: 'bob', cents: 2 })
    await three.execute.withdraw({ account: 'ann', cents: 3 })
    await three.execute.audit()
    const [first, second, ...rest] = await Array.fromAsync(three.events(ann))
    t.strictSame(
      { ...first, timeMs: 0 },
      {
        offset: 1,
        timeMs: 0,
        type: 'Deposited',
        data: { account: 'ann', cents: 1 },
        tags: ['account:ann'],
        metadata: { requestId: 'r1' },
      },
    )
    t.ok(Math.abs(first!.timeMs - Date.now()) < 600_000)
    t.strictSame([second?.offset, second?.metadata, rest, three.historyStart], [4, {}, [], 0])
    const offsets = async (query: Parameters<Ledger['events']>[0]) =>
      (await Array.fromAsync(three.events(query))).map(({ offset }) => offset)
    t.same(await offsets({}), [1, 3, 4, 5])
    t.same(await offsets({ ...ann, types: ['Withdrawn', 'Audited'] }), [4])
    t.same(
      await offsets({ anyOf: [{ tags: ['account:bob'] }, { types: ['Audited', 'Deposited'] }] }),
      [1, 3, 5],
    )
    t.same(await offsets({ tags: ['account:ann', 'account:bob'] }), [])
    t.same(await offsets({ after: 1, until: 4 }), [3, 4])
    t.same(await offsets({ backwards: true, until: 4, limit: 2 }), [4, 3])
    // The types narrow the result.
    for await (const { data } of three.events({ types: ['Withdrawn'] })) t.equal(data.cents, 3)
  },
)

withHistory('of the writers that read the same events, one appends', async (t, nodes) => {
  const append = async (store: Ledger, account: string) => {
    for (let conflicts = 0; ; conflicts++) {
      const tags = [`account:${account}`]
      const [last] = await Array.fromAsync(
        store.events({ tags, types: ['Deposited'], backwards: true, limit: 1 }),
      )
      try {
        await store.execute.deposit(
          { account, cents: (last?.data.cents ?? 0) + 1 },
          { unchanged: { tags, after: last?.offset } },
        )
        return conflicts
      } catch (error) {
        const { code, details } = error as { code: string; details: { offset: number } }
        if (code !== 'STORE_CONDITION_FAILED' || details.offset > store.offset) throw error
      }
    }
  }
  const shared = Promise.all(range(0, 12).map((index) => append(nodes[index % 3]!, 'ann')))
  const disjoint = Promise.all(range(0, 12).map((index) => append(nodes[index % 3]!, `other-${index}`)))
  t.ok((await shared).some((conflicts) => conflicts > 0))
  t.same(new Set(await disjoint), new Set([0]), 'writers with disjoint tags never conflict')
  await nodes[0].barrier()
  t.same(await centsOf(nodes[0].events(ann)), range(1, 13))
  await nodes[1].execute.withdraw(
    { account: 'ann', cents: 1 },
    { unchanged: { ...ann, types: ['Withdrawn'] } },
  )
  const unchanged = { anyOf: [{ types: ['Audited'] }, { ...ann, types: ['Withdrawn'] }] } as const
  await t.rejects(nodes[2].execute.audit({}, { unchanged }), {
    code: 'STORE_CONDITION_FAILED',
    details: { offset: 25 },
  })
  t.equal(nodes[2].offset, 25)
})

withHistory('an idempotency key returns the first result on any node', async (t, [one, two, three]) => {
  const [input, options] = [
    { account: 'ann', cents: 5 },
    { idempotencyKey: 'k', unchanged: ann },
  ]
  t.same(
    await Promise.all([one, two, three, one].map((node) => node.execute.deposit(input, options))),
    [1, 1, 1, 1],
  )
  t.equal(await two.execute.deposit(input, options), 1, 'before the condition is checked')
  await t.rejects(three.execute.deposit({ ...input, cents: 6 }, options), {
    code: 'STORE_IDEMPOTENCY_MISMATCH',
  })
  t.equal(await one.execute.withdraw(input, { idempotencyKey: 'k' }), 2, 'another command has other keys')
  const asBob = one.onBehalfOf({ principal: 'User:bob', remoteAddress: 'there' })
  t.equal(await asBob.execute.withdraw(input, { idempotencyKey: 'k' }), 3, 'so has another principal')
  await one.execute.setLimit({ account: 'ann', cents: 1 })
  t.type(await two.attempt.withdraw(input, { idempotencyKey: 'refused' }), Refusal)
  await one.execute.setLimit({ account: 'ann', cents: 9 })
  t.type(await three.attempt.withdraw(input, { idempotencyKey: 'refused' }), Refusal, 'a refusal is a result')
  await t.rejects(one.execute.deposit(input, { ...options, idempotencyKey: 'failed' }), {
    code: 'STORE_CONDITION_FAILED',
  })
  t.equal(await one.execute.deposit(input, { idempotencyKey: 'failed' }), 6, 'an error is not')
})

withHistory('a subscription and a projection catch up and then follow', async (t, [one, two, three]) => {
  await one.execute.depositMany({ account: 'ann', cents: 0, count: 1_500 })
  const totals = table(1, { account: z.string(), cents: z.int() }, { key: 'account' })
  const balances = projection(
    'balances',
    ledger,
    { totals },
    {
      Deposited: (tx, { data: { account, cents } }) =>
        tx.totals.set({ account, cents: cents + (tx.totals.get(account)?.cents ?? 0) }),
      Withdrawn: (tx, { data }) => void (tx.totals.edit(data.account).cents -= data.cents),
    },
  )
  await using view = await three.project(balances)
  const [seen, done] = [[] as number[], new AbortController()]
  const subscribed = (async () => {
    for await (const { data } of two.subscribe({
      ...ann,
      types: ['Deposited'],
      after: 1_000,
      signal: done.signal,
    }))
      if (seen.push(data.cents) === 520) done.abort()
  })()
  for (const cents of range(1_500, 1_520))
    await Promise.all(['ann', 'bob'].map((account) => one.execute.deposit({ account, cents })))
  await subscribed
  t.same(seen, range(1_000, 1_520))
  await one.execute.withdraw({ account: 'bob', cents: 190 })
  await one.execute.audit()
  t.same(
    [...(await view.reached(one.offset)).totals],
    [
      { account: 'ann', cents: 1_154_440 },
      { account: 'bob', cents: 30_000 },
    ],
  )
})
