// Virtual time.
import { freeAddress } from '@quorate/base/testing'
import { type Transport, TransportError } from '@quorate/transport'
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, event, openStore, table } from '../../src/index.ts'
import { tcp } from '@quorate/transport-tcp'

const notes = table(1, { id: z.int() }, { key: 'id' })
const Noted = event(2, { id: z.int() }, { tags: () => ['notes'] })
const definition = {
  notes,
  Noted,
  note: command({ notes, Noted }, { id: z.int() }, (tx, { id }) => {
    tx.notes.set({ id })
    tx.Noted({ id })
  }),
  count: command({ notes }, {}, (tx) => [...tx.notes].length),
}

/** Reaches only the address `proxy`, where each connection goes to the next of `targets` that accepts it. */
function behindProxy(targets: readonly string[], dialled = new Set<string>()): Transport {
  const transport = tcp()
  let next = 0
  return {
    ...transport,
    async connect(address, options) {
      dialled.add(address)
      if (address === 'proxy')
        for (const _ of targets) {
          const connection = await transport
            .connect(targets[next++ % targets.length]!, options)
            .catch(() => undefined)
          if (connection !== undefined) return connection
        }
      throw new TransportError('TRANSPORT_UNREACHABLE', `no route to ${address}`)
    },
  }
}

t.test(
  'a client that reaches only a proxy writes, reads and subscribes through changes of leader',
  async (t) => {
    const [path, ids] = [t.testdir(), [1, 2, 3]]
    const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
    const targets = await Promise.all(ids.map(() => freeAddress()))
    const open = (id: number) =>
      openStore(definition, {
        id,
        peers,
        history: 'permanent',
        path: `${path}/${id}`,
        clientListeners: [{ listen: targets[id - 1]! }],
      })
    const nodes = await Promise.all(ids.map(open))
    t.teardown(() => Promise.all(nodes.map((node) => node.close())))
    const dialled = new Set<string>()
    await using client = connectStore(definition, {
      peers: ['proxy'],
      transport: behindProxy(targets, dialled),
    })
    const events = client.subscribe({ tags: ['notes'], after: 0 })[Symbol.asyncIterator]()
    for (let id = 1; id <= 5; id++) {
      await client.execute.note({ id })
      t.equal(await client.read.count({}), id)
      t.same((await events.next()).value.data, { id })
      const leader = (await client.members.list()).find(({ isLeader }) => isLeader)!.id
      await nodes[leader - 1]!.close()
      await nodes[leader % 3]!.barrier()
      nodes[leader - 1] = await open(leader)
      await nodes[leader - 1]!.barrier()
    }
    await events.return?.()
    t.same([...dialled], ['proxy'])
  },
)

t.test(
  'a client writes through the published port of a store without peers, but obeys `advertised`',
  async (t) => {
    const [listen, other] = [await freeAddress(), await freeAddress()]
    const clientListeners = [{ listen }, { listen: other, advertised: 'proxy' }]
    await using _store = await openStore(definition, { path: t.testdir(), clientListeners })
    await using published = connectStore(definition, { peers: ['proxy'], transport: behindProxy([listen]) })
    await published.execute.note({ id: 1 })
    const transport = tcp()
    const dialled: string[] = []
    const connect: Transport['connect'] = (address) => (dialled.push(address), transport.connect(other))
    await using direct = connectStore(definition, { peers: [other], transport: { ...transport, connect } })
    t.equal(await direct.execute.count({}), 1)
    t.same(dialled, [other, 'proxy'])
  },
)
