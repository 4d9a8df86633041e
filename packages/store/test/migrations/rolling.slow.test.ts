// Virtual time.
import { setTimeout } from 'node:timers/promises'
import { errorCode } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { command, event, migration, openStore, type Store, table, value } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { threePlaces } from '../programs/everywhere.ts'
import { inside } from '../support/inside.ts'

const before = { id: z.string(), visits: z.string() }
const ticks = value(3, z.int(), 0)
const tick = command({ ticks }, {}, (tx) => tx.ticks.set(tx.ticks.get() + 1))

/** An event writes the table, so that the new definition has to fold old events before the migration has run. */
function older() {
  const users = table(1, before, { key: 'id' })
  const Visited = event(2, { id: z.string() }).changes({ users }, (tx, { id }) =>
    tx.users.set({ id, visits: `${Number(tx.users.get(id)?.visits ?? 0) + 1}` }),
  )
  return {
    users,
    Visited,
    ticks,
    tick,
    visit: command({ Visited }, Visited.fields, (tx, row) => tx.Visited(row)),
  }
}

function newer() {
  const migrations = [migration(before, ({ id, visits }) => ({ id, visits: Number(visits) }))]
  const users = table(1, { id: z.string(), visits: z.int() }, { key: 'id', index: ['visits'], migrations })
  const Visited = event(2, { id: z.string() }).changes({ users }, (tx, { id }) =>
    tx.users.set({ id, visits: (tx.users.get(id)?.visits ?? 0) + 1 }),
  )
  return {
    users,
    Visited,
    ticks,
    tick,
    visit: command({ Visited }, Visited.fields, (tx, row) => tx.Visited(row)),
  }
}

async function whenUpgraded(call: () => Promise<unknown>): Promise<unknown> {
  for (; ; await setTimeout(20)) {
    try {
      return await call()
    } catch (error) {
      if (errorCode(error) !== 'STORE_UPGRADE_PENDING') throw error
    }
  }
}

t.test('a migration waits for the last member; until then, a node can be rolled back', async (t) => {
  const { path, peers } = await threePlaces(t)
  const errors: unknown[] = []
  const logger = {
    debug() {},
    info() {},
    warn() {},
    error: (...logged: unknown[]) => void errors.push(logged),
  }
  const nodes = new Map<number, Store<Any>>()
  const start = async (id: number, definition: Any): Promise<Any> => {
    await nodes.get(id)?.close()
    const options = {
      path: `${path}/${id}`,
      id,
      peers,
      logger,
      auditIntervalMs: 20,
    }
    const node = await openStore(definition, options)
    nodes.set(id, node)
    return node
  }
  await using _ = {
    [Symbol.asyncDispose]: async () =>
      void (await Promise.all([...nodes.values()].map((node) => node.close()))),
  }
  const [, , three] = await Promise.all([1, 2, 3].map((id) => start(id, older())))
  await three.execute.visit({ id: 'ann' })
  await three.members.transferLeadership(3)
  await nodes.get(1)?.barrier()
  await nodes.get(1)?.snapshot()

  let one = await start(1, newer())
  await three.execute.visit({ id: 'ann' })
  await three.execute.visit({ id: 'bob' })
  await one.barrier()
  t.same(
    [...one.image.users.by('visits')],
    [
      { id: 'bob', visits: 1 },
      { id: 'ann', visits: 2 },
    ],
    'a canary reads new rows',
  )
  await t.rejects(one.execute.visit({ id: 'ann' }), { code: 'STORE_UPGRADE_PENDING' })
  await t.rejects(one.snapshot(), 'the older definition could not load it')
  await three.members.transferLeadership(1)
  await t.rejects(three.execute.visit({ id: 'ann' }), { code: 'STORE_UPGRADE_PENDING' })
  await three.execute.tick()
  await three.members.transferLeadership(3)

  one = await start(1, older())
  await one.execute.visit({ id: 'ann' })
  t.same(one.image.users.get('ann'), { id: 'ann', visits: '3' }, 'after the rollback')

  for (const id of [1, 2, 3]) one = await start(id, newer())
  await whenUpgraded(() => one.execute.visit({ id: 'bob' }))
  await start(2, newer())
  for (const node of nodes.values()) {
    await node.barrier()
    t.strictSame(
      [...(node as Any).image.users],
      [
        { id: 'ann', visits: 3 },
        { id: 'bob', visits: 2 },
      ],
    )
    t.equal(inside(node).stateHash, inside(one).stateHash)
  }
  t.notMatch(JSON.stringify(errors), /STORE_STATE_/)
})
