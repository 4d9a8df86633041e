// Virtual time.
import { until } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, openStore, table } from '../../../src/index.ts'

const users = table(1, { id: z.int(), name: z.string() }, { key: 'id' })
const add = command({ users }, users.fields, (tx, user) => tx.users.set(user))
const find = command({ users }, { id: z.int() }, (tx, { id }) => tx.users.get(id)?.name)
const definition = { users, add, find }
const peers = { 0: 'zero', 1: 'one', 2: 'two' }

t.test(
  'a client reads what one node has, and what it knows of the others, when the majority is lost',
  async (t) => {
    const path = t.testdir()
    const network = memoryNetwork()
    const open = (id: 0 | 1 | 2) =>
      openStore(definition, {
        path: `${path}/${id}`,
        id,
        peers,
        transport: network.transport(peers[id]),
      })
    const nodes = await Promise.all([open(0), open(1), open(2)])
    await nodes[0].execute.add({ id: 7, name: 'ann' })
    // Who stays has to have heard another leader.
    await nodes[0].members.transferLeadership(0)
    for (const node of nodes) await node.barrier()

    const transport = network.transport('client')
    await using client = connectStore(definition, {
      peers: ['nobody', 'two'],
      transport,
    })
    const { leaderId, members } = await client.view()
    t.same(
      members.map(({ id, address, isVoter, isLeader }) => ({ id, address, isVoter, isLeader })),
      [0, 1, 2].map((id) => ({ id, address: peers[id as 0], isVoter: true, isLeader: id === leaderId })),
    )

    await nodes[0].close()
    await nodes[1].close()
    t.equal(await client.read.find({ id: 7 }), 'ann')
    await t.rejects(client.read.add({ id: 8, name: 'bob' }), { code: 'STORE_READ_ONLY' })
    await until(async () => (await client.view('two')).leaderId === undefined)
    const { nodeId, leaderSilentMs = -1 } = await client.view('two')
    t.equal(nodeId, 2)
    t.ok(leaderSilentMs >= 0)
    t.equal(nodes[2].image.users.size, 1)

    await nodes[2].close()
    await t.rejects(client.read.find({ id: 7 }), { code: 'STORE_UNREACHABLE', message: /two: / })
  },
)

t.test(
  'a node without a directory follows in memory, listens, and serves what else it was given',
  async (t) => {
    const network = memoryNetwork()
    const {
      defineApi,
      handle,
      rpcClient,
      systemClock: clock,
      systemRandom: random,
    } = await import('@quorate/transport')
    const greet = defineApi({
      key: 2_000,
      name: 'Greet',
      versions: [{ request: z.object({}), response: z.object({ text: z.string() }) }],
    })
    await using node = await openStore(definition, {
      path: t.testdir(),
      id: 1,
      peers: { 1: 'one' },
      clusterId: 'here',
      transport: network.transport('one'),
    })
    await node.execute.add({ id: 7, name: 'ann' })
    const follow = (clusterId: string, listen: string) =>
      openStore(definition, {
        peers: { 1: 'one' },
        clusterId,
        listen,
        handlers: [handle(greet, () => ({ text: 'hello' }))],
        transport: network.transport(listen),
      })
    await using follower = await follow('here', 'follower')
    await follower.barrier()
    t.equal(follower.image.users.get(7)?.name, 'ann')
    await t.rejects(follower.members.join(), { code: 'STORE_MEMBERS_REFUSED' })

    await using client = rpcClient({
      transport: network.transport('client'),
      address: 'follower',
      clock,
      random,
    })
    t.same(await client.request(greet, {}), { text: 'hello' })

    await using stranger = await follow('elsewhere', 'stranger')
    await t.rejects(stranger.barrier(), { code: 'STORE_NO_LEADER' })
  },
)
