// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { eventually, until } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { backupStore, connectStore, moveStore, openStore, restoreStore } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { idsOf, range, sizable } from '../../support/notes.ts'

function site(t: Test) {
  const path = t.testdir()
  const network = memoryNetwork()
  const options = (name: string, more: object): Any => ({
    path: `${path}/${name}`,
    history: 'permanent',
    logger: silentLogger,
    ...more,
  })
  const voter = (id: number, peers: object) => ({
    id,
    peers,
    transport: network.transport(`n${id}`),
  })
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: ({ code }: Any) => void warnings.push(code) }
  const connect = (peers: string[]) =>
    connectStore(sizable, { peers, transport: network.transport('client'), logger })
  const single = {
    'one voter': () => voter(1, { 1: 'n1' }),
    'a client listener': () => ({ ...voter(1, { 1: 'inner' }), clientListeners: [{ listen: 'n1' }] }),
    'a store without peers': () => ({
      clientListeners: [{ listen: 'n1', transport: network.transport('n1') }],
    }),
  }
  return { path, network, options, voter, warnings, connect, single }
}

for (const kind of ['an unrelated store', 'a restored copy'])
  t.test(`a client stays with its store when ${kind} takes the leader's address`, async (t) => {
    const { path, options, voter, warnings, connect } = site(t)
    const peers = { 1: 'n1', 2: 'n2', 3: 'n3' }
    const nodes = await Promise.all(
      [1, 2, 3].map((id) => openStore(sizable, options(`${id}`, voter(id, peers)))),
    )
    try {
      await using client = connect(['n1'])
      await client.execute.say({ from: 0, bytes: 1 })
      await eventually('node 1 leads', () => client.members.transferLeadership(1).then(() => true))
      await client.execute.say({ from: 1, bytes: 1 })
      t.same(await idsOf(client.events()), [0, 1])
      await backupStore(nodes[0]!, `${path}/backup`)
      await nodes[0]!.close()
      const place = options('other', voter(1, { 1: 'n1' }))
      await using other = await (kind === 'a restored copy'
        ? restoreStore(sizable, `${path}/backup`, place)
        : openStore(sizable, place))
      await other.execute.say({ from: 9, bytes: 1 })
      await client.execute.say({ from: 2, bytes: 1 })
      t.same(await idsOf(client.events()), [0, 1, 2])
      t.equal((await idsOf(other.events())).at(-1), 9)
      t.ok(warnings.includes('STORE_CLUSTER_SPLIT'))
    } finally {
      await Promise.all(nodes.map((node) => node.close()))
    }
  })

for (const kind of ['one voter', 'a client listener', 'a store without peers'] as const)
  t.test(`a client of ${kind} outlasts a restart, and avoids a new directory`, async (t) => {
    const { options, warnings, connect, single } = site(t)
    await using client = connect(['n1'])
    const events = client.subscribe()[Symbol.asyncIterator]()
    for (const from of [0, 1]) {
      await using store = await openStore(sizable, options('first', single[kind]()))
      await store.execute.say({ from, bytes: 1 })
      t.match(await events.next(), { value: { data: { id: from } } })
      await client.execute.put({ id: from, text: '' })
    }
    t.notOk(warnings.includes('STORE_CLUSTER_SPLIT'))

    await using other = await openStore(sizable, options('other', single[kind]()))
    await other.execute.say({ from: 10, count: 8, bytes: 1 })
    const next = events.next()
    await t.rejects(client.execute.say({ from: 18, bytes: 1 }), { code: 'STORE_NO_LEADER' })
    t.ok(warnings.includes('STORE_CLUSTER_SPLIT'))
    await other.close()
    await using back = await openStore(sizable, options('first', single[kind]()))
    await back.execute.say({ from: 2, bytes: 1 })
    t.match(await next, { value: { data: { id: 2 } } })
  })

t.test('a client stays silent when its store grows into a quorum', async (t) => {
  const { options, warnings, connect, single } = site(t)
  await using client = connect(['n1'])
  const changes = client.changes({ tables: ['notes'] })[Symbol.asyncIterator]()
  for (const [id, kind] of (['a store without peers', 'a client listener'] as const).entries()) {
    await using store = await openStore(sizable, options('first', single[kind]()))
    await store.execute.put({ id, text: '' })
    t.match(await changes.next(), { value: { reset: id === 0 } })
    await client.execute.echo({ bytes: 1 })
  }
  t.notOk(warnings.includes('STORE_CLUSTER_SPLIT'))
})

t.test('a client follows a restore, although an observer of the lost quorum responds', async (t) => {
  const { path, network, options, connect, single } = site(t)
  await using first = await openStore(sizable, options('first', single['one voter']()))
  const observing = { peers: { 1: 'n1' }, transport: network.transport('n2') }
  await using observer = await openStore(
    sizable,
    options('observer', { ...observing, clientListeners: [{ listen: 'n2' }] }),
  )
  await using client = connect(['n1', 'n2'])
  await client.execute.say({ from: 0, bytes: 1 })
  await observer.barrier()
  const events = client.subscribe()[Symbol.asyncIterator]()
  await events.next()
  await backupStore(first, `${path}/backup`)
  await first.close()
  await until(() => observer.members.view().members.every(({ isLeader }) => !isLeader))
  await using _ = await restoreStore(sizable, `${path}/backup`, options('restored', single['one voter']()))
  await client.execute.say({ from: 1, bytes: 1 })
  t.match(await events.next(), { value: { data: { id: 1 } } })
})

