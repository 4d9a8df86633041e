// Virtual time.
import { inspect } from 'node:util'
import { silentLogger, sleep, systemClock as clock, systemRandom as random } from '@quorate/base'
import { rpcTransport } from '@quorate/raft-rpc'
import { rpcClient, scramCredential, scramLogin, scramMechanism } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, event, openStore, table } from '../../../src/index.ts'

const fields = { id: z.string(), mail: z.string() }
const users = table(1, fields, { key: 'id', unique: ['mail'] })
const Joined = event(2, fields).changes({ users }, (tx, user) => tx.users.set(user))
const definition = {
  users,
  Joined,
  add: command({ users }, fields, (tx, user) => tx.users.set(user)),
  join: command({ Joined }, fields, (tx, user) => tx.Joined(user)),
}

const mechanism = 'SCRAM-SHA-256'
const credential = await scramCredential(mechanism, 'secret', { iterations: 4_096 })
const deleted = new Set<string>()
const credentialOf = (user: string) => (deleted.has(user) ? undefined : credential)
const authentication = { mechanisms: [scramMechanism({ mechanism, credentialOf })], loginLifetimeMs: 20_000 }
const denied = new Set(['User:ann clusterAction'])
const use = () => [{ operation: 'use', resourceType: 'data', resourceName: 'all' }]
const network = memoryNetwork({ latencyMs: 1 })
let hosts = 0
const as = (user: string, password = 'secret') => ({
  transport: network.transport(`host ${hosts++}`),
  credentials: scramLogin({ user, password, mechanism }),
  logger: silentLogger,
})
const peers = { 1: 'one', 2: 'two', 3: 'three' }
const directory = t.testdir()
const nodes = await Promise.all(
  [1, 2, 3].map((id) =>
    openStore(definition, {
      ...as(String(id)),
      id,
      peers,
      path: `${directory}/${id}`,
      history: 'permanent',
      authentication,
      nodeOf: (principal) => Number(principal.slice(5)) || undefined,
      clientListeners: [{ listen: `public ${id}`, authentication }],
      authorization: {
        commandNeeds: use,
        eventNeeds: use,
        rowNeeds: use,
        consumerNeeds: use,
        isAllowed: ({ principal, operation }) => !denied.has(`${principal} ${operation}`),
      },
    }),
  ),
)
t.teardown(() => Promise.all(nodes.map((node) => node.close())))
const first = nodes[0]!
await first.execute.add({ id: 'other-tenant', mail: 'x' })
const leaderId = first.members.view().leaderId!
const refused = { code: 'STORE_NOT_AUTHORIZED' }

t.test('a unique violation names the other row to nodes, and not to clients', async (t) => {
  const duplicate = { id: 'own', mail: 'x' }
  const namesKey = async (call: Promise<unknown>) => {
    const text = inspect(await call.catch((error: unknown) => error), { depth: 9 })
    t.match(text, /STORE_UNIQUE_VIOLATION/)
    return text.includes('other-tenant')
  }
  for (const node of nodes) {
    await node.barrier()
    t.ok(await namesKey(node.execute.add(duplicate)))
    t.notOk(
      await namesKey(node.onBehalfOf({ principal: 'User:ann', remoteAddress: '' }).execute.add(duplicate)),
    )
  }
  for (const address of ['one', 'public 1', 'public 2', 'public 3']) {
    await using ann = connectStore(definition, { ...as('ann'), peers: [address] })
    for (const call of [ann.execute.add, ann.execute.join, ann.read.add])
      t.notOk(await namesKey(call(duplicate)))
    t.notOk(await namesKey(ann.execute.add(duplicate, { idempotencyKey: 'a' })))
  }
})

t.test(
  'a client tries other nodes if the leader refuses a follower, and reports that if it has none',
  async (t) => {
    const id = (leaderId % 3) + 1
    denied.add(`User:${id} describe`)
    t.teardown(() => denied.delete(`User:${id} describe`))
    await using ann = connectStore(definition, { ...as('ann'), peers: [`public ${id}`] })
    const startMs = clock.now()
    await t.rejects(ann.members.list(), { ...refused, message: /the node that forwards.*describe/ })
    const other = (id % 3) + 1
    denied.add(`User:${other} describe`)
    t.teardown(() => denied.delete(`User:${other} describe`))
    await using withBoth = connectStore(definition, {
      ...as('ann'),
      peers: [`public ${id}`, `public ${other}`],
    })
    await t.rejects(withBoth.members.list(), refused)
    t.ok(clock.now() - startMs < 500, 'as soon as every address has refused')
    await using withLeader = connectStore(definition, {
      ...as('ann'),
      peers: [`public ${id}`, `public ${other}`, `public ${leaderId}`],
    })
    t.equal((await withLeader.members.list()).length, 3)
    for (const gapMs of [1, 2, 3, 5]) {
      await using busy = connectStore(definition, {
        ...as('ann'),
        peers: [`public ${id}`, `public ${leaderId}`],
      })
      const lists = Array.from({ length: 20 }, (_, index) =>
        sleep(clock, gapMs * index).then(() => busy.members.list()),
      )
      await t.resolves(Promise.all(lists), 'a late refusal moves no call away from the leader')
    }
  },
)

