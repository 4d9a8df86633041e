// Virtual time.
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, type MemberOptions, openStore, table } from '../../../src/index.ts'

const users = table(1, { id: z.int(), name: z.string() }, { key: 'id' })
const rename = command({ users }, users.fields, (tx, user) => tx.users.set(user))
const definition = { users, rename }
const peers = { 1: 'one', 2: 'two', 3: 'three' }

t.test('a client adds a voter, removes another, and transfers leadership to the new one', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const open = (id: number, more: Partial<MemberOptions> = {}) =>
    openStore(definition, {
      path: `${path}/${id}`,
      id,
      peers,
      transport: network.transport(`node ${id}`),
      ...more,
    })
  const nodes = await Promise.all([open(1), open(2), open(3)])
  await using client = connectStore(definition, { peers, transport: network.transport('client') })
  t.same(
    (await client.members.list()).map(({ id, isVoter }) => [id, isVoter]),
    [1, 2, 3].map((id) => [id, true]),
  )
  await t.rejects(client.members.add(4, 'four'), { code: 'STORE_MEMBERS_REFUSED', message: /start it first/ })

  const four = await open(4, { start: 'join', listen: 'four' })
  t.teardown(() => Promise.all([...nodes, four].map((node) => node.close())))
  await client.members.add(4, 'four')
  await client.members.remove(2)
  const voters = async () => (await client.members.list()).filter(({ isVoter }) => isVoter)
  t.same(
    (await voters()).map(({ id }) => id),
    [1, 3, 4],
  )
  t.equal(await client.members.transferLeadership(4), 4)
  t.ok((await voters())[2]!.isLeader)
  await t.rejects(client.members.remove(2), { code: 'STORE_MEMBERS_REFUSED' })
  await client.execute.rename({ id: 1, name: 'ann' })
})

t.test('a closed client sends no more membership requests', async (t) => {
  const transport = memoryNetwork().transport('client')
  const client = connectStore(definition, { peers, transport })
  const asked = client.members.list()
  asked.catch(() => undefined)
  await client.close()
  await t.rejects(asked, { code: 'STORE_CLOSED' })
})
