// Own process: it changes the environment.
import { join } from 'node:path'
import { controller } from '@quorate/controller'
import { eventually } from '@quorate/testkit'
import t from 'tap'
import { addAcls, removeAcls } from '../../src/admin/acls.ts'
import { readAccess } from '../../src/client/cluster-access.ts'
import { run } from '../cli/quorate.ts'
import { everything, password, securedCluster } from '../http/secured-cluster.ts'
import { FollowedTopics, topicCommands, topicsIn } from './followed-topics.ts'
import { connectStore } from '../../../store/test/support/patient.ts'

const root = t.testdir()
const both = ['controller', 'broker'] as const
const cluster = await securedCluster(root, { 1: 'process', 2: both, 3: both })
const { admin, store, settle } = cluster
const { create, grow, remove } = topicCommands(store)
const addressOf = (nodeId: number) => store.members.view().members.find(({ id }) => id === nodeId)!.address!
const refused = { code: 'STORE_NOT_AUTHORIZED' }
const describe = (...topic: string[]) => ({ topic, operation: ['Describe'] })
const TLS_AUTHORITIES = join(root, 'authorities')

/** A client of one node, with a password or else with the certificate of the nodes, which are super users. */
async function connect(user?: string, nodeId = 2) {
  const login = user
    ? { SASL_USERNAME: user, SASL_PASSWORD: password }
    : { TLS_CERTIFICATE: join(root, 'certificate'), TLS_KEY: join(root, 'key') }
  const access = await readAccess(undefined, { TLS_AUTHORITIES, ...login })
  return connectStore(controller, { peers: [addressOf(nodeId)], ...access })
}

/** The error of a request for rows. */
async function refusalOf(client: Awaited<ReturnType<typeof connect>>, selection: unknown) {
  try {
    for await (const { offset } of client.changes({ tables: [selection as never] })) return { offset }
  } catch (error) {
    const { code, message, details } = error as Record<string, unknown>
    return { code, message, details }
  }
  return undefined
}

const secret = await create('secret')

t.test('describe on a name lets a client follow it through deletions and new ids', async (t) => {
  await cluster.addUser('ann', describe('orders', 'refunds'))
  await using client = await connect('ann')
  await create('orders')
  const followed = new FollowedTopics(client, ['orders', 'refunds'])
  const idOf = (name: string) => followed.topics[name]?.topicId
  await followed.next()
  for (const isWaiting of [true, false]) {
    const topicId = await create('refunds')
    while (idOf('refunds') !== topicId) await followed.next()
    t.equal(followed.topics['refunds']?.partitions.length, 2)

    // After the deletion, no ACL covers the id.
    const waiting = isWaiting ? followed.next() : undefined
    await remove('refunds')
    await waiting
    while (idOf('refunds') !== undefined) await followed.next()
  }
  await grow('orders', 3)
  while (followed.topics['orders']?.partitions.length !== 3) await followed.next()
  t.pass('the other topic is still followed')
})

t.test('a client learns nothing about a topic that it may not describe', async (t) => {
  await cluster.addUser('bob', describe('*'))
  await addAcls(admin, { ...describe('secret', 'absent'), denyPrincipal: ['User:bob'] })
  await settle()
  await using client = await connect('bob')
  await t.rejects(new FollowedTopics(client, ['orders', 'secret']).next(), refused)
  const same = async (existing: object, absent: object): Promise<void> => {
    const refusal = await refusalOf(client, existing)
    t.has(refusal, refused)
    t.strictSame(await refusalOf(client, absent), refusal, 'the refusal does not show what exists')
    t.notMatch(JSON.stringify(refusal), 'secret')
  }
  await same({ table: 'topics', where: { name: 'secret' } }, { table: 'topics', where: { name: 'absent' } })
  await same({ table: 'topics', prefix: [secret] }, { table: 'topics', prefix: ['unknown'] })
  await same({ table: 'partitions', prefix: [secret] }, { table: 'partitions', prefix: ['unknown'] })
  await same({ table: 'partitions', prefix: [secret, 0] }, { table: 'partitions', prefix: [''] })
  for (const table of ['topics', 'partitions']) await same(table as never, { table, prefix: [] })
})

t.test('no other rows become readable, even for a super user', async (t) => {
  await cluster.addUser('operator', ...everything)
  const tables = Object.entries(controller).flatMap(([name, { kind }]) => (kind === 'table' ? [name] : []))
  t.ok(['acls', 'configs', 'credentials', 'tokens'].every((table) => tables.includes(table)))
  for (const user of ['operator', undefined]) {
    await using client = await connect(user)
    for (const table of tables) t.has(await refusalOf(client, table), refused, table)
    t.has(await refusalOf(client, { table: 'credentials', prefix: ['ann'] }), refused)
    t.equal((await new FollowedTopics(client, ['secret']).next()).partitions.length, 2)
  }
})

t.test('`quorate store rows` still reads no topics or partitions', async (t) => {
  const variables = { TLS_AUTHORITIES, SASL_USERNAME: 'operator', SASL_PASSWORD: password }
  t.intercept(process, 'env', { value: { ...process.env, ...variables } })
  for (const args of [
    ['topics'],
    ['topics', `--key=${secret}`],
    ['partitions'],
    ['partitions', `--key=${secret}`, '--key=0'],
  ]) {
    const { stderr } = await run(['store', 'rows', ...args, '--bootstrap', addressOf(2)])
    t.match(stderr, 'may not read these rows', args.join(' '))
  }
})

t.test('a waiting client receives nothing after its right is revoked', async (t) => {
  await cluster.addUser('cleo', describe('audit'))
  await using client = await connect('cleo')
  await create('audit')
  const followed = new FollowedTopics(client, ['audit'])
  await followed.next()
  const rejected = t.rejects(
    (async () => {
      // The brokers may still be assigning directories.
      while ((await followed.next()).partitions.every(({ partitionId }) => partitionId < 2));
    })(),
    refused,
  )
  await removeAcls(admin, { ...describe('audit'), allowPrincipal: ['User:cleo'] })
  await grow('audit', 3)
  await rejected
})

t.test('a client continues when the process of its node, the active controller, is killed', async (t) => {
  await eventually('the process has started and leads', () =>
    store.members.transferLeadership(1).then(() => true),
  )
  await using client = await connect('ann', 1)
  await eventually('the process has loaded the ACLs', () =>
    client.read.describeTopics({ topics: ['orders'] }),
  )
  const names = ['orders', 'refunds']
  const followed = new FollowedTopics(client, names)
  await followed.next()
  const next = followed.next()
  await cluster.killProcess()
  await remove('orders')
  const topicId = await create('refunds')
  await next
  while (followed.topics['refunds']?.topicId !== topicId) await followed.next()
  t.same(Object.keys(followed.topics), Object.keys(topicsIn(store.image, names)))
  t.equal(followed.topics['refunds']?.partitions.length, 2)
})

t.teardown(() => cluster[Symbol.asyncDispose]())
