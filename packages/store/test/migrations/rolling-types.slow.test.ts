// Virtual time.
import { silentLogger, sleep, systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, connectStore, event, renamedFrom, sharedOrdering, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { collecting, holding, ofLastRelease, open, valuesIn } from '../support/packed.ts'
import { SharedTable } from '../support/shared-table.ts'
import { threeNodes } from '../support/three-nodes.ts'
import { inside } from '../support/inside.ts'

const text = z.string()
const flag = z.boolean().optional()
const output = { writes: 'output' } as const
const pending = { code: 'STORE_UPGRADE_PENDING' }
const unreadable = { code: 'STORE_RECORD_UNREADABLE' }
const plans = (...names: string[]) => z.set(z.enum(names))
const [paid, trial] = [new Set(['paid']), new Set(['trial'])]

/** A quorum that runs `definition` under node 3, and whose `upgrade` also waits until the leader knows the new types. */
async function quorum(t: Test, definition: Any) {
  const cluster = await threeNodes(t)
  await cluster.openAll(definition)
  const upgrade = async (id: number, next: Any): Promise<void> => {
    await cluster.upgrade(id, next)
    await sleep(systemClock, 1000)
  }
  const put = async (leader: number, v: unknown): Promise<void> => {
    await cluster.node(leader).members.transferLeadership(leader)
    await cluster.node(leader).execute.put({ v })
  }
  const valuesAt = async (id: number) => (await cluster.node(id).barrier(), valuesIn(cluster.node(id)))
  return { ...cluster, upgrade, put, valuesAt }
}

for (const kind of ['table', 'event'] as const)
  t.test(
    `the leader writes no ${kind} that a member would reject, during a widening and a narrowing`,
    async (t) => {
      const { upgrade, put, valuesAt, logged } = await quorum(t, holding(kind, plans('paid', 'trial')))
      await put(3, paid)
      await upgrade(1, holding(kind, plans('paid')))
      await t.rejects(put(3, trial), pending)
      await put(3, paid)
      for (const id of [2, 3]) await upgrade(id, holding(kind, plans('paid')))
      await upgrade(1, holding(kind, plans('paid', 'trial')))
      await t.rejects(put(1, trial), pending)
      for (const id of [2, 3]) await upgrade(id, holding(kind, plans('paid', 'trial')))
      await put(1, trial)
      for (const id of [1, 2, 3]) t.same(await valuesAt(id), [paid, paid, trial])
      t.same(logged, [])
    },
  )

t.test("an old leader cannot write a renamed field, and can omit another member's new default", async (t) => {
  const version = (item: z.ZodRawShape, more: z.ZodRawShape) =>
    holding('table', z.object({ items: z.set(z.object(item)), ...more }))
  const { upgrade, put, valuesAt } = await quorum(t, version({ banned: flag }, {}))
  await put(3, { items: new Set([{}]) })
  await upgrade(
    1,
    version({ blocked: renamedFrom('banned', flag) }, { plan: z.enum(['paid']).default('paid') }),
  )
  await t.rejects(put(3, { items: new Set([{ banned: true }]) }), pending)
  await put(3, { items: new Set() })
  t.match(await valuesAt(1), [{ plan: 'paid' }, { plan: 'paid' }])
})

t.test('a pipe is declared node by node, under either leader', async (t) => {
  const length = text.transform((each) => each.length)
  const [before, after] = [holding('table', length, output), holding('table', length.pipe(z.int()), output)]
  const { upgrade, put, valuesAt, logged } = await quorum(t, before)
  await put(3, 'a')
  await upgrade(1, after)
  for (const leader of [3, 1, 2]) await put(leader, 'ab')
  for (const id of [1, 2, 3]) t.same(await valuesAt(id), [1, 2, 2, 2])
  for (const id of [2, 3]) await upgrade(id, after)
  t.same([await valuesAt(3), logged], [[1, 2, 2, 2], []])
})

t.test('a member does not start with a misfit that was written while it was down', async (t) => {
  const { node, open: start, put } = await quorum(t, holding('event', plans('paid', 'trial')))
  await put(3, paid)
  await node(1).close()
  await put(3, trial)
  const failure = await start(1, holding('event', plans('paid'))).then(
    (store) => store.failed,
    (error: unknown) => error,
  )
  t.match(failure, { message: /r\.v\.\* is stored as another string.*at offset 2/ })
})

t.test('a member starts with a misfit that the cluster has repaired while it was down', async (t) => {
  const version = (v: z.ZodType): Any => {
    const r = table(1, { id: z.int(), v }, { key: 'id' })
    return { r, put: command({ r }, { v }, (tx, input) => tx.r.set({ id: 0, ...input })) }
  }
  const { node, upgrade, put, valuesAt } = await quorum(t, version(text))
  await put(3, 'Ann')
  await valuesAt(1)
  await put(3, 'Bob')
  await valuesAt(1)
  await node(1).close()
  await put(3, 'ann')
  await upgrade(1, version(text.toLowerCase()))
  t.same(await valuesAt(1), ['ann'])
})

t.test(
  'a misfit of a leader that knows no types stops no node, and is not recorded as checked',
  async (t) => {
    const version = (): Any => {
      const r = table(1, { id: z.int(), v: text.trim() }, { key: 'id' })
      const e = event(2, { v: text }).changes({ r }, (tx, { v }) => tx.r.set({ id: tx.r.size, v }))
      return { r, e, put: command({ e }, e.fields, (tx, input) => tx.e(input)) }
    }
    const { node, open: start, upgrade, put, logged, peers } = await quorum(t, ofLastRelease(version()))
    await put(3, 'a')
    await upgrade(1, version())
    await put(3, ' b')
    await put(1, 'c')
    t.match(logged, [{ id: 1, code: 'STORE_RULE_VIOLATED', message: /r\.v has text.*in row 1/ }])
    t.equal(node(1).image.r.size, 3)
    await using client: Any = connectStore(version(), { peers, logger: silentLogger })
    const changes = client.changes({ tables: ['r'] })[Symbol.asyncIterator]()
    await t.rejects(changes.next(), unreadable)
    await t.rejects(start(1, version()), { code: 'STORE_DEFINITION_CHANGED', message: /in row 1/ })
  },
)

for (const kind of ['table', 'event'] as const)
  t.test(
    `on a shared log, a wider ${kind} stops no process, and fails the reads of subscribers`,
    async (t) => {
      const shared = new SharedTable(() => 0.5)
      const place = async () => ({ log: sharedOrdering(shared.log(), { listen: '127.0.0.1:0' }) })
      const { logger, warnings } = collecting()
      const history = { history: 'permanent' }
      await using wider = await open(holding(kind, z.enum(['paid', 'trial'])), place, history)
      await wider.execute.put({ v: 'paid' })
      await using older = await open(holding(kind, z.enum(['paid'])), place, { logger, ...history })
      await until(() => inside(older).isReady)
      await sleep(systemClock, 1000)
      const changes = older.changes()[Symbol.asyncIterator]()
      await changes.next()
      for (const v of ['trial', 'trial']) await wider.execute.put({ v })
      await older.execute.put({ v: 'paid' })
      t.match(warnings, [/^STORE_RULE_VIOLATED r\.v is stored as another string/])
      const { value: change } = await changes.next()
      await changes.return()
      t.throws(() => change.records, unreadable)
      await t.rejects(Array.fromAsync(older.history()), unreadable)
      if (kind === 'table') t.throws(() => [...change.rows.r], unreadable)
      else await t.rejects(Array.fromAsync(older.events()), { code: 'STORE_EVENT_UNREADABLE' })
      await wider.barrier()
      t.same(await valuesIn(wider), ['paid', 'trial', 'trial', 'paid'])
    },
  )
