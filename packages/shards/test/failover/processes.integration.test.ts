import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { controller } from '@quorate/controller'
import { openStore } from '@quorate/store'
import { Process, until } from '@quorate/testkit'
import t from 'tap'
import { connectShards } from '../../src/index.ts'

t.test(
  'creating 3,000 shards under load moves no leader, and a killed server is fenced early',
  { timeout: 240_000 },
  async (t) => {
    const root = t.testdir()
    await using stack = new AsyncDisposableStack()
    const peers = { 1: await freeAddress() }
    const fencings: object[] = []
    const logger = {
      ...silentLogger,
      warn: (fields: object) => void ('reporterId' in fields && fencings.push(fields)),
    }
    const voter = stack.use(
      await openStore(controller, { id: 1, peers, path: join(root, 'controller'), logger }),
    )
    await voter.execute.beginCluster({ clusterId: 'shop' })
    const servers = await Array.fromAsync([11, 12, 13], () => freeAddress())
    const processes = servers.map((listen, index) => {
      const home = join(root, `${index}`)
      const task = { id: 11 + index, peers, listen, path: join(home, 'data') }
      return stack.use(new Process(join(import.meta.dirname, 'server-process.ts'), home, { task }))
    })
    await Promise.all(processes.map((one) => one.start()))
    const configs = [{ name: 'min.insync.replicas', value: '2' }]
    const create = (name: string, numPartitions: number) =>
      voter.execute.createTopics({ topics: [{ name, numPartitions, replicationFactor: 3, configs }] })
    const client = stack.use(connectShards({ servers }))
    const write = (topicName: string, partitionId: number) => client.write({ topicName, partitionId }, 'mark')

    await create('busy', 3)
    const state = { isOn: true }
    const load = Array.from({ length: 9 }, async (_, caller) => {
      while (state.isOn) await write('busy', caller % 3)
    })
    const grow = async () => {
      await create('many', 3_000)
      for (const partitionId of [2_997, 2_998, 2_999]) await write('many', partitionId)
    }
    await Promise.all([grow().finally(() => (state.isOn = false)), ...load])
    t.same([[...voter.image.partitions].filter(({ leaderEpoch }) => leaderEpoch > 0), fencings], [[], []])

    await processes[0]!.kill()
    await until(() => fencings.length > 0)
    t.match(fencings, [{ brokerId: 11, reporterId: /^1[23]$/ }])
    await t.resolves(Promise.all([0, 1, 2].map((partitionId) => write('busy', partitionId))))
  },
)
