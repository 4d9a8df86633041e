// Virtual time.
import { silentLogger } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { controller } from '@quorate/controller'
import { backupStore, openStore, restoreStore } from '@quorate/store'
import { until } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import * as brokers from '../../src/index.ts'

t.test(
  'a restore stops a broker with isCaughtUp before any deletion, and it serves again with a new label',
  async (t) => {
    const opened = closers()
    t.teardown(() => opened.closeAll())
    const root = t.testdir()
    const logger = silentLogger
    const shared = { peers: { 1: 'controller' }, transport: memoryNetwork().transport(), logger }
    const voter = opened.add(await openStore(controller, { ...shared, id: 1, path: `${root}/first` }))
    await voter.execute.beginCluster({ clusterId: 'shop' })
    const store = opened.add(await openStore(controller, { ...shared, onRestore: 'reset' }))
    const calls: [id: number, deletes: number][] = []
    const optionsOf = (id: number) => ({
      store,
      id,
      logger,
      endPoints: [{ name: 'HTTP', host: 'localhost', port: id }],
      publishers: [
        {
          name: 'shards',
          publish: ({ deletes }: brokers.LocalChanges) => void calls.push([id, deletes.length]),
        },
      ],
    })
    const plain = opened.add(await brokers.openBroker({ ...optionsOf(11), logDirs: ['a'] }))
    const own = opened.add(
      await brokers.openBroker({ ...optionsOf(12), logDirs: ['b'], isCaughtUp: () => true }),
    )
    await Promise.all([plain.ready(), own.ready()])
    const create = (name: string, brokerIds: number[]) =>
      store.execute.createTopics({ topics: [{ name, assignments: [{ partitionIndex: 0, brokerIds }] }] })
    await create('kept', [12])
    await backupStore(voter, `${root}/backup`)
    await create('lost', [11, 12])
    await until(() => own.partitions.size === 2)
    await voter.close()
    calls.length = 0
    opened.add(await restoreStore(controller, `${root}/backup`, { ...shared, id: 1, path: `${root}/second` }))
    await until(() => calls.some(([id, deletes]) => id === 11 && deletes === 1) && plain.serving)
    t.same([calls.filter(([id]) => id === 12), own.serving], [[], false])
    if (!t.passing()) return
    t.match(await own.failed, { code: 'BROKER_METADATA_RESTORED', details: { restoredAt: store.restoredAt } })

    const reopen = async (restoredAt: number) => {
      let stored: brokers.DiskLabel = { directoryId: 'b', brokerId: 12, clusterId: 'shop', restoredAt }
      const label = { read: () => stored, write: (next: brokers.DiskLabel) => (stored = next) }
      return opened.add(
        await brokers.openShardServer({ ...optionsOf(12), label, copy: async () => t.fail() }),
      )
    }
    await t.rejects((await reopen(0)).broker.ready(), { code: 'BROKER_STORAGE_MISMATCH' })
    t.notOk(calls.some(([id]) => id === 12))
    const server = await reopen(store.restoredAt)
    await server.broker.ready()
    t.same(store.image.brokers.get(12)!.logDirs, ['b'])
    t.equal(await server.read([...store.image.partitions][0]!, () => 'served'), 'served')
  },
)
