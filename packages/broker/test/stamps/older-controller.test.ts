import { silentLogger } from '@quorate/base'
import { disksOf } from '@quorate/controller/internal'
import { StoreError } from '@quorate/store'
import t from 'tap'
import { memoryPartitionStorage, openBroker, openShardServer } from '../../src/index.ts'
import type { BrokerOptions, DiskLabel } from '../../src/index.ts'
import { TestCluster } from '../support/cluster.ts'

const kinds = {
  'a broker with storage': (options: BrokerOptions) =>
    openBroker({
      ...options,
      replication: { storage: memoryPartitionStorage(), connect: () => t.fail() as never },
    }),
  async 'a shard server'({ logDirs: _logDirs, ...options }: BrokerOptions) {
    let stored: DiskLabel | undefined
    const label = { read: () => stored, write: (next: DiskLabel) => (stored = next) }
    return (await openShardServer({ ...options, label, copy: async () => undefined })).broker
  },
}

for (const [kind, open] of Object.entries(kinds))
  t.test(
    `${kind} registers under a controller of release 0.13, and its successor records a stamp`,
    async (t) => {
      const cluster = await TestCluster.open({ controllers: 1, brokers: 0 })
      t.teardown(() => cluster.close())
      let isOld = true
      const refusal = new StoreError('STORE_UPGRADE_PENDING', 'older', { reason: 'older-definition' })
      const withOldLeader = (store: BrokerOptions['store']) => {
        const refusing = (name: 'registerBroker' | 'stampDisk') => (input: object) =>
          isOld && 'disk' in input ? Promise.reject(refusal) : store.execute[name](input as never)
        const execute = {
          ...store.execute,
          registerBroker: refusing('registerBroker'),
          stampDisk: refusing('stampDisk'),
        }
        return new Proxy(store, {
          get(target, name) {
            const value = name === 'execute' ? execute : Reflect.get(target, name)
            return typeof value === 'function' ? value.bind(target) : value
          },
        })
      }
      const warnings: object[] = []
      const logger = { ...silentLogger, warn: (fields: object) => void warnings.push(fields) }
      await cluster.start(11, {
        logger,
        open: (options) => open({ ...options, store: withOldLeader(options.store) }),
      })
      await cluster.clock.settle(cluster.broker(11).ready())
      await cluster.clock.advance(30_000)
      t.same([disksOf(cluster.image, 11), warnings], [[], []])
      isOld = false
      await cluster.clock.advance(10_000)
      t.match(disksOf(cluster.image, 11), [{ brokerEpoch: cluster.broker(11).brokerEpoch, count: 1 }])
    },
  )
