// Virtual time.
import { rm } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, type MemberOptions, openStore, recoverStore, type Store, table } from '../../src/index.ts'

const users = table(1, { id: z.int(), name: z.string() }, { key: 'id' })
const add = command({ users }, users.fields, (tx, user) => tx.users.set(user))
const definition = { users, add }
const peers = { 1: 'one', 2: 'two', 3: 'three' }
type Id = keyof typeof peers

/** Three nodes with a user, two of which then lose their disks. */
async function loseTwoDisks(
  path: string,
): Promise<(id: Id, options?: Partial<MemberOptions>) => Promise<Store<typeof definition>>> {
  const network = memoryNetwork()
  const open = (id: Id, options: Partial<MemberOptions> = {}): Promise<Store<typeof definition>> =>
    openStore(definition, {
      path: `${path}/${id}`,
      id,
      peers,
      transport: network.transport(peers[id]),
      ...options,
    })
  const nodes = await Promise.all([open(1), open(2), open(3)])
  await nodes[0].execute.add({ id: 1, name: 'ann' })
  for (const node of nodes) await node.barrier()
  for (const node of nodes) await node.close()
  for (const id of [2, 3]) await rm(`${path}/${id}`, { recursive: true })
  return open
}

t.test('two empty disks of three begin nothing while the third node lives, which can be saved', async (t) => {
  const path = t.testdir()
  const open = await loseTwoDisks(path)
  const empty = await Promise.all([open(2), open(3)])
  // They have each other's pre-votes before node 1 responds.
  await delay(5_000)
  const nodes = [await open(1), ...empty]
  await delay(20_000)
  for (const node of nodes) {
    await t.rejects(node.execute.add({ id: 2, name: 'eve' }), { code: /STORE_(NO_LEADER|OUTCOME_UNKNOWN)/ })
  }
  for (const node of nodes) await node.close()

  await recoverStore({ path: `${path}/1`, reason: 'two disks were formatted', acceptDataLoss: true })
  for (const id of [2, 3]) await rm(`${path}/${id}`, { recursive: true })
  const saved = await open(1)
  for (const id of [2, 3] as const) {
    const node = await open(id, { start: 'join' })
    await node.members.join()
    t.same([...node.image.users], [{ id: 1, name: 'ann' }])
    nodes[id - 1] = node
  }
  await saved.close()
  await nodes[1]!.execute.add({ id: 2, name: 'bob' })
  for (const node of nodes.slice(1)) await node.close()
})

t.test(
  'a node that two empty disks left out of their list does not follow them, and keeps its data',
  async (t) => {
    const path = t.testdir()
    const open = await loseTwoDisks(path)
    const fewer = { peers: { 2: peers[2], 3: peers[3] } }
    const [two, three] = await Promise.all([open(2, fewer), open(3, fewer)])
    await until(() => two.members.view().leaderId !== undefined)
    await two.execute.add({ id: 2, name: 'eve' })
    const one = await open(1)
    await t.rejects(one.execute.add({ id: 3, name: 'bob' }), { code: /STORE_(NO_LEADER|OUTCOME_UNKNOWN)/ })
    for (const node of [one, two, three]) await node.close()
  },
)
