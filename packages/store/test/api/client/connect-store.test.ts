// Virtual time.
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, openStore, refuse, table } from '../../../src/index.ts'

const counters = table(1, { name: z.string(), value: z.int() }, { key: 'name' })
const add = command({ counters }, { name: z.string(), by: z.int() }, (tx, { name, by }) => {
  const value = (tx.counters.get(name)?.value ?? 0) + by
  if (value < 0) return refuse('below-0', { value })
  tx.counters.set({ name, value })
  return value
})
const read = command({ counters }, { name: z.string() }, (tx, { name }) => tx.counters.get(name)?.value)
const definition = { counters, add, read }
const peers = { 1: 'one', 2: 'two', 3: 'three' }

t.test('a client calls commands, reads the latest state, and survives the loss of the leader', async (t) => {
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
  t.equal(await client.execute.add({ name: 'a', by: 2 }), 2)
  t.match(await client.attempt.add({ name: 'a', by: -3 }), { code: 'below-0', details: { value: -1 } })
  await t.rejects(client.execute.add({ name: 'a', by: 0.5 }), { code: 'STORE_INPUT_INVALID' })

  const members = await nodes[0]!.members.list()
  const leader = members.findIndex(({ isLeader }) => isLeader)
  await nodes[leader]!.close()
  const added = await Promise.all(Array.from({ length: 100 }, () => client.execute.add({ name: 'a', by: 1 })))
  t.same(
    added,
    Array.from({ length: 100 }, (_, i) => i + 3),
  )
  t.equal(await client.execute.read({ name: 'a' }), 102)
})

t.test('a client that finds no node fails in time, and a closed one immediately', async (t) => {
  const transport = memoryNetwork().transport('client')
  await using client = connectStore(definition, { peers, transport })
  await t.rejects(client.execute.read({ name: 'a' }), { code: 'STORE_NO_LEADER' })
  const waiting = client.execute.read({ name: 'a' })
  waiting.catch(() => undefined)
  await client.close()
  await t.rejects(waiting, { code: 'STORE_CLOSED' })
  await t.rejects(client.execute.read({ name: 'a' }), { code: 'STORE_CLOSED' })
  t.throws(() => connectStore(definition, { peers: {} }), TypeError)
})

t.test('a client stays with the configured cluster, or with the first one that it met', async (t) => {
  const path = t.testdir()
  const transport = memoryNetwork().transport()
  const open = (clusterId: string) =>
    openStore(definition, {
      path: `${path}/${clusterId}`,
      id: 1,
      peers: { 1: clusterId },
      clusterId,
      transport,
    })
  await using first = await open('first')
  await using second = await open('second')
  await using told = connectStore(definition, { peers: ['first', 'second'], transport, clusterId: 'second' })
  await told.execute.add({ name: 'a', by: 1 })
  t.same([first.image.counters.size, second.image.counters.size], [0, 1])

  await using untold = connectStore(definition, { peers: ['first', 'second'], transport })
  t.equal(await untold.read.read({ name: 'a' }), undefined)
  await first.close()
  await t.rejects(untold.read.read({ name: 'a' }), { code: 'STORE_UNREACHABLE' })
})
