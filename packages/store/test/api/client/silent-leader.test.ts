// Virtual time.
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, openStore, table } from '../../../src/index.ts'

const counters = table(1, { name: z.string(), value: z.int() }, { key: 'name' })
const add = command({ counters }, { name: z.string(), by: z.int() }, (tx, { name, by }) => {
  const value = (tx.counters.get(name)?.value ?? 0) + by
  tx.counters.set({ name, value })
  return value
})
const definition = { counters, add }
const peers = { 1: 'one', 2: 'two', 3: 'three' }

t.test(
  'a client whose leader falls silent finds the next one while it waits, and is served once',
  async (t) => {
    const path = t.testdir()
    const network = memoryNetwork()
    const nodes = await Promise.all(
      ([1, 2, 3] as const).map((id) =>
        openStore(definition, {
          path: `${path}/${id}`,
          id,
          peers,
          transport: network.transport(peers[id]),
        }),
      ),
    )
    t.teardown(() => Promise.all(nodes.map((node) => node.close())))
    await using client = connectStore(definition, { peers, transport: network.transport('client') })
    t.equal(await client.execute.add({ name: 'a', by: 1 }), 1)
    const members = await nodes[0]!.members.list()
    const leader = Object.values(peers)[members.findIndex(({ isLeader }) => isLeader)]!
    const others = Object.values(peers).filter((host) => host !== leader)
    network.partition([leader], [...others, 'client'])
    t.equal(await client.execute.add({ name: 'a', by: 1 }), 2)
    network.heal()
  },
)
