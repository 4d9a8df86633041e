// Virtual time.
import { setTimeout } from 'node:timers/promises'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, migration, openStore, table } from '../../src/index.ts'

const before = { id: z.string(), visits: z.string() }
const oldUsers = table(1, before, { key: 'id' })
const older = { users: oldUsers, put: command({ users: oldUsers }, before, (tx, row) => tx.users.set(row)) }
const migrations = [migration(before, ({ id, visits }) => ({ id, visits: Number(visits) }))]
const users = table(1, { id: z.string(), visits: z.int() }, { key: 'id', migrations })
const newer = { users, put: command({ users }, users.fields, (tx, row) => tx.users.set(row)) }

t.test('a member that is never upgraded blocks a migration only until it is removed', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const peers = { 1: 'one', 2: 'two', 3: 'three' }
  const member = (id: 1 | 2 | 3) => ({
    path: `${path}/${id}`,
    id,
    peers,
    transport: network.transport(peers[id]),
  })
  const nodes = await Promise.all(([1, 2, 3] as const).map((id) => openStore(older, member(id))))
  for (const node of nodes) await node.execute.put({ id: 'ann', visits: '1' })
  for (const node of nodes) await node.close()

  const [one, two] = await Promise.all([openStore(newer, member(1)), openStore(newer, member(2))])
  t.teardown(() => Promise.all([one.close(), two.close()]))
  const put = () =>
    one.execute.put({ id: 'bob', visits: 2 }).then(
      () => 'written',
      ({ code }) => code,
    )
  t.equal(await put(), 'STORE_UPGRADE_PENDING')
  await one.members.remove(3)
  while ((await put()) === 'STORE_UPGRADE_PENDING') await setTimeout(100)
  await two.barrier()
  t.strictSame(
    [...two.image.users],
    [
      { id: 'ann', visits: 1 },
      { id: 'bob', visits: 2 },
    ],
  )
})
