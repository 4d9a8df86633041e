import t from 'tap'
import { RecordCluster } from '../support/record-cluster.ts'

t.test('a counter follows the time for which the storage has made writes wait', async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  const counted = async (writeWaitMs: number | undefined): Promise<number | undefined> => {
    Object.assign(cluster.storages.get(11)!, { writeWaitMs })
    await cluster.clock.advance(2_000)
    return cluster.gauges.get('11 broker_write_wait_ms')
  }
  t.same([await counted(undefined), await counted(30.5), await counted(100)], [undefined, 30, 100])
})
