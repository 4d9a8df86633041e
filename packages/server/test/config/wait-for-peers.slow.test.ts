// Virtual time.
import { silentLogger, sleep, systemClock } from '@quorate/base'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { parseConfig } from '../../src/config/load-config.ts'
import { parseServerProperties } from '../../src/config/properties/server-properties.ts'
import { type Node, openNode } from '../../src/node/open-node.ts'
import { singleNode } from '../cli/single-node.ts'

const propertiesWith = (value: boolean): string =>
  [
    'process.roles=controller',
    'node.id=1',
    'log.dirs=data',
    'controller.listener.names=CONTROLLER',
    'listeners=CONTROLLER://localhost:9093',
    'controller.quorum.voters=1@localhost:9093',
    `quorate.wait.for.peers=${value}`,
  ].join('\n')

t.test('both kinds of config file accept waitForPeers if it is true', async (t) => {
  t.equal(parseServerProperties(propertiesWith(true), 'server.properties').config.waitForPeers, true)
  t.equal(parseConfig(singleNode(9093, 'waitForPeers: true'), 'node.yaml').waitForPeers, true)
})

t.test('both refuse false, and name their key', async (t) => {
  t.throws(() => parseServerProperties(propertiesWith(false), 'server.properties'), {
    message: /quorate\.wait\.for\.peers.*must be true or absent: the first election always waits/,
  })
  t.throws(() => parseConfig(singleNode(9093, 'waitForPeers: false'), 'node.yaml'), {
    message: /waitForPeers.*must be true or absent: the first election always waits/,
  })
})

t.test('two empty controllers elect no leader before the third starts', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const open = (id: number): Promise<Node> =>
    openNode({
      path: `${path}/${id}`,
      id,
      clusterId: 'test',
      roles: ['controller'],
      controllers: { 1: 'n1', 2: 'n2', 3: 'n3' },
      transport: network.transport(`n${id}`),
      logger: silentLogger,
    })
  await using first = await open(1)
  await using second = await open(2)
  await sleep(systemClock, 20_000)
  t.equal(first.store.members.view().leaderId, undefined)
  await using third = await open(3)
  await t.resolves(Promise.all([first, second, third].map((node) => node.ready())))
})
