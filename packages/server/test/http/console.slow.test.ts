// Virtual time.
import { once } from 'node:events'
import { get as request } from 'node:https'
import { connect } from 'node:net'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import { freeAddress, freePort } from '@quorate/base/testing'
import { memoryPartitionStorage } from '@quorate/broker'
import { eventually } from '@quorate/testkit'
import t from 'tap'
import type { Pages } from '../../../console/src/pages.ts'
import { removeAcls } from '../../src/admin/acls.ts'
import { splitAddress } from '../../src/config/address.ts'
import { listen } from '../../../monitor/src/http/listener.ts'
import { openNode } from '../../src/node/open-node.ts'
import { everything, password, securedCluster } from './secured-cluster.ts'
import { get } from './support.ts'

t.test('a secured cluster', async (t) => {
  const layout = { 1: ['controller'], 2: ['broker'], 3: ['broker'] } as const
  await using cluster = await securedCluster(t.testdir({}), layout)
  const { store, kafka, ca } = cluster
  await cluster.addUser('admin', ...everything)
  await cluster.addUser('none')
  await cluster.addUser('sales', { topic: ['orders'], group: ['billing'], operation: ['Describe'] })
  await store.execute.createTopics({
    topics: [
      ...['orders', 'payroll'].map((name) => ({ name, numPartitions: 2, replicationFactor: 2 })),
      { name: '__consumer_offsets', numPartitions: 4, replicationFactor: 1 },
    ],
  })
  await cluster.settle()
  const producer = kafka.producer()
  await producer.connect()
  for (const topic of ['orders', 'payroll'])
    await producer.send({
      topic,
      messages: [0, 0, 0, 1].map((partition, n) => ({ partition, value: `v${n}` })),
    })
  await producer.disconnect()
  // These two groups have different coordinators.
  for (const [groupId, topic] of [
    ['billing', 'orders'],
    ['billing', 'payroll'],
    ['hr', 'payroll'],
  ] as const)
    await cluster.commitZero(groupId, topic, [0, 1])

  const ask = (user: string, path: string, node = 1) =>
    get(cluster.urlOf(node) + path, { ca, auth: `${user}:${password}` })
  const read = async <Name extends keyof Pages>(user: string, name: Name, query = '', node = 1) => {
    const { status, body } = await ask(user, `/api/${name}?${query}`, node)
    if (status !== 200) throw new Error(body)
    return (JSON.parse(body) as { data: Pages[Name] }).data
  }

  await t.test('every node shows the records and groups of all brokers', async (t) => {
    for (const node of [1, 2, 3]) {
      const values = async (partition: number) =>
        (await read('admin', 'records', `topic=orders&partition=${partition}`, node)).rows.map(
          (row) => row.value?.text,
        )
      t.same([await values(0), await values(1)], [['v2', 'v1', 'v0'], ['v3']])
      const { rows } = await read('admin', 'groups', '', node)
      t.same(
        rows.map(({ groupId, lag }) => [groupId, lag]),
        [
          ['billing', 8],
          ['hr', 4],
        ],
      )
      t.not(rows[0]!.coordinator, rows[1]!.coordinator)
      // The latest sample of the quorum may be older than the brokers.
      const overview = () => read('admin', 'cluster', '', node)
      await eventually('no problem is shown', async () => (await overview()).problems.length === 0)
      const { nodes, leaderId } = await overview()
      t.same([leaderId, nodes.map(({ roles }) => roles)], [1, Object.values(layout)])
    }
  })

  await t.test('brokers count the traffic of clients', async (t) => {
    const scrapes = [await ask('admin', '/metrics', 2), await ask('admin', '/metrics', 3)]
    const sum = (name: string) =>
      scrapes.reduce((total, { body }) => total + Number(new RegExp(`^${name} (.*)`, 'm').exec(body)?.[1]), 0)
    t.equal(sum('kafka_server_brokertopicmetrics_messagesin_total'), 8)
    t.equal(sum('kafka_network_requestmetrics_requests_total{request="Produce"}'), 4)
    // Four batch headers of 61 bytes, and eight records of 9.
    t.equal(sum('kafka_server_brokertopicmetrics_bytesin_total'), 4 * 61 + 8 * 9)
  })

  await t.test('users see only what their ACLs allow', async (t) => {
    t.equal((await get(`${cluster.urlOf(1)}/`, { ca })).status, 401)
    t.equal((await get(`${cluster.urlOf(1)}/api/topics`, { ca })).status, 401)
    const denied = [
      'cluster',
      'log',
      'diff?from=0&to=1',
      'records?topic=orders&partition=0',
      'partitions?topic=payroll',
      'partitions?topic=absent',
      'group?group=hr',
    ]
    for (const user of ['none', 'sales'])
      for (const path of denied) t.equal((await ask(user, `/api/${path}`)).status, 403, `${user} ${path}`)
    for (const name of ['topics', 'groups'] as const) t.same((await read('none', name)).rows, [])
    t.same(
      (await read('sales', 'topics')).rows.map(({ name }) => name),
      ['orders'],
    )
    t.match((await read('sales', 'groups')).rows, { length: 1, 0: { groupId: 'billing', lag: 4 } })
    t.notMatch(JSON.stringify(await read('sales', 'group', 'group=billing')), /payroll/)
  })

  await t.test('an open page does not share rows between users, and follows a revoked ACL', async (t) => {
    const open = (user: string, path: string) => {
      const lines: string[] = []
      const options = { ca, auth: `${user}:${password}`, headers: { accept: 'text/event-stream' } }
      const sent = request(cluster.urlOf(1) + path, options, (input) =>
        createInterface({ input })
          .on('line', (line) => lines.push(line))
          .on('error', () => undefined),
      )
      t.teardown(() => void sent.destroy())
      return async (text: string) => {
        await eventually(`${user} receives ${text}`, async () => lines.some((line) => line.includes(text)))
        return lines.join()
      }
    }
    await open('admin', '/api/topics')('payroll')
    t.notMatch(await open('sales', '/api/topics')('orders'), /payroll/)
    const receives = open('sales', '/api/partitions?topic=orders')
    await receives('leaderEpoch')
    await removeAcls(cluster.admin, {
      topic: ['orders'],
      allowPrincipal: ['User:sales'],
      operation: ['Describe'],
    })
    t.match(await receives('CONSOLE_FORBIDDEN'), /User:sales needs the Describe permission/)
  })

  await t.test('the log and the diff hide credentials and sensitive configs', async (t) => {
    const offsets = [store.offset]
    const secrets = ['hunter']
    for (const value of ['hunter1', 'hunter2', null]) {
      await cluster.addUser('carol')
      const { salt, storedKey, serverKey } = store.image.credentials.get(['carol', 2])!
      for (const bytes of [salt, storedKey, serverKey].map((one) => Buffer.from(one.subarray(0, 6))))
        secrets.push(
          bytes.toString('base64'),
          bytes.toString('hex'),
          bytes.join(),
          JSON.stringify(new Uint8Array(bytes)).slice(1, -1),
        )
      const configs = [{ name: 'listener.name.client.ssl.key.password', configOperation: 0, value }]
      await store.execute.incrementalAlterConfigs({
        resources: [{ resourceType: 4, resourceName: '2', configs }],
      })
      offsets.push(store.offset)
    }
    const log = await read('admin', 'log')
    const texts = log.rows.flatMap(({ fields }) => fields.map((field) => field.join('=')))
    for (const name of ['value', 'salt', 'storedKey', 'serverKey'])
      t.ok(texts.includes(`${name}=(hidden)`), name)
    for (const [at, change] of ['added', 'changed', 'removed'].entries()) {
      let result: Pages['diff']['result'] = null
      while (result === null)
        ({ result } = await read('admin', 'diff', `from=${offsets[at]}&to=${offsets[at + 1]}`))
      const { rows } = result
      t.match(
        rows.find(({ table }) => table === 'configs'),
        { change },
      )
      t.ok(rows.some(({ table }) => table === 'credentials'))
      texts.push(...rows.flatMap(({ fields }) => fields.flatMap((field) => Object.values(field))))
    }
    t.same(
      secrets.filter((secret) => texts.some((text) => text.includes(secret))),
      [],
    )
  })

  await t.test('bad parameters get an error that names them', async (t) => {
    for (const [path, status, message] of [
      ['topics?filter=broken', 400, /filter/],
      ['topics?limit=1000000', 400, /limit/],
      [`topics?search=${'x'.repeat(250)}`, 400, /search/],
      ['partitions', 400, /topic/],
      ['partitions?topic=%E0%A4%A', 404, /does not exist/],
      ['records?topic=orders&partition=-1', 400, /partition/],
      ['records?topic=orders&partition=2', 404, /no partition 2/],
      ['group?group=absent', 404, /does not exist/],
      ['log?until=1e99', 400, /until/],
      ['diff?from=5&to=4', 400, /smaller one first/],
      ['diff?from=0&to=99999999', 400, /offsets from 0 to/],
      ['constructor', 404, /no such page/],
    ] as const)
      t.match(await ask('admin', `/api/${path}`), { status, body: message }, path)
    for (const path of ['/', '/api/topics', '/assets/icon.svg']) {
      const status = async (headers: Record<string, string>) =>
        (
          await get(cluster.urlOf(1) + path, {
            ca,
            auth: `admin:${password}`,
            headers,
            servername: '',
            checkServerIdentity: () => undefined,
          })
        ).status
      t.same([await status({ host: 'other.example' }), await status({ origin: 'null' })], [421, 403], path)
    }
  })

  await t.test(
    'a stopped broker shows in the problems, the filters, the groups and the metrics',
    async (t) => {
      await cluster.nodes.get(3)!.close()
      t.match(
        (await read('admin', 'cluster')).problems.map(({ text }) => text).join(),
        /2 partitions are offline.*6 partitions are under-replicated/,
      )
      const names = async (filter: string) =>
        (await read('admin', 'topics', `filter=${filter}`)).rows.map(({ name }) => name)
      t.same(await names('offline'), ['__consumer_offsets'])
      t.has(await names('under-replicated'), { length: 3 })
      t.equal((await read('admin', 'partitions', 'topic=__consumer_offsets&filter=offline')).rows.length, 2)
      t.match(await read('admin', 'groups'), { rows: { length: 1 }, warnings: [/coordinator is offline/] })
      await eventually('ISR shrinks are counted', async () =>
        (await ask('admin', '/metrics', 2)).body.includes(
          '\nkafka_server_replicamanager_isrshrinks_total 4\n',
        ),
      )
    },
  )
})

