import { rpcClient } from '@quorate/transport'
import t from 'tap'
import { replicaFetchApi, type ReplicaFetchRequest } from '../../src/records/replication/replica-fetch-api.ts'
import { batchOf, ok, RecordCluster } from '../support/record-cluster.ts'

t.test(
  'a leader rejects stale brokers and broken sessions, and does not count a diverging follower',
  async (t) => {
    const cluster = await RecordCluster.create(t, [11, 12])
    const { clock, random } = cluster
    cluster.separate(12)
    ok(await cluster.append(['a'], { acks: 1 }))
    const client = rpcClient({
      transport: cluster.network.transport('test'),
      address: 'broker-11:9092',
      clock,
      random,
    })
    t.teardown(() => clock.settle(client.close()))
    const brokerEpoch = cluster.broker(12).brokerEpoch!
    const fetch = (request: Partial<ReplicaFetchRequest>) => {
      const defaults = {
        brokerId: 12,
        brokerEpoch,
        sessionId: 1,
        sequence: 0,
        maxWaitMs: 10,
        maxBytes: 1_048_576,
        positions: [],
      }
      return clock.settle(client.request(replicaFetchApi, { ...defaults, ...request }))
    }
    for (const request of [{ brokerEpoch: brokerEpoch - 1 }, { brokerId: 99 }, { sequence: 1 }])
      await t.rejects(fetch(request), { code: 'BROKER_FETCH_REJECTED' })
    const position = {
      ...cluster.id,
      leaderEpoch: 0,
      fetchOffset: 5,
      lastFetchedEpoch: 0,
      logStartOffset: 0,
      highWatermark: 0,
      replicatedOffset: 0,
      compactedOffset: 0,
      cleanOffset: 0,
    }
    t.match(await fetch({ positions: [position] }), {
      answers: [{ kind: 1, divergingEpoch: 0, divergingEndOffset: 1 }],
    })
    t.equal(cluster.status()?.highWatermark, 0)
    await t.rejects(fetch({}), { code: 'BROKER_FETCH_REJECTED' }, 'a repeated request ends the session')
  },
)

t.test('a follower stores nothing of a damaged or misplaced response, and recovers', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12], {}, { replicaLagTimeMaxMs: 30_000 })
  ok(await cluster.append(['a']))
  const flipped = batchOf(['b'], { baseOffset: 1, leaderEpoch: 0 })
  flipped[flipped.length - 2]! ^= 1
  const wrong = [
    flipped,
    batchOf(['b'], { baseOffset: 0, leaderEpoch: 0 }),
    batchOf(['b'], { baseOffset: 1, leaderEpoch: 1 }),
    batchOf(['no marker'], { baseOffset: 1, leaderEpoch: 0, producerId: 7, isControl: true }),
  ]
  const log = await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0`)
  const read = log.read.bind(log)
  log.read = async (from, maxBytes) => {
    const [batch] = await read(from, maxBytes)
    return [{ ...batch!, payload: wrong.shift() ?? batch!.payload }]
  }
  ok(await cluster.append(['c']))
  t.same([wrong, await cluster.stored(12)], [[], ['0:a', '1:c']])
})
