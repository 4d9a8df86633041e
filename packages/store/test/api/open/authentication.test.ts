// Virtual time.
import { scramCredential, scramLogin, scramMechanism } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, openStore, table } from '../../../src/index.ts'

const mechanism = 'SCRAM-SHA-256'
const notes = table(1, { name: z.string() }, { key: 'name' })
const write = command({ notes }, notes.fields, (tx, note) => tx.notes.set(note))
const definition = { notes, write }

t.test('nodes that require authentication form a store, and serve no other callers', async (t) => {
  const credential = await scramCredential(mechanism, 'secret', { iterations: 4_096 })
  const nodes = new Map([1, 2, 3].map((id) => [`User:node-${id}`, id]))
  const authentication = {
    mechanisms: [
      scramMechanism({
        mechanism,
        credentialOf: (user) => (nodes.has(`User:${user}`) || user === 'alice' ? credential : undefined),
      }),
    ],
  }
  const login = (user: string) => scramLogin({ user, password: 'secret', mechanism })
  const network = memoryNetwork()
  const peers = { 1: 'one', 2: 'two', 3: 'three' }
  const directory = t.testdir()
  const opened = await Promise.all(
    [1, 2, 3].map((id) =>
      openStore(definition, {
        id,
        peers,
        path: `${directory}/${id}`,
        transport: network.transport(`node ${id}`),
        credentials: login(`node-${id}`),
        authentication,
        nodeOf: (principal) => nodes.get(principal),
      }),
    ),
  )
  t.teardown(() => Promise.all(opened.map((store) => store.close())))

  const transport = network.transport('client')
  await using alice = connectStore(definition, { peers, transport, credentials: login('alice') })
  await alice.execute.write({ name: 'first' })
  await using stranger = connectStore(definition, { peers, transport })
  await t.rejects(stranger.execute.write({ name: 'second' }), { code: 'STORE_NO_LEADER' })
})
