// Virtual time.
import t from 'tap'
import { type Change, openStore, sharedOrdering, type Store } from '../../../src/index.ts'
import { ledger } from '../../support/ledger.ts'
import { SharedTable } from '../../support/shared-table.ts'

type Ledger = typeof ledger

const deposit = (store: Store<Ledger>, cents: number, count = 1, note = '') =>
  store.execute.depositMany({ account: 'ann', cents, count, note })
const centsOf = ({ records }: Change<Ledger>) =>
  records?.flatMap((record) => (record.type === 'Deposited' ? [record.data.cents] : []))
const upTo = (count: number, from = 0) => Array.from({ length: count - from }, (_, index) => from + index)

async function first(store: Store<Ledger>, after: number) {
  for await (const change of store.changes({ after })) return change
  throw new Error('there is no change')
}

for (const snapshots of ['no snapshot', 'snapshots before and after'])
  t.test(`a subscriber resumes at any offset after a restart, with ${snapshots}`, async (t) => {
    const options = { path: t.testdir(), keepHistoryBytes: Infinity }
    {
      await using store = await openStore(ledger, options)
      const snapshot = async () => snapshots === 'no snapshot' || store.snapshot()
      await store.execute.setLimit({ account: 'ann', cents: 1 })
      await snapshot()
      await deposit(store, 0, 3)
      await store.execute.setLimit({ account: 'ann', cents: 2 })
      for (const cents of [3, 4, 5]) await deposit(store, cents).then(snapshot)
    }
    await using store = await openStore(ledger, options)
    // Offsets 2 and 3 are inside a command.
    for (const after of [1, 2, 3, 4]) {
      const change = await first(store, after)
      t.same([change.reset, change.offset, centsOf(change)], [false, 8, upTo(6, after - 1)])
      t.match([...change.rows.limits], [{ before: { cents: 1 }, after: { cents: 2 } }])
    }
    t.same([...(await first(store, 5)).rows.limits], [])
    t.match([...(await first(store, 0)).rows.limits], [{ before: undefined }])
  })

t.test(
  'a subscriber gets the records with a reset if the image cannot be rebuilt, and only a reset if they are gone',
  async (t) => {
    const table = new SharedTable(() => 0.5)
    const open = () => openStore(ledger, { log: sharedOrdering(table.log()) })
    {
      await using store = await open()
      for (const cents of upTo(4))
        await deposit(store, cents).then(() => (cents % 2 ? store.snapshot() : undefined))
      await deposit(store, 4)
    }
    await using store = await open()
    const changes = [await first(store, 4), await first(store, 3), await first(store, 0)]
    t.same(
      changes.map((change) => [change.reset, centsOf(change)]),
      [
        [false, [4]],
        [true, [3, 4]],
        [true, undefined],
      ],
    )
  },
)

t.test('a blocked reader gets every record, in changes of bounded size', async (t) => {
  await using store = await openStore(ledger, { path: t.testdir(), keepHistoryBytes: Infinity })
  const blocked = Promise.withResolvers<void>()
  const [seen, sizes]: [number[], number[]] = [[], []]
  const read = async (change: Change<Ledger>) => {
    await blocked.promise
    seen.push(...(centsOf(change) ?? []))
    sizes.push(change.records?.length ?? 0)
  }
  await using following = store.follow([{ name: 'slow', read }])
  let merged = 0
  await using other = store.follow(
    [{ name: 'rows', read: () => blocked.promise.then(() => void merged++) }],
    { readLog: false },
  )
  for (const cents of upTo(100)) await deposit(store, 2 * cents, 2, 'x'.repeat(100_000))
  blocked.resolve()
  await following.reached(store.offset)
  await other.reached(store.offset)
  t.same(seen, upTo(200))
  t.ok(Math.max(...sizes) * 100_000 < 2 ** 24, `at most ${Math.max(...sizes)} records of 100 kB in a change`)
  t.equal(merged, 2)
})

t.test('follow resumes from `after`', async (t) => {
  await using store = await openStore(ledger, { path: t.testdir() })
  await deposit(store, 0, 5)
  const seen: unknown[] = []
  await using following = store.follow([{ name: 'a', read: (change) => void seen.push(centsOf(change)) }], {
    after: 2,
  })
  await following.reached(5)
  await using current = store.follow([{ name: 'b', read: () => t.fail('nothing is new') as never }], {
    after: 5,
  })
  await current.reached(5)
  t.same(seen, [[2, 3, 4]])
})