t.test('a subscription continues in a store that has moved', async (t) => {
  const { options, connect, voter } = site(t)
  await using first = await openStore(sizable, options('first', voter(1, { 1: 'n1' })))
  await using client = connect(['n1', 'n2'])
  await client.execute.say({ from: 0, bytes: 1 })
  const events = client.subscribe()[Symbol.asyncIterator]()
  await events.next()
  await using moved = await moveStore(first, options('moved', voter(2, { 2: 'n2' })))
  await first.close()
  await moved.execute.say({ from: 1, bytes: 1 })
  t.match(await events.next(), { value: { data: { id: 1 } } })
})

t.test('a client follows its peer to the target of a move, while the source still runs', async (t) => {
  const { options, connect, voter } = site(t)
  const peers = { 1: 'n1', 2: 'n2', 3: 'n3' }
  const nodes = await Promise.all(
    [1, 2, 3].map((id) => openStore(sizable, options(`${id}`, voter(id, peers)))),
  )
  try {
    await using client = connect(['n1'])
    await client.execute.say({ from: 0, bytes: 1 })
    for (const node of nodes) await node.barrier()
    for (const node of [client, ...nodes]) t.same(await idsOf(node.events()), [0])
    await nodes[0]!.close()
    await eventually('the others have a leader', () => nodes[1]!.barrier().then(() => true))
    await using moved = await moveStore(nodes[1]!, options('moved', voter(1, { 1: 'n1' })))
    await moved.execute.say({ from: 1, bytes: 1 })
    t.same(await idsOf(client.events()), [0, 1])
  } finally {
    await Promise.all(nodes.map((node) => node.close()))
  }
})

t.test('changes resets in a restored store without peers', async (t) => {
  const { path, options, connect, single } = site(t)
  await using client = connect(['n1'])
  const changes = client.changes({ tables: ['notes'] })[Symbol.asyncIterator]()
  for (const count of [2, 5]) {
    const place = options(`${count}`, single['a store without peers']())
    await using store = await (count === 2
      ? openStore(sizable, place)
      : restoreStore(sizable, `${path}/2.backup`, place))
    await backupStore(store, `${path}/${count}.backup`)
    for (let id = 0; id < count; id++) await store.execute.put({ id, text: `${count}` })
    t.match(await changes.next(), { value: { reset: true, rows: { notes: { length: count } } } })
    await client.execute.echo({ bytes: 1 })
  }
})

t.test('pipelined commands keep their order when a client moves to another store', async (t) => {
  const { path, network, options, single } = site(t)
  const inner = network.transport('client')
  /** While it is set, the test releases each response. */
  let held: (() => void)[] | undefined
  const connect = async (address: string, more: Any) => {
    const connection = await inner.connect(address, more)
    const request = connection.request.bind(connection)
    connection.request = async (...args) => {
      const response = await request(...args)
      if (held !== undefined) await new Promise<void>((resolve) => held!.push(resolve))
      return response
    }
    return connection
  }
  const transport = { connect, listen: inner.listen.bind(inner) }
  const clock = manualClock()
  await using client = connectStore(sizable, { peers: ['n1'], transport, clock, logger: silentLogger })
  await using first = await openStore(sizable, options('first', single['a store without peers']()))
  await client.execute.echo({ bytes: 1 })
  await clock.advance(2_000)
  await backupStore(first, `${path}/backup`)
  await first.close()
  await using other = await restoreStore(
    sizable,
    `${path}/backup`,
    options('other', single['a store without peers']()),
  )
  await other.barrier()

  held = []
  const calls = []
  for (const from of range(20)) {
    calls.push(client.execute.say({ from, bytes: 1 }))
    await sleep(5)
    if (from >= 3) held.shift()?.()
    await sleep(5)
  }
  for (const release of held) release()
  held = undefined
  await Promise.all(calls)
  t.same(await idsOf(other.events()), range(20))
})

t.test('a silent peer does not make the first command in another store time out', async (t) => {
  const { path, network, options, single } = site(t)
  const clock = manualClock()
  const ports = { transport: network.transport('client'), clock, logger: silentLogger }
  let isAsked = false
  const silent = await network.transport('n2').listen('n2', () => new Promise(() => (isAsked = true)))
  t.teardown(() => silent.close())
  await using client = connectStore(sizable, { peers: ['n1', 'n2'], commandTimeoutMs: 500, ...ports })
  await using first = await openStore(sizable, options('first', single['a store without peers']()))
  await client.execute.echo({ bytes: 1 })
  await clock.advance(2_000)
  await backupStore(first, `${path}/backup`)
  await first.close()
  await using other = await restoreStore(
    sizable,
    `${path}/backup`,
    options('other', single['a store without peers']()),
  )
  await other.barrier()
  const call = client.execute.echo({ bytes: 1 }).catch(({ code }) => code)
  await until(() => isAsked)
  await clock.advance(1_900)
  t.equal(
    await Promise.race([call, sleep(50, 'waiting')]),
    'waiting',
    'a short timeout does not hasten the move',
  )
  await clock.advance(100)
  t.equal(await call, 'x')
})
