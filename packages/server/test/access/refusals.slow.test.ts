// Virtual time.
// docs/reference/access.md is what comes of this: REWRITE=1 writes it anew.
import { errorCode, systemClock as clock, systemRandom as random } from '@quorate/base'
import { replicationHandlers, replicationNeeds } from '@quorate/broker'
import { consoleHandlers, consoleNeeds } from '@quorate/console'
import { commandNeeds, controller } from '@quorate/controller'
import { quorumNeeds, rpcTransport } from '@quorate/raft-rpc'
import {
  type Api,
  type Need,
  rpcClient,
  type RpcClient,
  scramCredential,
  scramLogin,
  scramMechanism,
} from '@quorate/transport'
import { apiVersions, authenticateApi } from '@quorate/transport/internal'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { requiredPermissions } from '../../../store/src/protocol/messages/required-permissions.ts'
import { StateAudit } from '../../../store/src/node/audit/state-audit.ts'
import { decodeReplies, encodeRequests } from '../../../store/src/protocol/messages/command-messages.ts'
import { encodeLeaderQuestion } from '../../../store/src/protocol/messages/leader-message.ts'
import {
  encodeStatusQuestion,
  encodeWatchQuestion,
} from '../../../store/src/protocol/messages/status-message.ts'
import { encodeViewQuestion } from '../../../store/src/protocol/messages/view-message.ts'
import { engineOf } from '../../../store/src/state-machine/engine.ts'
import {
  encodeMembersRequest,
  type MembersRequest,
} from '../../../store/src/protocol/messages/members-message.ts'
import { executeApi } from '../../../store/src/protocol/command-api.ts'
import { assertPage } from '../../../../test/support/documented-page.ts'
import { openNode } from '../../src/node/open-node.ts'
import { inputs, quorumRequests, type Sender } from './samples.ts'

const mechanism = 'SCRAM-SHA-256'
const clusterId = 'here'

const network = memoryNetwork()
const known = await scramCredential(mechanism, 'secret', { iterations: 4_096 })
const node = await openNode({
  path: `${t.testdir()}/node`,
  id: 1,
  clusterId,
  roles: ['controller', 'broker'],
  controllers: { 1: 'node' },
  transport: network.transport('node'),
  authentication: { mechanisms: [scramMechanism({ mechanism, credentialOf: () => known })] },
  authorizer: { superUsers: ['User:admin'] },
})
t.teardown(() => node.close())
await node.ready()

const clients: RpcClient[] = []
t.teardown(() => Promise.all(clients.map((client) => client.close())))
function clientOf(user?: string): RpcClient {
  const credentials =
    user === undefined ? {} : { credentials: scramLogin({ user, password: 'secret', mechanism }) }
  const client = rpcClient({
    transport: network.transport('client'),
    address: 'node',
    clock,
    random,
    ...credentials,
  })
  clients.push(client)
  return client
}
const [nobody, bob, admin] = [clientOf(), clientOf('bob'), clientOf('admin')]

/** Asks for something as somebody, and says with which code that was refused. */
type Ask = (client: RpcClient, sender: Sender) => Promise<string>

const quorum = rpcTransport({ peers: new Map(), connect: () => undefined as never })
const { term: epoch } = node.store.members.view()

const askQuorum =
  (api: Api): Ask =>
  async (client, sender) =>
    refusalOf(
      async () => (await client.request(api, quorumRequests[api.name]?.(sender))) as { error?: string },
    )

const askStore =
  (message: (sender: Sender) => Uint8Array): Ask =>
  (client, sender) =>
    refusalOf(async () => {
      const request = message(sender)
      const delivery = { clusterId: Buffer.from(sender.clusterId), message: request }
      const { message: answer } = await client.request(executeApi, delivery)
      const [reply] = (request[0] ?? 0) < 0x80 ? decodeReplies(answer) : []
      return { error: reply?.kind === 'failed' ? reply.code : reply?.kind }
    })

async function refusalOf(ask: () => Promise<{ readonly error?: string | undefined }>): Promise<string> {
  try {
    return (await ask()).error ?? 'served'
  } catch (error) {
    return errorCode(error) ?? String(error)
  }
}

const engine = engineOf(controller)
let sequence = 0
const commandMessage =
  (command: string) =>
  (sender: Sender): Uint8Array =>
    encodeRequests([
      {
        term: sender.epoch,
        session: { id: 1, bornAt: 0 },
        acknowledged: 0,
        sequence: sequence++,
        command,
        input: engine.encodeInput(command, inputs[command as keyof typeof inputs]),
      },
    ])

/** One kind of request: what it needs, and how it is asked. */
interface Row {
  readonly name: string
  readonly needs: readonly Need[]
  readonly ask: Ask
  /** It says in which epoch it is meant. */
  readonly hasEpoch: boolean
}

