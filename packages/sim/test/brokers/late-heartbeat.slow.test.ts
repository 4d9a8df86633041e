import { sleep } from '@quorate/base'
import t from 'tap'
import { brokers, type ClusterOfBrokers } from '../../src/brokers/brokers.ts'
import { Cluster } from '../../src/cluster/cluster.ts'
import { noFaults } from '../no-faults.ts'

t.test("a crashed broker's session counts from a heartbeat that a slow read has delayed", async (t) => {
  const cluster = new Cluster({
    ...noFaults,
    tuning: { ...noFaults.tuning, tailCacheBytes: 1 },
    application: brokers,
  })
  const { history, sessionTimeoutMs } = cluster.application as ClusterOfBrokers
  const broker = cluster.nodes.at(-1)!
  const isFenced = () => history.image?.brokers.get(broker.id)?.fenced !== false
  for (const node of cluster.nodes) await node.start()
  await cluster.run(30_000, () => !isFenced())
  await cluster.run(sessionTimeoutMs)
  // The broker misses a write, so that only its fetches read the log before it.
  const leader = cluster.leader!
  const {
    clock,
    raftOptions: { log },
  } = leader.process!
  const missed = log.endOffset
  cluster.network.block(leader.id, broker.id)
  for (let key = 0; log.endOffset === missed; await cluster.run(100)) leader.write(key++)
  const read = log.read.bind(log)
  log.read = async (from, options) => {
    if (from <= missed) await sleep(clock, 2 * sessionTimeoutMs)
    return read(from, options)
  }
  await cluster.run(sessionTimeoutMs / 2)

  broker.kill()

  await cluster.run(2.3 * sessionTimeoutMs)
  t.equal(isFenced(), false, 'the late heartbeat has unfenced it')
  t.equal(await cluster.run(sessionTimeoutMs, isFenced), true)
})
