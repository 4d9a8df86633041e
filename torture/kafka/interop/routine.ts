import assert from 'node:assert/strict'
import { mkdir } from 'node:fs/promises'
import { eventually, outputOf, terminate } from '@quorate/testkit'
import { ProcessCluster, quorate, withAdmin } from '../cluster.ts'
import { toolArguments } from '../java.ts'
import { SteadyProducer } from '../steady-producer.ts'
import { jsonFile, type Target, toolOf } from './checks.ts'
import { runManualCommands } from './manual-commands.ts'
import { consume, patience, send } from './programs.ts'

const topic = 'orders'
/** Partition 1 has this many records of 100 kB, which take minutes at the slow rate. */
const largeRecords = 40
const slowRate = 10_000

/** An operator's routine with Kafka's tools, under a producer: three brokers get a fourth, and remove it again. */
export async function runRoutine(directory: string): Promise<void> {
  await mkdir(directory)
  await using cluster = await ProcessCluster.format({ server: quorate(), directory, nodes: 4 })
  const [three, brokers] = [[1, 2, 3], cluster.brokers.slice(0, 3)]
  const target = { cluster, bootstrap: brokers.join(','), directory }
  cluster.start(three)
  await cluster.settled(three)
  await runManualCommands(target)

  await toolOf(target, 'TopicCommand')(`--create --topic ${topic} --replica-assignment 1:2,1:2`, /Created/)
  for (let record = 0; record < largeRecords; record += 5)
    await send(
      brokers,
      topic,
      Array.from({ length: 5 }, () => ({ partition: 1, value: 'x'.repeat(100_000) })),
    )
  // The group's internal topic is placed now, so that the fourth broker gets none of it.
  await consume(brokers, { topic, groupId: 'before' }, ({ length }) => length === largeRecords)
  let acknowledged: number
  {
    await using producer = new SteadyProducer(brokers, topic)
    const step = async (run: () => Promise<void>): Promise<void> => {
      await run()
      const before = producer.acknowledged
      await eventually('the producer continues', () => producer.acknowledged > before + 5)
    }
    cluster.start([4])
    await step(() => cluster.settled())
    await step(() => changeOfPlan(target))
    await step(() => moveTo(target, [4, 2]))
    await step(() => moveTo(target, [3, 2]))
    await step(() => removeFourth(target))
    acknowledged = producer.acknowledged
  }
  await consume(brokers, { topic, groupId: 'after' }, (messages) => {
    const values = new Set(messages.map(({ value }) => String(value)))
    const large = messages.filter(({ value }) => value!.length === 100_000)
    const numbers = Array.from({ length: acknowledged }, (_, number) => String(number))
    return large.length === largeRecords && numbers.every((number) => values.has(number))
  })
}

const reassignOf = (target: Target) => toolOf(target, 'reassign.ReassignPartitionsCommand')

/** @returns the option that names the plan */
async function planOf(
  target: Target,
  partitions: readonly number[],
  replicas: readonly number[],
): Promise<string> {
  const plan = { partitions: partitions.map((partition) => ({ topic, partition, replicas })) }
  return `--reassignment-json-file ${await jsonFile(target, 'plan.json', plan)}`
}

function replicasOf({ bootstrap }: Target): Promise<string[]> {
  return withAdmin(bootstrap.split(','), async (admin) => {
    const { topics } = await admin.fetchTopicMetadata({ topics: [topic] })
    return topics[0]!.partitions.map(({ replicas }) => String(replicas))
  })
}

/** Starts a slow move of the large partition, gives it another target, and cancels it. */
async function changeOfPlan(target: Target): Promise<void> {
  const reassign = reassignOf(target)
  await reassign(
    `--execute ${await planOf(target, [1], [1, 4])} --throttle ${slowRate}`,
    /Successfully started/,
  )
  await toolOf(target, 'ConfigCommand')(
    '--describe --broker 1',
    new RegExp(`leader.replication.throttled.rate=${slowRate} sensitive=false`),
  )
  const plan = await planOf(target, [1], [1, 3])
  await reassign(`--execute --additional ${plan} --throttle ${slowRate}`, /Successfully started/)
  await reassign('--list', /orders-1: replicas: 1,3,2\. adding: 3\. removing: 2\./)
  await reassign(`--cancel ${plan}`, /Successfully cancelled/)
  await eventually(
    'the original replicas are back',
    async () => String(await replicasOf(target)) === '1,2,1,2',
  )
}

/** Moves both partitions under a throttle, and removes it. */
async function moveTo(target: Target, replicas: readonly number[]): Promise<void> {
  const reassign = reassignOf(target)
  const plan = await planOf(target, [0, 1], replicas)
  await reassign(`--execute ${plan} --throttle 1000000`, /Successfully started/)
  const isMoved = async (): Promise<boolean> =>
    (await replicasOf(target)).every((ids) => ids === String(replicas))
  await eventually('the reassignment ends', isMoved, patience)
  await reassign(`--verify ${plan}`, /orders-0 is completed[^]*orders-1 is completed[^]*Clearing/)
}

async function removeFourth(target: Target): Promise<void> {
  const { cluster, bootstrap } = target
  await terminate(cluster.process(4), 'SIGTERM')
  const clusterTool = (command: string, ...more: readonly string[]): Promise<string> =>
    outputOf(['java', ...toolArguments('ClusterTool', [command, '--bootstrap-server', bootstrap, ...more])])
  assert.match(await clusterTool('unregister', '--id', '4'), /Broker 4 is no longer registered/)
  assert.doesNotMatch(await clusterTool('list-endpoints', '--include-fenced-brokers'), /^4\s/m)
  await cluster.settled([1, 2, 3])
}
