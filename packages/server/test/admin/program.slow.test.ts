// Virtual time.
// Own process: it changes the environment.
import { freePort } from '@quorate/base/testing'
import { controller } from '@quorate/controller'
import { wordsOf } from '@quorate/testkit'
import t from 'tap'
import { openStore } from '@quorate/store'
import { commandOutputs } from '../../src/admin/outputs.ts'
import { run } from '../cli/quorate.ts'
import { openCluster } from './cluster.ts'

type Path = keyof typeof commandOutputs

t.test('every command works on a cluster, and prints the JSON that its schema promises', async (t) => {
  const path = t.testdir({
    'topics.yaml': `
apiVersion: kafka.strimzi.io/v1
kind: List
items:
  - apiVersion: kafka.strimzi.io/v1
    kind: KafkaTopic
    metadata: { name: payments }
    spec: { partitions: 2, replicas: 1 }
`,
    'moves.json': '{"version": 1, "partitions": [{"topic": "orders", "partition": 0, "replicas": [2]}]}',
  })
  const [one, two] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`] as const
  const peers = { 1: one }
  const first = { path: `${path}/one`, id: 1, peers }
  await using alone = await openStore(controller, first)
  await alone.barrier()
  await alone.close()
  await using cluster = await openCluster({ ...first, peers: { ...peers, 2: two } })
  const assignments = [{ partitionIndex: 0, brokerIds: [1] }]
  await cluster.execute.createTopics({ topics: [{ name: 'orders', assignments }] })
  await using _ = await openStore(controller, {
    path: `${path}/two`,
    id: 2,
    peers,
    listen: two,
    start: 'join',
  })
  process.env['TEST_PASSWORD'] = 'pencil'
  t.teardown(() => delete process.env['TEST_PASSWORD'])

  const lines: readonly (readonly [Path, string])[] = [
    ['configs set', 'topic orders retention.ms=5'],
    ['brokers drain', '3 --wait'],
    ['brokers can-stop', '3'],
    ['balancer pause', ''],
    ['balancer exempt', 'orders'],
    ['balancer status', ''],
    ['balancer resume', ''],
    ['describe cluster', ''],
    ['describe quorum', ''],
    ['describe brokers', ''],
    ['describe topics', ''],
    ['describe partitions', 'orders'],
    ['configs describe', 'topic'],
    ['configs unset', 'topic orders retention.ms'],
    ['features list', ''],
    ['features upgrade', 'share.version=1'],
    ['features downgrade', 'share.version=0'],
    ['acls add', '--allow-principal User:alice --topic orders --operation read'],
    ['acls list', '--topic orders'],
    ['acls remove', '--principal User:alice'],
    ['users set', 'alice --password-variable TEST_PASSWORD'],
    ['users list', ''],
    ['users remove', 'alice'],
    ['quotas set', 'producer_byte_rate=5 --user alice'],
    ['quotas list', ''],
    ['quotas remove', 'producer_byte_rate --user alice'],
    ['producers', ''],
    ['topics apply', `${path}/topics.yaml`],
    ['topics grow', 'payments --partitions 3'],
    ['topics create', 'returns --partitions 2 --config cleanup.policy=compact,delete'],
    ['topics list', ''],
    ['topics delete', 'returns'],
    ['elect-leaders', '--topic orders'],
    ['reassign plan', ''],
    ['reassign start', `${path}/moves.json`],
    ['reassign list', ''],
    ['reassign verify', `--reassignment-json-file ${path}/moves.json`],
    ['reassign cancel', ''],
    ['reassign wait', ''],
    ['brokers unregister', '3'],
    ['quorum add-voter', `2 ${two}`],
    ['quorum transfer', '1'],
    ['quorum remove-voter', '2'],
  ]
  for (const [command, rest] of lines) {
    const words = [...command.split(' '), ...wordsOf(rest).filter((word) => word !== '')]
    const { code, stdout, stderr } = await run([...words, '--json', '--bootstrap', one])
    t.equal(code, 0, `${command}: ${stderr}`)
    const { success, error } = commandOutputs[command].safeParse(JSON.parse(stdout))
    t.ok(success, `${command}: ${error?.message}`)
    const table = await run([...words, '--bootstrap', one])
    if (command === 'reassign plan') t.same(JSON.parse(table.stdout), JSON.parse(stdout))
    else t.notMatch(table.stdout, /^[{[]|undefined|\[object/, command)
  }
  t.same(
    new Set(lines.map(([command]) => command)),
    new Set(
      Object.keys(commandOutputs).filter((command) => !/^(?:dump|groups|kept-logs|store)/.test(command)),
    ),
  )
})

t.test('an error is one line, with a code that scripts can distinguish', async (t) => {
  const path = t.testdir({
    'topics.yaml':
      'apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: { name: a }\nspec: { partitions: 2 }',
    // Two replicas, because the topic's only one may be placed on any broker.
    'moves.json': '{"partitions": [{"topic": "a", "partition": 0, "replicas": [2, 1]}]}',
  })
  const address = `127.0.0.1:${await freePort()}`
  await using cluster = await openCluster({ path: `${path}/one`, id: 1, peers: { 1: address } })
  const ask = (line: string) => run([...wordsOf(line), '--bootstrap-server', address])

  const dryRun = await ask(`topics apply ${path}/topics.yaml --dry-run`)
  t.match(dryRun, { code: 2, stderr: '', stdout: /^create +a: partitions 2/ })
  t.equal((await cluster.execute.describeCluster()).topics, 0)
  t.match(await ask(`topics apply ${path}/topics.yaml`), { code: 0 })
  t.match(await ask(`topics apply ${path}/topics.yaml --dry-run`), { code: 0 })

  for (const [line, code, error] of [
    ['configs set topic nowhere retention.ms=5', 1, 'UNKNOWN_TOPIC_OR_PARTITION'],
    ['configs set topic a retention.ms', 2, 'USAGE'],
    ['configs set', 2, 'USAGE'],
    ['configs --alter --entity-type users --entity-name a --add-config x=1', 2, 'USAGE'],
    ['topics grow a --partitions 1', 1, 'INVALID_PARTITIONS'],
    ['topics grow a --partitions none', 2, 'USAGE'],
    ['brokers unregister 9', 1, 'BROKER_ID_NOT_REGISTERED'],
    ['users set alice', 1, 'PASSWORD_MISSING'],
    ['users set alice --mechanism PLAIN', 2, 'USAGE'],
    ['elect-leaders', 2, 'USAGE'],
    ['reassign start', 2, 'USAGE'],
    ['reassign start nowhere.json', 1, 'REASSIGNMENT_FILE_INVALID'],
    [`reassign wait ${path}/moves.json`, 1, 'REASSIGNMENT_INCOMPLETE'],
    [`reassign verify ${path}/moves.json`, 1, 'REASSIGNMENT_INCOMPLETE'],
    ['quorum remove-voter 1', 1, 'STORE_MEMBERS_REFUSED'],
    ['features upgrade', 2, 'USAGE'],
  ] as const) {
    const outcome = await ask(line)
    t.equal(outcome.code, code, line)
    t.match(outcome.stderr, new RegExp(`^error ${error}: [^\\n]+\\.\\n$`), line)
  }

  t.match(await ask('configs --alter --entity-type topics --entity-name a --add-config retention.ms=5'), {
    code: 0,
  })
  t.match(await ask('shell ls /topics'), { code: 0, stdout: 'a\n' })
})
