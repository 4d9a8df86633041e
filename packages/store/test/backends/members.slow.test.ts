// Virtual time.
import { rm } from 'node:fs/promises'
import { type Logger, silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, type MemberOptions, openStore, table } from '../../src/index.ts'

const users = table(1, { id: z.int(), name: z.string() }, { key: 'id' })
const load = command({ users }, { from: z.int(), count: z.int() }, (tx, { from, count }) => {
  for (let id = from; id < from + count; id++) tx.users.set({ id, name: `user ${id}` })
})
const rename = command({ users }, users.fields, (tx, user) => tx.users.set(user))
const definition = { users, load, rename }
const peers = { 1: 'one', 2: 'two', 3: 'three' }

t.test(
  'a store that was alone becomes a quorum, and replaces a lost disk, while clients write',
  async (t) => {
    const path = t.testdir()
    const network = memoryNetwork()
    const open = (id: 1 | 2 | 3, start: 'bootstrap' | 'join' = 'join') =>
      openStore(definition, {
        path: `${path}/${id}`,
        id,
        peers,
        start,
        transport: network.transport(peers[id]),
      })

    const alone = await openStore(definition, { path: `${path}/1` })
    for (let from = 0; from < 100_000; from += 10_000) await alone.execute.load({ from, count: 10_000 })
    await alone.close()

    const one = await open(1, 'bootstrap')
    let written = 0
    const isOver = new AbortController()
    const writing = (async () => {
      while (!isOver.signal.aborted) await one.execute.rename({ id: 7, name: `name ${++written}` })
    })()
    const two = await open(2)
    const three = await open(3)
    await two.members.join()
    await three.members.join()
    t.same(
      (await three.members.list()).map(({ id, isVoter }) => ({ id, isVoter })),
      [1, 2, 3].map((id) => ({ id, isVoter: true })),
    )

    await three.close()
    await rm(`${path}/3`, { recursive: true })
    const replaced = await open(3)
    await replaced.members.join()

    // Were the new disk no voter, two of three would be missing one.
    await two.close()
    const before = written
    await until(() => written >= before + 10)
    isOver.abort()
    await writing
    await replaced.barrier()
    t.equal(replaced.image.users.size, 100_000)
    t.equal(replaced.image.users.get(7)?.name, `name ${written}`)
    await replaced.close()
    await one.close()
  },
)

t.test(
  'a node that lost its disk rejoins the voters automatically, and then another one may fail',
  async (t) => {
    const path = t.testdir()
    const network = memoryNetwork()
    const open = (id: 1 | 2 | 3, options: Partial<MemberOptions> = {}) =>
      openStore(definition, {
        path: `${path}/${id}`,
        id,
        peers,
        transport: network.transport(peers[id]),
        ...options,
      })
    const [one, two, three] = await Promise.all([open(1), open(2), open(3)])
    await three.execute.rename({ id: 1, name: 'ann' })
    await three.close()
    await rm(`${path}/3`, { recursive: true })

    const [logger, votes] = untilVoting()
    const onNewDisk = await open(3, { start: 'join', autoJoin: true, logger })
    await votes
    await two.close()
    await one.execute.rename({ id: 1, name: 'bob' })
    await onNewDisk.barrier()
    t.same([...onNewDisk.image.users], [{ id: 1, name: 'bob' }])
    await one.close()
    await onNewDisk.close()
  },
)

/** A logger, and what resolves when the node that has it votes. */
function untilVoting(): readonly [Logger, Promise<void>] {
  const { promise, resolve } = Promise.withResolvers<void>()
  const info = (_: object, message: string): void => {
    if (message === 'this node is a voter') resolve()
  }
  return [{ ...silentLogger, info }, promise]
}

t.test('a node that was removed from the voters stays removed when it is opened again', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const open = (id: 1 | 2, options: Partial<MemberOptions> = {}) =>
    openStore(definition, {
      path: `${path}/${id}`,
      id,
      peers: { 1: 'one' },
      listen: peers[id],
      transport: network.transport(peers[id]),
      ...options,
    })
  await using alone = await open(1)
  await alone.barrier()
  await alone.close()
  const one = await open(1, { peers })
  const isVoter = async () => (await one.members.list()).find(({ id }) => id === 2)?.isVoter
  const [logger, votes] = untilVoting()
  const joining = { peers, start: 'join', autoJoin: true } as const
  const two = await open(2, { ...joining, logger })
  await votes
  t.equal(await isVoter(), true)
  await one.members.remove(2)
  await two.close()

  const again = await open(2, joining)
  // Whoever asks votes within some of these.
  for (let count = 0; count < 100; count += 1) await again.barrier()
  t.equal(await isVoter(), false)
  await one.members.add(2, 'two')
  t.equal(await isVoter(), true, 'until somebody adds it')
  await again.close()
  await one.close()
})

