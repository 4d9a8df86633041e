import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import t from 'tap'
import { parseConfig } from '../../src/config/load-config.ts'
import { openNode } from '../../src/node/open-node.ts'
import { run, start } from '../cli/quorate.ts'

const properties = (role: string, id: number, servers: string, listener: string) => `process.roles=${role}
node.id=${id}
controller.quorum.bootstrap.servers=${servers}
controller.listener.names=CONTROLLER
listeners=${listener}
log.dirs=data-${id}
`

t.test(
  'a broker finds its controller by address, although it starts first and one address is dead',
  async (t) => {
    const [controller, dead, client] = [await freeAddress(), await freeAddress(), await freeAddress()]
    const directory = t.testdir({
      controller: properties('controller', 1, controller, `CONTROLLER://${controller}`),
      broker: properties('broker', 11, `${dead}, CONTROLLER://${controller}`, `PLAINTEXT://${client}`),
    })
    const started = (name: string) => {
      const node = start(['start', '--config', join(directory, name)])
      t.teardown(() => node.kill())
      return node
    }
    for (const name of ['controller', 'broker'])
      t.has(await run(['format', '--config', join(directory, name), '--cluster-id', 'shop']), { code: 0 })
    const waiting = started('broker')
    await waiting.printed('no controller has responded')
    waiting.child.kill('SIGTERM')
    t.has(await waiting.outcome, { code: 0, stderr: '' }, 'a signal ends the wait')

    const broker = started('broker')
    await broker.printed('no controller has responded')
    started('controller')
    await broker.printed('"ready"')
    const { stdout } = await run(['describe', 'brokers', '--json', '--bootstrap', controller])
    t.match(stdout, /"brokerId": ?11/)
  },
)

t.test('one address is enough to follow a quorum of three through a change of leader', async (t) => {
  const root = t.testdir()
  const controllers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
  const common = { clusterId: 'shop', raft: { electionTimeoutMs: 100 } }
  const voters = await Promise.all(
    [1, 2, 3].map((id) =>
      openNode({ ...common, path: join(root, `${id}`), id, roles: ['controller'], controllers }),
    ),
  )
  t.teardown(() => Promise.all(voters.map((voter) => voter.close())))
  await Promise.all(voters.map((voter) => voter.ready()))
  const options = {
    ...common,
    path: join(root, 'broker'),
    id: 11,
    roles: ['broker'],
    listen: '127.0.0.1:0',
  } as const
  const found = { controllers: {}, controllerAddresses: [controllers[1]] }
  await t.rejects(openNode({ ...options, ...found, clusterId: 'other' }), { code: 'INCONSISTENT_CLUSTER_ID' })
  await t.rejects(openNode({ ...options, ...found, id: 2 }), { code: 'CONFIG_INVALID' })
  await t.rejects(
    openNode({
      ...options,
      ...found,
      controllerAddresses: [await freeAddress()],
      initialRegistrationTimeoutMs: 1,
    }),
    { code: 'BOOTSTRAP_UNREACHABLE' },
  )
  await using broker = await openNode({ ...options, ...found })
  await broker.ready()
  await voters[0]!.close()
  t.match(await broker.store.execute.createTopics({ topics: [{ name: 'orders' }] }), {
    topics: [{ numPartitions: 1 }],
  })
})

t.test('a config file needs exactly one way to find the controllers', async (t) => {
  const file = (roles: string, ...lines: string[]) =>
    ['nodeId: 1', `roles: [${roles}]`, 'dataDirectory: d', 'listener: { host: a, port: 1 }', ...lines].join(
      '\n',
    )
  const [addresses, ids] = ['controllerAddresses: ["b:1"]', 'controllers: [{ id: 2, address: "b:1" }]']
  t.has(parseConfig(file('broker', addresses), 'f'), { controllerAddresses: ['b:1'] })
  for (const text of [file('broker'), file('broker', addresses, ids), file('controller', addresses)])
    t.throws(() => parseConfig(text, 'f'), { code: 'CONFIG_INVALID', message: /"controllerAddresses"/ })
  for (const servers of ['b', '1@b:9093', 'b:0', 'b:9093;c:9093'])
    t.throws(
      () => parseConfig(properties('broker', 1, servers, 'PLAINTEXT://a:1'), 'f'),
      {
        message: /^f:3: "controller.quorum.bootstrap.servers"/,
      },
      servers,
    )
})
