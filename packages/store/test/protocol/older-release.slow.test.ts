// Virtual time.
import { silentLogger as logger, sleep, systemClock as clock, systemRandom as random } from '@quorate/base'
import { rpcTransport } from '@quorate/raft-rpc'
import { until } from '@quorate/testkit'
import { handle, rpcClient, serveRpc } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { nodeOf } from '../../src/api/node-of.ts'
import { command, connectStore, event, openStore, sharedOrdering, table } from '../../src/index.ts'
import { announceCommand, announcementOf, encodeAnnouncement } from '../../src/protocol/announcements.ts'
import { executeApi, servedExecuteApi } from '../../src/protocol/command-api.ts'
import { decodeReplies, encodeRequests, handedOn } from '../../src/protocol/messages/command-messages.ts'
import { decodeLeader, encodeLeaderQuestion } from '../../src/protocol/messages/leader-message.ts'
import { encodeWatchQuestion } from '../../src/protocol/messages/status-message.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { SharedTable } from '../support/shared-table.ts'

const notes = table(1, { id: z.int() }, { key: 'id' })
const noted = event(2, { id: z.int() })
const definition = {
  notes,
  noted,
  put: command({ notes, noted }, notes.fields, (tx, note) => (tx.notes.set(note), tx.noted(note), note.id)),
  count: command({ notes }, {}, (tx) => tx.notes.size),
}
const peers = { 1: 'node-1', 2: 'node-2', 3: 'node-3' }
const advice = /runs a release of Quorate before 0\.13.*to 0\.13 first, or stop them all/
const notSent = { code: 'STORE_UPGRADE_PENDING', message: advice, details: { reason: 'older-release' } }
const raftApis = rpcTransport({ peers: new Map(), connect: () => undefined as never }).handlers.map(
  ({ api }) => api,
)

/** Execute, as a release whose newest version is `newest` has it. */
const executeUpTo = (newest: number) => ({
  ...servedExecuteApi,
  versions: servedExecuteApi.versions.slice(0, newest + 1),
})

/** With `twoVoters`, a current voter beside an older one is no majority. */
const twoVoters = { peers: { 1: peers[1], 2: peers[2] } }

/** Three voters by default. Node 1 leads, behind a stand-in that passes every request on, and lists Execute up to the version `newest`. */
async function setUp(t: Test, newest: number, options: { peers?: object; history?: string } = {}) {
  const parts = new AsyncDisposableStack()
  t.teardown(() => parts.disposeAsync())
  const path = t.testdir()
  const network = memoryNetwork()
  const connect = (address: string) =>
    parts.use(rpcClient({ transport: network.transport('other'), address, clock, random }))
  const hidden = connect('hidden')
  const standIn = async (version: number) => {
    const handlers = [...raftApis, executeUpTo(version)].map((api: Any) =>
      handle(api, (request) => hidden.request(api.key === executeApi.key ? executeApi : api, request)),
    )
    return parts.use(
      await serveRpc({ transport: network.transport('stand-in'), address: peers[1], handlers }),
    )
  }
  let server = await standIn(2)
  const replace = async (version: number): Promise<void> => {
    await server.close()
    server = await standIn(version)
  }
  const open = async (host: string, own: object = {}): Promise<Any> =>
    parts.use(
      await openStore(definition, {
        peers,
        transport: network.transport(host),
        logger,
        ...(options as object),
        ...own,
      }),
    )
  const nodes = await Promise.all(
    Object.keys(options.peers ?? peers)
      .map(Number)
      .map((id) =>
        open(`host-${id}`, {
          id,
          path: `${path}/${id}`,
          ...(id === 1
            ? { listen: 'hidden' }
            : { clientListeners: [{ listen: `relay-${id}`, transport: network.transport(`host-${id}`) }] }),
        }),
      ),
  )
  await nodes[1].members.transferLeadership(2)
  await replace(newest)
  await sleep(clock, 2_000)
  await nodes[1].members.transferLeadership(1)
  await sleep(clock, 1_000)
  return {
    nodes,
    network,
    open,
    connect,
    client: (...addresses: string[]) =>
      parts.use(
        connectStore(definition, { peers: addresses, transport: network.transport('client'), logger }),
      ),
    replace,
  }
}

