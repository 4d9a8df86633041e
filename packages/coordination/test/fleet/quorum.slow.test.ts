// Virtual time.
import { setTimeout as delay } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import {
  advanceStore,
  backupStore,
  connectStore,
  openStore,
  restoreStore,
  type StoreAuthorization,
} from '@quorate/store'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { joinFleet } from '../../src/index.ts'
import { planes, recorder } from '../support/workers.ts'

const peers = { 1: 'one', 2: 'two', 3: 'three' }

const loginAs = (name: string) => ({
  mechanism: 'NAME',
  begin: () => async (message: Uint8Array | undefined) =>
    message === undefined ? Buffer.from(name) : undefined,
})

async function until(isDone: () => boolean): Promise<void> {
  for (const endMs = performance.now() + 30_000; !isDone(); await delay(10))
    if (performance.now() > endMs) throw new Error(`timed out: ${String(isDone)}`)
}

async function quorum(t: Test, definition: ReturnType<typeof planes>['manual'], secured?: object) {
  const path = t.testdir()
  const network = memoryNetwork()
  const voters = await Promise.all(
    ([1, 2, 3] as const).map((id) =>
      openStore(definition, {
        path: `${path}/${id}`,
        id,
        peers,
        transport: network.transport(peers[id]),
        ...(secured && { ...secured, credentials: loginAs(peers[id]) }),
      }),
    ),
  )
  t.teardown(() => Promise.all(voters.map((voter) => voter.close())))
  await voters[0]!.barrier()
  const leaderId = (await voters[0]!.status()).leaderId as 1 | 2 | 3
  const followerId = ((leaderId % 3) + 1) as 1 | 2 | 3
  const client = (name: string, first = followerId) =>
    connectStore(definition, {
      peers: [...new Set([peers[first], ...Object.values(peers)])],
      transport: network.transport(name),
      ...(secured && { credentials: loginAs(name) }),
    })
  return { network, leader: voters[leaderId - 1]!, follower: voters[followerId - 1]!, followerId, client }
}

t.test('a voter, an observer and a client share the work, and a failover ends no session', async (t) => {
  const { even } = planes(4_000)
  const { network, leader, follower, client } = await quorum(t, even)
  await using observer = await openStore(even, { peers, transport: network.transport('observer') })
  await using remote = client('client')
  const { options, active, calls } = recorder()
  await using _voter = await joinFleet(follower, 'workers', options('voter'))
  await using _observer = await joinFleet(observer, 'workers', options('observer'))
  await using member = await joinFleet(remote, 'workers', options('client'))
  await until(() => [...follower.image.workers.members].length === 3)
  await remote.execute.add({ ids: ['x', 'y', 'z'] })
  await until(() => active().length === 3)
  t.same(active(), ['x@client', 'y@observer', 'z@voter'])
  await leader.close()
  await delay(4_000)
  t.same([active().length, calls.length], [3, 3])
  await member.close()
  await until(() => active().includes('x@observer'))
})

t.test('a client member leaves a silent node before its session expires', async (t) => {
  const { manual } = planes(5_000)
  const { network, leader, client, followerId } = await quorum(t, manual)
  await using remote = client('client')
  const { options, active, warnings } = recorder()
  await using _ = await joinFleet(remote, 'workers', { ...options('a'), closeTimeoutMs: 500 })
  network.block(peers[followerId], 'client')
  await leader.execute.move({ id: 'x', to: 'a' })
  await until(() => active().length === 1 || warnings.length > 0)
  t.same([active(), warnings], [['x@a'], []])
})

t.test('a restore ends every session, and no unit starts for a session timeout', async (t) => {
  const { even } = planes(1_500)
  const path = t.testdir()
  const { options, active, calls } = recorder()
  const original = await openStore(even, { path: `${path}/original` })
  await joinFleet(original, 'workers', options('a'))
  await original.execute.add({ ids: ['x'] })
  await until(() => active().length === 1)
  await backupStore(original, `${path}/backup`)
  await original.close()
  const advanced = async () => {
    await advanceStore(even, { path: `${path}/original` })
    return openStore(even, { path: `${path}/original` })
  }
  for (const open of [() => restoreStore(even, `${path}/backup`, { path: `${path}/restored` }), advanced]) {
    const startMs = performance.now()
    await using store = await open()
    t.match(await store.attempt.move({ id: 'y', to: 'a' }), { code: 'member-not-online' })
    await using _ = await joinFleet(store, 'workers', options('b'))
    await until(() => active().length === 1)
    t.ok(performance.now() - startMs >= 1_500)
    t.same([active(), store.image.workers.members.size], [['x@b'], 1])
    t.ok(calls.at(-1)!.token > store.restoredAt)
  }
})

