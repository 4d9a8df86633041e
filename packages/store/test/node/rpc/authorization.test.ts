// Virtual time.
import { scramCredential, scramLogin, scramMechanism } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, openStore, type StoreAuthorization, table } from '../../../src/index.ts'

const mechanism = 'SCRAM-SHA-256'
const notes = table(1, { name: z.string() }, { key: 'name' })
const write = command({ notes }, notes.fields, (tx, note) => tx.notes.set(note))
const count = command({ notes }, {}, (tx) => tx.notes.size)
const who = command({}, {}, (_tx, _input, at) => at.principal)
const beat = command({}, {}, (_tx, _input, at) => at.principal, { withFetch: true })
const definition = { notes, write, count, who, beat }

/** Who has what, as `operation resourceName`. Nodes may do what nodes do. */
const rights: Readonly<Record<string, readonly string[]>> = {
  'User:node': ['clusterAction store'],
  'User:broker': ['clusterAction store', 'beat notes'],
  'User:alice': ['write orders', 'count notes', 'who notes'],
}

const authorization: StoreAuthorization = {
  commandNeeds: ({ command, input }) => [
    {
      operation: command,
      resourceType: 'note',
      resourceName: command === 'write' ? (input as { name: string }).name : 'notes',
    },
  ],
  isAllowed: ({ principal, operation, resourceType, resourceName }) =>
    rights[principal]?.includes(`${operation} ${resourceType === 'cluster' ? 'store' : resourceName}`) ===
    true,
}

const credential = await scramCredential(mechanism, 'secret', { iterations: 4_096 })
const authentication = { mechanisms: [scramMechanism({ mechanism, credentialOf: () => credential })] }
const login = (user: string) => scramLogin({ user, password: 'secret', mechanism })
const network = memoryNetwork()
const peers = { 1: 'one', 2: 'two', 3: 'three' }
const directory = t.testdir()

async function open(id: number) {
  const store = await openStore(definition, {
    id,
    peers,
    path: `${directory}/${id}`,
    transport: network.transport(`node ${id}`),
    credentials: login('node'),
    authentication,
    authorization,
  })
  t.teardown(() => store.close())
  return store
}

const nodes = await Promise.all([1, 2, 3].map((id) => open(id)))
const refused = { code: 'STORE_NOT_AUTHORIZED' }

t.test('a client may call what it is authorized for, and is refused immediately otherwise', async (t) => {
  await using alice = connectStore(definition, {
    peers,
    transport: network.transport('client'),
    credentials: login('alice'),
  })
  const calls = [alice.execute.write({ name: 'orders' }), alice.execute.write({ name: 'payments' })]
  const [allowed, denied] = await Promise.allSettled(calls)
  t.equal(allowed?.status, 'fulfilled', 'what is sent together is decided one by one')
  t.match(denied, { status: 'rejected', reason: refused })
  await nodes[0]!.barrier()
  t.equal(await alice.read.count(), 1)
  t.same([await alice.execute.who(), await alice.read.who()], ['User:alice', 'User:alice'])
  await t.rejects(alice.view(), refused)
  await t.rejects(alice.members.remove(3), refused)
  await using bob = connectStore(definition, {
    peers,
    transport: network.transport('client'),
    credentials: login('bob'),
  })
  await t.rejects(bob.read.count(), refused, 'a node that only reads asks too')
})

t.test('a call on behalf of a principal has the permissions of that principal, on each node', async (t) => {
  for (const node of nodes) {
    const alice = node.onBehalfOf({ principal: 'User:alice', remoteAddress: '10.0.0.1:1' })
    await alice.execute.write({ name: 'orders' })
    t.equal(await alice.execute.who(), 'User:alice', 'and the command knows who it is')
    await t.rejects(alice.execute.write({ name: 'payments' }), refused)
    await node.execute.write({ name: 'payments' }).then(
      () =>
        t.equal(
          node.members.view().leaderId,
          node.members.view().nodeId,
          'the leader decides what it wants itself',
        ),
      (error: unknown) => t.match(error, refused),
    )
  }
})

t.test('a command in a fetch is authorized as the fetching principal', async (t) => {
  const follow = (user: string) =>
    openStore(definition, {
      peers,
      transport: network.transport(`observer ${user}`),
      credentials: login(user),
    })
  await using broker = await follow('broker')
  t.equal(await broker.execute.beat(), 'User:broker')
  await using other = await follow('node')
  await t.rejects(other.execute.beat(), refused)
})
