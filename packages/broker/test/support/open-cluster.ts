import { seededRandom } from '@quorate/base/testing'
import type { Test } from 'tap'
import { type Broker, type BrokerOptions, openBroker } from '../../src/index.ts'
import { LocalCluster } from './local-cluster.ts'

/** A cluster, and how a broker is opened there. */
export async function openCluster(t: Test) {
  const cluster = await LocalCluster.open()
  t.teardown(() => cluster[Symbol.asyncDispose]())
  const { clock } = cluster
  const random = seededRandom(1)
  const open = async (options: Partial<BrokerOptions> = {}): Promise<Broker> => {
    const broker = await openBroker({
      store: cluster.seen,
      id: 1,
      endPoints: [{ name: 'PLAINTEXT', host: 'b1', port: 9092 }],
      logDirs: ['directory-1'],
      clock,
      random,
      ...options,
    })
    t.teardown(() => clock.settle(broker.close({ controlled: false })))
    return broker
  }
  const ready = async (options?: Partial<BrokerOptions>): Promise<Broker> => {
    const broker = await open(options)
    await clock.settle(broker.ready())
    return broker
  }
  return { cluster, clock, open, ready }
}