async function failsAtOnce(t: Test, call: Promise<unknown>, expected: object): Promise<void> {
  const startMs = clock.now()
  await t.rejects(call, expected as Error)
  t.ok(clock.now() - startMs < 1_000, 'at once')
}

t.test('each command of an older caller gets a failure that names both ways to upgrade', async (t) => {
  const { connect, nodes } = await setUp(t, 2)
  await nodes[0].members.transferLeadership(2)
  const clusterId = Buffer.from('store')
  const input = nodeOf(nodes[1], 'test').engine.encodeInput('put', { id: 1 })
  for (const api of [executeUpTo(0), executeUpTo(1)]) {
    const send = async (message: Uint8Array) =>
      (await connect(peers[2]).request(api, { clusterId, message })).message
    const { term } = decodeLeader(await send(encodeLeaderQuestion()))!
    const request = { term, session: { id: 1, bornAt: 0 }, acknowledged: 0, command: 'put', input }
    const refused = { kind: 'failed', code: 'STORE_NOT_AUTHORIZED', message: advice }
    t.match(
      decodeReplies(await send(encodeRequests(Array.from([0, 1], (sequence) => ({ ...request, sequence }))))),
      [refused, refused],
    )
    const relayed = handedOn(encodeRequests([{ ...request, sequence: 2 }]), {
      principal: 'User:ann',
      remoteAddress: 'client',
    })
    for (const message of [encodeWatchQuestion(), relayed])
      await t.rejects(send(message), { code: 'RPC_UNSUPPORTED_VERSION', message: advice })
  }
  t.equal(await nodes[1].execute.count({}), 0)
})

t.test(
  'current voters take the leadership from the only older one, and fail no command meanwhile',
  async (t) => {
    const { nodes, client, open } = await setUp(t, 1)
    const callers = [
      nodes[1],
      nodes[2],
      await open('observer'),
      client(...Object.values(peers)),
      client('relay-2'),
    ]
    const isOlderLeading = () => nodes[0].members.view().leaderId === 1
    for (const id of [1, 2, 3]) {
      await until(() => !isOlderLeading())
      const transfer = nodes[1].members.transferLeadership(1).catch(() => undefined)
      await until(isOlderLeading)
      t.same(await Promise.all(callers.map((each) => each.execute.put({ id }))), Array(5).fill(id))
      await transfer
    }
    await sleep(clock, 1_000)
    t.match(await nodes[1].status(), { ready: true, problems: [] })
  },
)

t.test('a current voter that has failed still counts towards that majority', async (t) => {
  const { nodes } = await setUp(t, 1)
  await nodes[1].members.transferLeadership(3)
  await sleep(clock, 1_000)
  await nodes[2].close()
  await nodes[0].members.transferLeadership(1)
  t.equal(await nodes[1].execute.put({ id: 1 }), 1)
  t.equal(nodes[1].members.view().leaderId, 2)
})

t.test(
  'under an older leader, a node fails its commands and is not ready, until another leads',
  async (t) => {
    const { nodes, open } = await setUp(t, 1, twoVoters)
    const observer = await open('observer')
    await sleep(clock, 1_000)
    const problem = {
      code: 'STORE_UPGRADE_PENDING',
      message: advice,
      details: { reason: 'older-release', nodeId: 1 },
    }
    for (const node of [nodes[1], observer]) {
      await failsAtOnce(t, node.execute.put({ id: 1 }), notSent)
      t.match(await node.status(), { ready: false, problems: [problem] })
    }
    await nodes[0].members.transferLeadership(2)
    await sleep(clock, 1_000)
    for (const node of [nodes[1], observer]) {
      t.equal(await node.execute.count({}), 0)
      t.match(await node.status(), { ready: true, problems: [] })
    }
  },
)

t.test('a leader that has become silent is not taken for an older one', async (t) => {
  const { nodes, network } = await setUp(t, 1, twoVoters)
  await t.rejects(nodes[1].execute.put({ id: 1 }), notSent)
  network.partition(['stand-in', 'other', 'host-1'], ['host-2'])
  await sleep(clock, 5_000)
  await t.rejects(nodes[1].execute.put({ id: 2 }), { code: 'STORE_NO_LEADER' })
  t.notOk((await nodes[1].status()).problems.some(({ code }: Any) => code === 'STORE_UPGRADE_PENDING'))
})