t.test('a console without a login is no way around SASL, and can be turned off', async (t) => {
  await using storage = memoryPartitionStorage()
  const common = {
    path: t.testdir(),
    id: 1,
    clusterId: 'shop',
    roles: ['controller', 'broker'],
    controllers: { 1: await freeAddress() },
  } as const
  const listeners = [{ name: 'CLIENT', host: '127.0.0.1', port: 0, saslMechanisms: ['PLAIN'] }] as const
  const open = await openNode({ ...common, http: { port: 0 }, kafka: { storage, listeners } })
  await open.ready()
  t.match(await get(`http://${open.httpAddress}/api/topics`), { status: 403, body: /has no login/ })
  await open.close()
  await using off = await openNode({ ...common, roles: ['controller'], http: { port: 0, console: false } })
  for (const path of ['/', '/api/topics', '/assets/console.js'])
    t.equal((await get(`http://${off.httpAddress}${path}`)).status, 404)
})

t.test('a client that stops reading stops its stream, and a closed one ends it', async (t) => {
  let [chunks, hasEnded] = [0, false]
  async function* endless(): AsyncGenerator<string> {
    try {
      for (; chunks < 1_000; chunks++) yield 'x'.repeat(2 ** 20)
    } finally {
      hasEnded = true
    }
  }
  const listener = await listen(
    { port: await freePort() },
    async () => ({ status: 200, body: endless() }),
    silentLogger,
  )
  t.teardown(() => listener.close())
  const socket = connect(splitAddress(listener.address))
  socket.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n')
  await once(socket, 'readable')
  for (let seen = -1; seen !== chunks; await sleep(200)) seen = chunks
  t.ok(chunks < 64 && !hasEnded, `only what fits the kernel's buffers was produced: ${chunks} MiB`)
  socket.destroy()
  await eventually('the stream ends', async () => hasEnded)
})
