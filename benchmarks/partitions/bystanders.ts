/** How long a producer waits for work on partitions that are not its own. All figures are in seconds. */
import { setTimeout as sleep } from 'node:timers/promises'
import { terminate } from '@quorate/testkit'
import { type ProcessCluster, withAdmin } from '../../torture/kafka/cluster.ts'
import { electPreferred, untilLeaders, writeTo } from '../../torture/kafka/direct-requests.ts'
import { type Subject, withBrokers } from './measure.ts'
import { untilInSegments } from './observe.ts'
import { createTopics, Topics } from './workload.ts'

const timeout = 600_000
const killedId = 3
/** Lets the followers report their positions in the last topics. */
const restMs = 3_000

const secondsSince = (startMs: number): number => (performance.now() - startMs) / 1_000

/** Kills a broker with empty partitions, and writes to two small topics that were created before and after those. */
export function failover(subject: Subject) {
  return withBrokers(subject, async (cluster) => {
    const { brokers } = cluster
    const survivor = brokers[0]!
    await using idle = new Topics(brokers, subject.partitions)
    await createTopics(brokers, ['oldest'], 6)
    await idle.create()
    await createTopics(brokers, ['newest'], 6)
    for (const topic of ['oldest', 'newest'])
      await writeToAll(cluster, topic, await untilLeaders(survivor, topic))
    await sleep(restMs)
    const killedMs = performance.now()
    await terminate(cluster.process(killedId), 'SIGKILL')
    const resume = async (topic: string) => {
      const leaders = await untilLeaders(survivor, topic, (id) => id !== killedId)
      const ledMs = performance.now()
      await writeToAll(cluster, topic, leaders)
      return { sinceLeaders: secondsSince(ledMs), sinceKill: secondsSince(killedMs) }
    }
    const [oldest, newest] = await Promise.all([resume('oldest'), resume('newest')])
    await idle.untilAll(survivor, ({ isr }) => !isr.includes(killedId))
    return { oldest, newest, allIsrs: secondsSince(killedMs) }
  })
}

/** Deletes a topic with files on broker 1, and moves the leadership of another partition there. It times the election and a write. */
export function deletion(subject: Subject) {
  return withBrokers(subject, (cluster) =>
    withAdmin(
      cluster.brokers,
      async (admin) => {
        const broker = cluster.brokers[0]!
        const create = async (topic: string, length: number, replicas: number[]): Promise<void> => {
          const replicaAssignment = Array.from({ length }, (_, partition) => ({ partition, replicas }))
          await admin.createTopics({ topics: [{ topic, replicaAssignment }], timeout, waitForLeaders: false })
          await writeToAll(cluster, topic, await untilLeaders(broker, topic))
        }
        const move = async (partition: number): Promise<number> => {
          const startMs = performance.now()
          await electPreferred(broker, 'moved', partition)
          await writeTo(broker, 'moved', [partition])
          return secondsSince(startMs)
        }
        await create('moved', 2, [2, 1])
        await create('deleted', subject.partitions, [1])
        if (subject.isQuorate) await untilInSegments(cluster, subject.partitions + 2, 100, [1])
        const partitionAssignment = [0, 1].map((partition) => ({ partition, replicas: [1, 2] }))
        await admin.alterPartitionReassignments({
          topics: [{ topic: 'moved', partitionAssignment }],
          timeout,
        })
        const before = await move(0)
        await admin.deleteTopics({ topics: ['deleted'], timeout })
        return { before, after: await move(1) }
      },
      timeout,
    ),
  )
}

async function writeToAll(
  { brokers }: ProcessCluster,
  topic: string,
  leaders: readonly number[],
): Promise<void> {
  const byLeader = Map.groupBy(leaders.keys(), (partition) => leaders[partition]!)
  await Promise.all(Array.from(byLeader, ([id, partitions]) => writeTo(brokers[id - 1]!, topic, partitions)))
}