t.test(
  'on a shared log, a node whose command has met an older leader is not ready, until another leads',
  async (t) => {
    await using parts = new AsyncDisposableStack()
    const network = memoryNetwork()
    const transport = network.transport('host')
    const shared = new SharedTable(() => 0)
    const open = async (own: object) =>
      parts.use(
        await openStore(definition, { log: sharedOrdering(shared.log(), { transport, ...own }), logger }),
      )
    const hidden = parts.use(rpcClient({ transport, address: 'hidden', clock, random }))
    const api = executeUpTo(1)
    parts.use(
      await serveRpc({
        transport,
        address: 'older',
        handlers: [handle(api, (request) => hidden.request(api, request))],
      }),
    )
    const leader = await open({ listen: 'hidden', address: 'older' })
    await leader.execute.put({ id: 1 })
    const node = await open({ listen: 'current' })
    await failsAtOnce(t, node.execute.put({ id: 2 }), notSent)
    t.match(await node.status(), {
      ready: false,
      problems: [{ code: 'STORE_UPGRADE_PENDING', message: advice }],
    })
    await leader.close()
    await sleep(clock, 2_000)
    t.equal(await node.execute.count({}), 1)
    t.match(await node.status(), { ready: true, problems: [] })
  },
)

t.test('a client fails at once if the leader is older, or if it knows only older nodes', async (t) => {
  const { client, nodes } = await setUp(t, 1, twoVoters)
  const clients = [client(peers[1]), client(peers[2]), client('relay-2'), client(peers[1], peers[2])]
  for (const each of clients) await failsAtOnce(t, each.execute.put({ id: 1 }), notSent)
  const unreachable = { code: 'STORE_UNREACHABLE', message: advice }
  await failsAtOnce(t, clients[0]!.read.count({}), unreachable)
  await failsAtOnce(t, Array.fromAsync(clients[0]!.changes({ tables: ['notes'] })), unreachable)
  await nodes[0].members.transferLeadership(2)
  await sleep(clock, 1_000)
  for (const each of clients.slice(1)) t.equal(await each.execute.count({}), 0)
})

t.test('one older node among current ones fails no client', async (t) => {
  const { client, nodes, replace } = await setUp(t, 2, { history: 'permanent' })
  const earlier = client(...Object.values(peers))
  await earlier.execute.put({ id: 1 })
  await nodes[0].members.transferLeadership(2)
  await replace(1)
  await sleep(clock, 2_000)
  t.equal(await earlier.execute.put({ id: 2 }), 2, 'also if it has the address of the last leader')
  const fresh = () => client(...Object.values(peers))
  t.equal(await fresh().execute.put({ id: 3 }), 3)
  t.equal(await fresh().read.count({}), 3)
  t.match(await fresh().status(), { nodeId: 2, ready: true })
  t.equal((await fresh().members.list()).length, 3)
  for (const stream of [fresh().events(), fresh().subscribe(), fresh().changes({ tables: ['notes'] })]) {
    const iterator = stream[Symbol.asyncIterator]()
    t.match(await iterator.next(), { done: false })
    await iterator.return?.()
  }
  await sleep(clock, 12_000)
  t.match((await nodes[1].status()).problems, [
    { code: 'STORE_VOTER_AWAY', message: advice, details: { nodeId: 1 } },
  ])
})

t.test('the stored announcement of an older member blocks nothing', async (t) => {
  const { nodes, open } = await setUp(t, 2)
  await nodes[2].close()
  const leader = nodeOf(nodes[0], 'test')
  const outline = JSON.stringify(leader.engine.outline)
  for (const nodeId of [3, 7])
    await leader.commands.call(announceCommand, encodeAnnouncement({ nodeId, outline }), () => undefined)
  const node = await open('observer', { history: 'permanent' })
  await until(() => node.historyStart !== undefined)
  await node.execute.put({ id: 1 })
  await using _consumer = await node.consume('keyed', {}, () => undefined, { key: () => 'key' })
  await t.resolves(node.consumers.pause('keyed'))
  await t.rejects(
    node.purge(),
    { code: 'STORE_PURGE_INCOMPLETE' },
    'a purge begins, and waits for the absent voter',
  )
})

t.test(
  'a member announces the features without which a leader of release 0.13 takes it for an older one',
  async (t) => {
    t.same(JSON.parse(announcementOf(engineOf(definition))).features, [
      'history',
      'online-migration',
      'stored-tags',
      'consumer-options',
    ])
  },
)