const about = (request: MembersRequest) => encodeMembersRequest(request)
const place = { id: 2, address: 'elsewhere' }
const messages: Readonly<Record<string, Uint8Array>> = {
  'find the leader': encodeLeaderQuestion(),
  'describe a node': encodeViewQuestion(),
  'read the status of a node': encodeStatusQuestion(),
  "read a node's readiness": encodeWatchQuestion(),
  'compare state hashes': new StateAudit(2).report(),
  'list the members': about({ do: 'list' }),
  'join as a voter': about({ do: 'join', directoryId: 'disk', ...place }),
  'add a voter': about({ do: 'add', ...place }),
  'remove a voter': about({ do: 'remove', id: 2 }),
  'transfer leadership': about({ do: 'transfer' }),
}

const apis: readonly Row[] = [
  ...quorum.handlers.map(({ api }) => ({
    name: `${api.name} (${api.key})`,
    needs: quorumNeeds.get(api.key)?.({}) ?? [],
    ask: askQuorum(api),
    hasEpoch: true,
  })),
  ...Object.entries(messages).map(([name, message]) => ({
    name: `${executeApi.name} (${executeApi.key}): ${name}`,
    needs: requiredPermissions(message),
    ask: askStore(() => message),
    hasEpoch: false,
  })),
]
const commands: readonly Row[] = [...engine.commands.keys()].map((command) => {
  const input = engine.decodeInput({
    command,
    input: engine.encodeInput(command, inputs[command as keyof typeof inputs]),
  })
  return {
    name: `\`${command}\``,
    needs: commandNeeds({ command, input, principal: 'User:bob' }, node.store.image),
    ask: askStore(commandMessage(command)),
    hasEpoch: true,
  }
})

/** `create` on the topic, or on the cluster. */
function inWords(needs: readonly Need[]): string {
  const words = needs.map((need) => {
    const { operation, resourceType, or } = need
    return `${operation} on a ${resourceType}${or === undefined ? '' : `, or on the ${or.resourceType}`}`
  })
  return [...new Set(words)].join(' and ').replaceAll('on a cluster', 'on the cluster') || 'nothing'
}

interface Refusals extends Row {
  readonly unknown: string
  readonly withoutRight: string
  readonly oldEpoch: string
  readonly otherCluster: string
}

async function tryAll(row: Row): Promise<Refusals> {
  const { ask, hasEpoch } = row
  const sender = { clusterId, epoch }
  return {
    ...row,
    unknown: await ask(nobody, sender),
    withoutRight: await ask(bob, sender),
    oldEpoch: hasEpoch ? await ask(admin, { clusterId, epoch: epoch - 1 }) : '–',
    otherCluster: await ask(admin, { clusterId: 'elsewhere', epoch }),
  }
}

const rows: Refusals[] = []
for (const row of [...apis, ...commands]) rows.push(await tryAll(row))

t.test('every request that a node serves is here', async (t) => {
  const served = (await nobody.request(apiVersions, {})).apis.map(({ key }) => key)
  const open = [apiVersions.key, authenticateApi.key]
  const tried = [...quorum.handlers.map(({ api }) => api.key), executeApi.key]
  t.same(new Set(served), new Set([...open, ...tried]))
  t.same(new Set(Object.keys(quorumRequests)), new Set(quorum.handlers.map(({ api }) => api.name)))
  t.same(new Set(Object.keys(inputs)), new Set(engine.commands.keys()))
})

t.test('every request of an unauthenticated client is refused', async (t) => {
  for (const { name, unknown } of rows) t.equal(unknown, 'RPC_NOT_AUTHENTICATED', name)
})

t.test('every request that needs a missing permission is refused', async (t) => {
  for (const { name, needs, withoutRight } of rows)
    if (needs.length > 0) t.match(withoutRight, /^(?:RPC|STORE)_NOT_AUTHORIZED$/, name)
  t.same(
    rows.filter(({ needs }) => needs.length === 0).map(({ name }) => name),
    ['Execute (1021): find the leader'],
    'only this is for everybody who has logged in',
  )
})

t.test('every request from another cluster is refused, regardless of permissions', async (t) => {
  for (const { name, otherCluster } of rows) t.equal(otherCluster, 'INCONSISTENT_CLUSTER_ID', name)
})

t.test('a request without a cluster ID is refused, even for a super user', async (t) => {
  for (const { name, ask } of rows)
    t.match(await ask(admin, { clusterId: '', epoch }), /^(?:CLUSTER_ID_REQUIRED|RPC_INVALID_REQUEST)$/, name)
})