t.test('a member and a router start again if the store comes back from an earlier backup', async (t) => {
  const { even } = planes(2_000)
  const path = t.testdir()
  const network = memoryNetwork()
  const { options, active } = recorder()
  const errors: unknown[] = []
  const logger = { ...silentLogger, error: (fields: object) => void errors.push(fields) }
  const at = (name: string) => ({
    path: `${path}/${name}`,
    id: 1,
    peers: { 1: 'one' },
    transport: network.transport('one'),
    logger,
  })
  const first = await openStore(even, at('first'))
  await backupStore(first, `${path}/backup`)
  await using client = connectStore(even, { peers: ['one'], transport: network.transport('client'), logger })
  await using _ = await joinFleet(client, 'workers', { ...options('a'), closeTimeoutMs: 0 })
  await first.execute.add({ ids: ['old-1', 'old-2', 'old-3', 'old-4'] })
  await until(() => active().length === 4)
  const router = client.changes({ tables: ['workers.units'] })[Symbol.asyncIterator]()
  await router.next()
  await first.close()
  await using second = await restoreStore(even, `${path}/backup`, at('second'))
  await second.execute.add({ ids: ['new'] })
  await until(() => String(active()) === 'new@a')
  await second.execute.add({ ids: Array.from({ length: first.offset }, (_, index) => `more-${index}`) })
  t.match((await router.next()).value, { reset: true })
  t.same(errors, [], 'closing a store with waiting clients logs no error')
  const wrongType = client.changes({ tables: [{ table: 'workers.units', prefix: [5 as never] }] })
  await t.rejects(wrongType[Symbol.asyncIterator]().next(), { code: 'STORE_QUERY_INVALID' })
})

t.test('a member needs rights to its own id only, and no other principal can use its session', async (t) => {
  const { manual } = planes(10_000)
  const own = (id: unknown) => [{ operation: 'work', resourceType: 'member', resourceName: String(id) }]
  const authorization: StoreAuthorization = {
    isAllowed: ({ principal, resourceName }) =>
      ['one', 'two', 'three', resourceName].includes(principal.slice('User:'.length)),
    commandNeeds: ({ input }) => own((input as { member?: string }).member),
    rowNeeds: ({ prefix }) => own(prefix?.[0]),
  }
  const authentication = {
    mechanisms: [
      {
        name: 'NAME',
        begin: () => async (name: Uint8Array) => ({
          message: name,
          principal: `User:${Buffer.from(name).toString()}`,
        }),
      },
    ],
  }
  const { leader, client } = await quorum(t, manual, { authentication, authorization })
  await using ann = client('ann')
  const { options, active } = recorder()
  await using _ = await joinFleet(ann, 'workers', { ...options('ann'), closeTimeoutMs: 500 })
  await leader.execute.move({ id: 'x', to: 'ann' })
  await until(() => active().length === 1)
  t.equal(leader.image.workers.members.get('ann')?.principal, 'User:ann')
  await t.rejects(joinFleet(ann, 'workers', options('bob')), { code: 'STORE_NOT_AUTHORIZED' })

  const commands = (principal: string) =>
    leader.onBehalfOf({ principal, remoteAddress: 'test' }).attempt.workers as Record<
      'join' | 'heartbeat',
      (input: object) => Promise<{ id: number }>
    >
  const request = { member: 'cy', secret: 's', applied: leader.offset + 2, isStopping: false }
  const { id: session } = await commands('User:one').join({ member: 'cy', secret: 's', info: {} })
  t.match(await commands('User:two').heartbeat({ ...request, session }), { code: 'session-over' })
  t.match(await commands('User:one').heartbeat({ ...request, session, secret: 'guess' }), {
    code: 'session-over',
  })
  t.match(await commands('User:one').heartbeat({ ...request, session }), { state: 'online' })
})
