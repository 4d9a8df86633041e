import { silentLogger } from '@quorate/base'
import type { Test } from 'tap'
import { type StartOptions, TestCluster } from '../support/cluster.ts'

/** Brokers with `isCaughtUp`, of which 11, 12 and 13 have the topic `good`. */
export async function openOwnData(t: Test, configs: Record<string, string> = {}, first: StartOptions = {}) {
  const cluster = await TestCluster.open({ controllers: 1, brokers: 0, sessionTimeoutMs: 2_000 })
  t.teardown(() => cluster.close())
  const { clock } = cluster
  const store = () => cluster.process(1).store
  const run = async <Result>(call: Promise<Result>) => {
    const result = await clock.settle(call)
    await clock.advance(50)
    return result
  }
  const start = async (id: number, options: StartOptions = {}) => {
    await cluster.start(id, { isCaughtUp: () => true, logger: silentLogger, ...options })
    await run(cluster.broker(id).ready())
  }
  const create = (name: string, brokerIds: number[]) => {
    const own = Object.entries(configs).map(([name, value]) => ({ name, value }))
    return run(
      store().execute.createTopics({
        topics: [{ name, configs: own, assignments: [{ partitionIndex: 0, brokerIds }] }],
      }),
    )
  }
  await start(11, first)
  for (const id of [12, 13]) await start(id)
  await create('good', [11, 12, 13])
  return {
    cluster,
    clock,
    store,
    run,
    start,
    create,
    stop: async (...ids: number[]) => {
      for (const id of ids) await run(cluster.process(id).close())
    },
    partition: (name = 'good') =>
      cluster.image.partitions.get([[...cluster.image.topics.where({ name })][0]!.topicId, 0])!,
    move: (replicas: number[]) =>
      run(
        store().execute.alterPartitionReassignments({
          topics: [{ name: 'good', partitions: [{ partitionIndex: 0, replicas }] }],
        }),
      ),
    elect: (election: 'preferred' | 'unclean') =>
      run(store().execute.electLeaders({ election, topicPartitions: null })),
    problems: async () => (await clock.settle(store().status())).problems,
  }
}