t.test('a node that is refused says so wherever it lacks a leader', async (t) => {
  for (const [options, message] of [
    [as('ann'), /RPC_NOT_AUTHORIZED.*clusterAction/],
    [as('observer', 'wrong'), /RPC_LOGIN_FAILED/],
    [{ ...as('observer'), id: 7, listen: 'seven', start: 'join', path: `${directory}/7` }, /is not node 7/],
  ] as const) {
    await using node = await openStore(definition, { ...options, peers })
    const expected = { code: 'STORE_NO_LEADER', message }
    await t.rejects(node.barrier(), expected)
    await t.rejects(node.execute.add({ id: 'a', mail: 'a' }), expected)
    await t.rejects(node.members.list(), expected)
    await t.rejects(Array.fromAsync(node.events()), expected)
    t.match((await node.status()).problems, [expected])
  }
})

t.test('a node that is down does not hide that the others refuse a client', async (t) => {
  const expected = { message: /requires authentication/ }
  for (const addresses of [
    ['one', 'down'],
    ['down', 'one'],
  ]) {
    // Either node's failure may be the last before the deadline.
    for (const commandTimeoutMs of [50, 100, 300, 1_000]) {
      await using client = connectStore(definition, {
        transport: as('').transport,
        peers: addresses,
        commandTimeoutMs,
      })
      await t.rejects(client.execute.add({ id: 'a', mail: 'a' }), expected)
      await t.rejects(Array.fromAsync(client.events()), expected)
    }
  }
})

t.test('an observer with a path loads under nodeOf, and cannot speak for a voter', async (t) => {
  await using observer = await openStore(definition, {
    ...as('observer'),
    peers,
    listen: 'observer',
    path: `${directory}/observer`,
  })
  await observer.barrier()
  t.ok(observer.image.users.get('other-tenant'))
  await t.rejects(observer.members.join(), refused)
  const drawn = (await first.members.list()).find(({ id }) => id >= 2 ** 30)!
  for (const node of nodes)
    await t.rejects(node.members.add(drawn.id, 'observer'), {
      code: 'STORE_MEMBERS_REFUSED',
      message: /nodeOf/,
    })

  // A voter whose id looks drawn, and which `peers` does not list.
  const id = 2 ** 30 + 5
  await using voter = await openStore(definition, {
    ...as(String(id)),
    id,
    peers,
    listen: 'late',
    start: 'join',
    path: `${directory}/late`,
    authentication,
  })
  await voter.members.join()
  await using raw = rpcTransport({
    peers: new Map([[1, peers[leaderId as 1]]]),
    connect: (address) => rpcClient({ ...as('observer'), address, clock, random }),
  })
  const fetch = {
    type: 'fetch',
    clusterId: 'store',
    epoch: 0,
    replicaDirectoryId: 'a',
    fetchOffset: 0,
    lastFetchedEpoch: 0,
    highWatermark: 0,
    maxWaitMs: 0,
    readRound: 0,
  } as const
  for (const request of [
    { ...fetch, replicaId: 2 },
    { ...fetch, replicaId: id },
    { type: 'begin-quorum-epoch', clusterId: 'store', epoch: 0, leaderId: id + 1, voterId: 1 } as const,
  ])
    await t.rejects(raw.request(1, request, { timeoutMs: 1_000 }), /is not node/)
  await first.members.remove(id)
  await t.resolves(first.members.add(id, 'late'))
  await first.members.remove(id)
})

t.test('a deleted user works until its login expires', async (t) => {
  await using bob = connectStore(definition, { ...as('bob'), peers: ['public 1'] })
  await bob.view()
  deleted.add('bob')
  await bob.view()
  await sleep(clock, authentication.loginLifetimeMs)
  await t.rejects(bob.view(), /authentication failed/)
})

t.test('a query above its size is refused, and the node continues', async (t) => {
  await using ann = connectStore(definition, { ...as('ann'), peers })
  const tags = Array.from({ length: 10_000 }, (_, index) => `tag ${index}`)
  await t.rejects(async () => Array.fromAsync(ann.events({ tags })), { code: 'STORE_QUERY_INVALID' })
  await t.resolves(Array.fromAsync(ann.events()))
})

t.test('the removal of a right ends a subscription, a consumer and changes', async (t) => {
  await using ann = connectStore(definition, { ...as('ann'), peers })
  const seen: unknown[] = []
  const drain = async (items: AsyncIterable<unknown>) => {
    for await (const item of items) seen.push(item)
  }
  const ends = [ann.subscribe(), ann.changes({ tables: ['users'] })].map((items) =>
    drain(items).catch((error: unknown) => error),
  )
  const consumer = await ann.consume('mail', {}, (each) => void seen.push(each))
  await sleep(clock, 500)
  seen.length = 0
  denied.add('User:ann use')
  await first.execute.join({ id: 'later', mail: 'later' })
  t.match(await Promise.all([...ends, consumer.failed]), [refused, refused, refused])
  t.same(seen, [])
})