t.test('an old epoch is refused, where there is one', async (t) => {
  for (const { name, oldEpoch } of rows.slice(0, quorum.handlers.length))
    t.equal(oldEpoch, 'FENCED_LEADER_EPOCH', name)
  for (const { name, oldEpoch } of rows.slice(apis.length)) t.equal(oldEpoch, 'not-leader', name)
})

t.test('an old epoch of a broker is refused', async (t) => {
  const { attempt } = node.store
  const stale = { code: 'STALE_BROKER_EPOCH' }
  t.match(await attempt.heartbeat(inputs.heartbeat), stale)
  t.match(await attempt.allocateProducerIds(inputs.allocateProducerIds), stale)
  t.match(await attempt.alterPartition(inputs.alterPartition), stale)
  t.match(await attempt.assignReplicasToDirectories(inputs.assignReplicasToDirectories), stale)
})

function table(of: readonly Refusals[]): string {
  const cells = of.map(({ name, needs, unknown, withoutRight, oldEpoch, otherCluster }) =>
    [
      name,
      inWords(needs),
      unknown,
      needs.length === 0 ? '–' : withoutRight,
      oldEpoch.replace('not-leader', 'not executed'),
      otherCluster,
    ].map((cell) => (/^[A-Z_]+$/.test(cell) ? `\`${cell}\`` : cell)),
  )
  return [
    '| Request | Permission | Unauthenticated | Unauthorized | Stale epoch | Wrong cluster |',
    '| --- | --- | --- | --- | --- | --- |',
    ...cells.map((row) => `| ${row.join(' | ')} |`),
  ].join('\n')
}

/** Only a node with Kafka listeners serves these, so their permissions are read from their declarations. */
const brokerNeeds = new Map([...replicationNeeds, ...consoleNeeds])
const brokerRows = [...replicationHandlers(() => undefined), ...consoleHandlers(() => undefined)].map(
  ({ api }) => `| ${api.name} (${api.key}) | ${inWords(brokerNeeds.get(api.key)?.({}) ?? [])} |`,
)

const reference = [
  '# Permissions',
  'The permission that each request needs when an [authorizer](configuration.md#authorization) is configured, and the error for each kind of refusal. This page is generated by a test that sends every request of a store: `REWRITE=1 node packages/server/test/access/refusals.slow.test.ts`.',
  'ApiVersions (18) and Authenticate (36) need no authentication.',
  '## Requests',
  table(rows.slice(0, apis.length)),
  '## Tools for a store',
  "The same rights apply to [`quorate store`](../production.md), `quorate events` and the console of a store. A store's `authorization` defines them.",
  [
    '| Operation | Permission |',
    '| --- | --- |',
    '| The status, the metrics, and the lists of tables and consumers | describe on the cluster. The message of a problem can quote an error of the application |',
    '| Events | `eventNeeds`; refused by default |',
    "| Rows, also for a client's `changes` | `rowNeeds`; refused by default |",
    '| Changing a consumer, and the message of its last failure | `consumerNeeds`; by default clusterAction on the cluster. A change writes an audit line |',
    '| A backup | clusterAction on the cluster |',
    '| A purge, and changing the members | alter on the cluster |',
  ].join('\n'),
  "A follower's client listener passes a `members` call to the leader as its own, so that node needs the permission too. If it lacks it, the client tries its other addresses,\nand fails with `STORE_NOT_AUTHORIZED` as soon as all have refused it, or after `commandTimeoutMs` if some do not respond.",
  "On PostgreSQL and etcd, the backend's option `listen` knows no callers. With an `authorization`, it serves reads as `User:ANONYMOUS`, but it runs every command and tells its status, so [secure it with `transport`](../security-service.md#on-postgresql-and-etcd).",
  '## Following topics',
  '[`followTopics`](../../packages/server/README.md#follow-topics-from-a-client) needs describe on each named topic, for every change. It selects partitions by topic ID, which needs describe on that topic or on the cluster. No ACL covers the ID of a deleted topic, so the audit log can have one refusal for each client that followed it. A cluster refuses every other read of rows, even to a super user.',
  '## Requests to brokers',
  'A node with Kafka listeners also serves the [requests of followers and of consoles](../formats/broker.md).',
  ['| Request | Permission |', '| --- | --- |', ...brokerRows].join('\n'),
  '## Commands',
  'Commands are sent as Execute (1021). Unlike in Kafka, a command for several topics is authorized or refused as a whole, and listing all topics needs describe on the cluster. A client that sends no cluster ID gets `CLUSTER_ID_REQUIRED` with the ID, and uses that ID from then on.',
  table(rows.slice(apis.length)),
].join('\n\n')

t.test('the reference has what each request needs, and how it is refused', async (t) => {
  assertPage(t, 'reference/access.md', reference)
})