t.test('a node that knows only some peers finds a leader that is not among them', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const open = (id: 1 | 2 | 3, known: Readonly<Record<number, string>> = peers) =>
    openStore(definition, {
      path: `${path}/${id}`,
      id,
      peers: known,
      transport: network.transport(peers[id]),
    })
  const [one, two, three] = await Promise.all([open(1), open(2), open(3)])
  await three.barrier()
  await three.close()
  await one.barrier()
  const isLed = one.members.view().leaderId === 1
  const again = await open(3, { ...(isLed ? { 2: 'two' } : { 1: 'one' }), 3: 'three' })
  await again.barrier()
  t.equal((await again.members.list()).length, 3)
  for (const node of [again, one, two]) await node.close()
})

t.test('a node that waits to vote is closed at once, and one without an id never asks', async (t) => {
  const path = t.testdir()
  const transport = memoryNetwork().transport('one')
  const clock = manualClock()
  const options = { path, peers, transport, clock, autoJoin: true }
  await t.rejects(openStore(definition, options), { message: /requires an `id`/ })
  const alone = await openStore(definition, { ...options, id: 1, start: 'join' })
  const joining = t.rejects(alone.members.join(), { code: 'STORE_CLOSED' })
  await alone.close()
  await joining
})

t.test('a node without an id follows, takes commands and never votes', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const address = { 1: 'one' }
  const store = await openStore(definition, {
    path: `${path}/1`,
    id: 1,
    peers: address,
    transport: network.transport('one'),
  })
  const observer = await openStore(definition, {
    path: `${path}/o`,
    peers: address,
    transport: network.transport('o'),
  })
  await observer.execute.rename({ id: 1, name: 'ann' })
  t.equal(observer.image.users.get(1)?.name, 'ann')
  const members = await observer.members.list()
  t.same(
    members.map(({ isVoter }) => isVoter),
    [true, false],
  )
  await observer.close()
  await store.close()
})

t.test('the directory of one of several nodes cannot be opened as if it were alone', async (t) => {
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
  await nodes[0]?.execute.rename({ id: 1, name: 'ann' })
  for (const node of nodes) await node.close()
  await t.rejects(openStore(definition, { path: `${path}/1` }), {
    code: 'STORE_DIRECTORY_INVALID',
    message: /`peers`/,
  })
})

t.test('a backend without members refuses membership calls', async (t) => {
  const { openMemoryLog } = await import('@quorate/log/memory')
  const { localOrdering } = await import('../../src/internal.ts')
  await using store = await openStore(definition, { log: localOrdering({ log: await openMemoryLog() }) })
  t.throws(() => store.members, { code: 'STORE_MEMBERS_FIXED' })
})

t.test('a removal that would end the quorum is refused, unless it is forced', async (t) => {
  const [path, network] = [t.testdir(), memoryNetwork()]
  const open = (id: 1 | 2 | 3) =>
    openStore(definition, {
      path: `${path}/${id}`,
      id,
      peers,
      transport: network.transport(peers[id]),
    })
  const [first, second, third] = await Promise.all([open(1), open(2), open(3)])
  await using one = first
  await using _ = second
  await one.members.transferLeadership(1)
  await until(() => one.members.view().members.every(({ directoryId }) => directoryId !== undefined))
  await third.close()
  const voters = () => one.members.view().members.flatMap(({ id, isVoter }) => (isVoter ? [id] : []))
  await t.rejects(one.members.remove(2), { code: 'STORE_MEMBERS_REFUSED', message: /no majority.*force/ })
  await one.execute.rename({ id: 1, name: 'ann' })
  t.same(voters(), [1, 2, 3])
  // It cannot be committed while node 3 is away.
  const removing = one.members.remove(2, { force: true }).catch(() => undefined)
  await until(() => voters().length === 2)
  await using _again = await open(3)
  await removing
  await one.execute.rename({ id: 1, name: 'bob' })
  t.same(voters(), [1, 3])
})
