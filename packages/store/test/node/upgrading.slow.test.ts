// Virtual time.
import { errorCode } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore, table } from '../../src/index.ts'
import { MemoryQuorum } from '../support/memory-quorum.ts'
import { openOn } from '../support/open-on.ts'

const flags = table(1, { name: z.string(), on: z.boolean() }, { key: 'name' })
const turn = command({ flags }, flags.fields, (tx, flag) => tx.flags.set(flag))
const older = { flags, turn }

const Cleared = event(2, {}).changes({ flags }, (tx) => {
  for (const { name } of tx.flags) tx.flags.delete(name)
})
const clear = command({ Cleared }, {}, (tx) => tx.Cleared({}))
const newer = { flags, turn, Cleared, clear }

t.test('nothing is written that a member cannot fold until it is upgraded', async (t) => {
  const quorum = new MemoryQuorum()
  const one = await openOn(await quorum.open(1), newer)
  const two = await openOn(await quorum.open(2), newer)
  const old = await openOn(await quorum.open(3), older)
  await old.execute.turn({ name: 'dark', on: true })
  // Every node has said by now which program it runs: the leader takes commands in the order in which they come.
  await t.rejects(
    until(() => one.execute.clear()),
    { code: 'STORE_UPGRADE_PENDING' },
  )
  await old.close()
  const upgraded = await openOn(await quorum.open(3), newer)
  await upgraded.execute.turn({ name: 'light', on: true })
  await whenUpgraded(() => upgraded.execute.clear())
  t.equal(upgraded.image.flags.size, 0)
  for (const node of [one, two, upgraded]) await node.close()

  /** Calls again until the others know that all are upgraded. */
  async function whenUpgraded(call: () => Promise<unknown>): Promise<unknown> {
    for (;;) {
      try {
        return await call()
      } catch (error) {
        if (errorCode(error) !== 'STORE_UPGRADE_PENDING') throw error
      }
    }
  }

  /** Calls again until somebody refuses. */
  async function until(call: () => Promise<unknown>): Promise<never> {
    for (;;) await call()
  }
})

t.test('a definition that cannot read the log is rejected with every difference', async (t) => {
  const path = t.testdir()
  const store = await openStore(older, { path })
  await store.execute.turn({ name: 'dark', on: true })
  await store.close()
  const other = table(1, { name: z.string(), on: z.boolean(), by: z.string() }, { key: 'name' })
  const message = /flags\.by is new and required/
  await t.rejects(openStore({ flags: other }, { path }), { code: 'STORE_DEFINITION_CHANGED', message })
  const again = await openStore(older, { path })
  t.equal(again.image.flags.size, 1)
  await again.close()
})

t.test(
  'a definition can be rolled back, and what the newer one wrote is there when it returns',
  async (t) => {
    const path = t.testdir()
    const owned = table(1, { ...flags.fields, owner: z.string().default('nobody') }, { key: 'name' })
    const groups = table(3, { name: z.string() }, { key: 'name' })
    const add = command({ flags: owned, groups }, owned.fields, (tx, flag) => {
      tx.flags.set(flag)
      tx.groups.set({ name: flag.name })
    })
    const upgraded = { flags: owned, groups, add }
    const first = await openStore(upgraded, { path })
    await first.execute.add({ name: 'dark', on: false, owner: 'ann' })
    await first.close()
    const back = await openStore(older, { path })
    await back.execute.turn({ name: 'dark', on: true })
    await back.snapshot()
    await back.close()
    const again = await openStore(upgraded, { path })
    t.match([...again.image.flags], [{ name: 'dark', on: true, owner: 'ann' }])
    t.same([...again.image.groups], [{ name: 'dark' }])
    await again.close()
    const other = { flags, other: table(3, { id: z.int() }, { key: 'id' }) }
    await t.rejects(
      openStore(other, { path }),
      { code: 'STORE_DEFINITION_CHANGED' },
      'no id is reused meanwhile',
    )
  },
)

t.test('a node whose events derive different changes is stopped; the others keep running', async (t) => {
  const counts = table(1, { name: z.string(), count: z.int() }, { key: 'name' })
  const program = (by: number) => {
    const Counted = event(2, { name: z.string() }).changes({ counts }, (tx, { name }) =>
      tx.counts.set({ name, count: (tx.counts.get(name)?.count ?? 0) + by }),
    )
    const count = command({ Counted }, { times: z.int() }, (tx, { times }) => {
      for (let i = 0; i < times; i++) tx.Counted({ name: 'a' })
    })
    return { counts, Counted, count }
  }
  const quorum = new MemoryQuorum()
  const one = await openOn(await quorum.open(1), program(1))
  const two = await openOn(await quorum.open(2), program(1))
  const edited = await openOn(await quorum.open(3), program(2))
  for (let i = 0; i < 5; i++) await one.execute.count({ times: 10_000 })
  t.match(await edited.failed, { code: 'STORE_STATE_DIVERGED' })
  await one.execute.count({ times: 1 })
  for (const node of [one, two]) {
    await node.barrier()
    t.equal(node.image.counts.get('a')?.count, 50_001)
  }
  for (const node of [one, two, edited]) await node.close()
})
