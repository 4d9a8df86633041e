import { setTimeout as sleep } from 'node:timers/promises'
import { terminate } from '@quorate/testkit'
import { ProcessCluster, type Server } from '../../torture/kafka/cluster.ts'
import { scratchDirectory } from '../kafka/scratch.ts'
import { cpuSeconds, residentMegabytes } from '../kafka/usage.ts'
import { OtherProducer, Topics } from './workload.ts'

/** What one phase took, in seconds. `cpu` is the sum of the four nodes, and `pause` the longest wait of the other producer. */
export interface Phase {
  readonly seconds: number
  readonly cpu: number
  readonly pause: number
}

/** A cluster to measure. */
export interface Subject {
  readonly name: string
  readonly server: Server
  readonly partitions: number
}

interface Run {
  readonly cluster: ProcessCluster
  readonly topics: Topics
  readonly phase: (name: string, task: () => Promise<unknown>) => Promise<Phase>
}

const loadRecordBytes = 2_000

/** Runs `use` on one controller and three brokers with default settings, and then reads every record back. */
async function withRun<Result>(
  { name, server, partitions }: Subject,
  use: (run: Run) => Promise<Result>,
): Promise<Result> {
  using scratch = scratchDirectory()
  const options = { server, directory: scratch.path, nodes: 3, hasSeparateController: true }
  await using cluster = await ProcessCluster.format(options)
  cluster.start()
  await cluster.settled()
  await using other = await OtherProducer.start(cluster.brokers)
  await using topics = new Topics(cluster.brokers, partitions)
  const phase: Run['phase'] = async (what, task) => {
    const [startMs, before] = [performance.now(), cpuSeconds(cluster).working]
    await task()
    const seconds = (performance.now() - startMs) / 1_000
    const figures = { seconds, cpu: cpuSeconds(cluster).working - before, pause: await other.takePause() }
    const cpu = figures.cpu >= 0 ? `, ${figures.cpu.toFixed(1)} CPU s` : ''
    process.stderr.write(
      `${name}, ${partitions} partitions; ${what}: ${seconds.toFixed(1)} s${cpu}, pause ${figures.pause.toFixed(1)} s\n`,
    )
    return figures
  }
  const result = await use({ cluster, topics, phase })
  await phase('read every record', () => topics.verify())
  return result
}

/** Creates the partitions, stops one broker and kills another. It keeps the third running for at least `minSeconds`. */
export function lifeCycle(subject: Subject, minSeconds: number) {
  return withRun(subject, async ({ cluster, topics, phase }) => {
    const endMs = performance.now() + minSeconds * 1_000
    const survivor = cluster.brokers[0]!
    const restart = (id: number): Promise<void> => {
      cluster.start([id])
      return topics.untilAll(survivor, ({ isr }) => isr.length === 3)
    }
    // Kafka's busy followers can leave the ISR, and some partitions then have no leader until the broker returns.
    const untilGone = (id: number): Promise<void> =>
      topics.untilAll(survivor, ({ leader, isr }) => leader !== id && !isr.includes(id))
    const create = await phase('create', () => topics.create().then(() => topics.write(100)))
    const second = await phase('a second record', () => topics.write(100))
    const mebibytes = (residentMegabytes(cluster) * 1e6) / 2 ** 20
    const stop = await phase('stop', () => terminate(cluster.process(2), 'SIGTERM'))
    if (cluster.process(2).exitCode === 1) throw new Error(await cluster.output(2))
    await untilGone(2)
    const afterStop = await phase('restart after the stop', () => restart(2))
    const kill = await phase('kill', () => terminate(cluster.process(3)).then(() => untilGone(3)))
    const afterKill = await phase('restart after the kill', () => restart(3))
    const rest = await phase('further records', async () => {
      do {
        await topics.write(100)
        await sleep(Math.max(0, Math.min(30_000, endMs - performance.now())))
      } while (performance.now() < endMs)
    })
    return { create, second, mebibytes, stop, afterStop, kill, afterKill, rest }
  })
}

/** Three rounds of `megabytes`, spread evenly over new partitions. */
export function evenLoad(subject: Subject, megabytes: number): Promise<Phase[]> {
  const records = Math.ceil((megabytes * 1e6) / loadRecordBytes / subject.partitions)
  return withRun(subject, async ({ topics, phase }) => {
    await phase('create', () => topics.create().then(() => topics.write(100)))
    const rounds: Phase[] = []
    for (const round of [1, 2, 3])
      rounds.push(
        await phase(`round ${round}`, async () => {
          for (let record = 0; record < records; record++) await topics.write(loadRecordBytes)
        }),
      )
    return rounds
  })
}
