// Virtual time.
import { silentLogger, sleep, systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import { scramCredential, scramLogin, scramMechanism } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { connectStore, openStore, type StoreAuthorization } from '../../../src/index.ts'
import { centsOf, ledger, range } from '../../support/ledger.ts'

const ann = { tags: ['account:ann'] }

t.test('a client reads, appends and subscribes while every node restarts', async (t) => {
  const [network, path, peers] = [memoryNetwork(), t.testdir(), { 1: 'one', 2: 'two', 3: 'three' }]
  const open = (id: number) =>
    openStore(ledger, {
      id,
      peers,
      path: `${path}/${id}`,
      transport: network.transport(`node ${id}`),
      history: 'permanent',
    })
  const nodes = await Promise.all([1, 2, 3].map(open))
  t.teardown(() => Promise.all(nodes.map((node) => node.close())))
  const client = connectStore(ledger, {
    peers,
    transport: network.transport('client'),
  })
  const seen: number[] = []
  const subscribed = (async () => {
    for await (const { data } of client.subscribe({ ...ann, types: ['Deposited'] })) seen.push(data.cents)
  })()
  let after = 0
  for (const cents of range(0, 12)) {
    if (cents % 4 === 3) {
      const index = (cents - 3) / 4
      await nodes[index]!.close()
      nodes[index] = await open(index + 1)
    }
    const options = { unchanged: { ...ann, after }, metadata: { cents } }
    after = await client.execute.deposit({ account: 'ann', cents }, options)
    t.match(await Array.fromAsync(client.events({ ...ann, backwards: true, limit: 1 })), [
      { offset: after, metadata: { cents } },
    ])
  }
  await t.rejects(client.execute.audit({}, { unchanged: { ...ann, after: 11 } }), {
    code: 'STORE_CONDITION_FAILED',
    details: { offset: 12 },
  })
  await t.rejects(centsOf(client.subscribe({ after: 13 })), { code: 'STORE_HISTORY_LOST' })
  await until(() => seen.length >= 12)
  await client.close()
  await subscribed
  t.same(seen, range(0, 12))
})

const mechanism = 'SCRAM-SHA-256'
const credential = await scramCredential(mechanism, 'secret', { iterations: 4_096 })

async function secured(t: Test, more: Partial<StoreAuthorization>) {
  const [network, peers] = [memoryNetwork(), { 1: 'one' }]
  const login = (user: string) => scramLogin({ user, password: 'secret', mechanism })
  const store = await openStore(ledger, {
    id: 1,
    peers,
    path: t.testdir(),
    transport: network.transport('node'),
    history: 'permanent',
    credentials: login('node'),
    authentication: { mechanisms: [scramMechanism({ mechanism, credentialOf: () => credential })] },
    authorization: {
      commandNeeds: () => [],
      isAllowed: ({ principal, resourceName }) =>
        principal === 'User:node' || resourceName === principal.replace('User', 'account'),
      ...more,
    },
  })
  t.teardown(() => store.close())
  await store.execute.deposit({ account: 'ann', cents: 1 }, { idempotencyKey: 'k' })
  return (user: string, commandTimeoutMs = 10_000) =>
    connectStore(ledger, {
      peers,
      transport: network.transport(user),
      credentials: login(user),
      commandTimeoutMs,
    })
}

const refused = { code: 'STORE_NOT_AUTHORIZED' }

t.test('an authorization without eventNeeds reveals no event, not even through a condition', async (t) => {
  await using client = (await secured(t, {}))('ann')
  await t.rejects(centsOf(client.events(ann)), refused)
  await t.rejects(centsOf(client.subscribe(ann)), refused)
  await t.rejects(client.execute.audit({}, { unchanged: ann }), refused)
  t.equal(
    await client.execute.deposit({ account: 'ann', cents: 1 }, { idempotencyKey: 'k' }),
    2,
    'keys are by principal',
  )
})

t.test('eventNeeds decides each query', async (t) => {
  const connect = await secured(t, {
    eventNeeds: ({ filters }) =>
      filters.map(({ tags }) => ({
        operation: 'read',
        resourceType: 'stream',
        resourceName: tags[0] ?? '*',
      })),
  })
  await using owner = connect('ann')
  await using other = connect('bob')
  t.same(await centsOf(owner.events(ann)), [1])
  await owner.execute.audit({}, { unchanged: { ...ann, after: 1 } })
  await t.rejects(centsOf(owner.events()), refused)
  await t.rejects(centsOf(other.subscribe({ anyOf: [{ tags: ['account:bob'] }, ann] })), refused)
})

t.test('a page that has waited is not sent after the rights were withdrawn', async (t) => {
  let [isGranted, pages] = [true, 0]
  const connect = await secured(t, { eventNeeds: () => (pages++, isGranted ? [] : undefined) })
  await using client = connect('ann')
  const next = client.subscribe({ after: 1 })[Symbol.asyncIterator]().next()
  await until(() => pages > 0)
  await sleep(systemClock, 50)
  isGranted = false
  const rejected = t.rejects(next, refused)
  await client.execute.audit({})
  await rejected
})

t.test('an idle subscription ends when the rights are withdrawn', async (t) => {
  let isGranted = true
  const connect = await secured(t, { eventNeeds: () => (isGranted ? [] : undefined) })
  await using client = connect('ann', 1_000)
  const subscription = client.subscribe()[Symbol.asyncIterator]()
  await subscription.next()
  const rejected = t.rejects(subscription.next(), refused)
  await sleep(systemClock, 50)
  isGranted = false
  await rejected
})

t.test('only true allows, and a refusal by eventNeeds is audited', async (t) => {
  const audited: object[] = []
  const connect = await secured(t, {
    commandNeeds: () => [{ operation: 'write', resourceType: 'ledger', resourceName: '*' }],
    isAllowed: ({ principal }) => principal === 'User:node' || (Promise.resolve(false) as never),
    audit: { ...silentLogger, info: (fields) => audited.push(fields) },
  })
  await using client = connect('ann')
  await t.rejects(centsOf(client.events(ann)), refused)
  t.match(audited, [{ principal: 'User:ann', api: '.events', filters: [ann] }])
  await t.rejects(client.execute.audit({}), refused)
})

t.test('erasing needs eraseNeeds, whatever the client may read', async (t) => {
  const eventNeeds: StoreAuthorization['eventNeeds'] = ({ filters }) =>
    filters.map(({ tags }) => ({ operation: 'read', resourceType: 'stream', resourceName: tags[0] ?? '*' }))
  await t.test('without it', async (t) => {
    await using client = (await secured(t, { eventNeeds }))('ann')
    await t.rejects(client.execute.audit({}, { erase: ann }), refused)
    await t.rejects(client.purge(), { ...refused, message: /alter on a cluster/ })
  })
  await t.test('with it', async (t) => {
    const connect = await secured(t, { eventNeeds, eraseNeeds: eventNeeds })
    await using owner = connect('ann')
    await using other = connect('bob')
    await t.rejects(other.execute.audit({}, { erase: ann }), refused)
    await t.rejects(owner.execute.audit({}, { erase: { ...ann, remove: true } }), {
      ...refused,
      message: /removeNeeds/,
    })
    await owner.execute.audit({}, { erase: ann })
    t.match(await Array.fromAsync(owner.events({ ...ann, erasures: true })), [{ data: { removed: [1] } }])
  })
  await t.test('with removeNeeds too', async (t) => {
    await using owner = (await secured(t, { eventNeeds, eraseNeeds: eventNeeds, removeNeeds: eventNeeds }))(
      'ann',
    )
    await owner.execute.audit({}, { erase: { ...ann, remove: true } })
    t.same(await Array.fromAsync(owner.events(ann)), [])
  })
})
