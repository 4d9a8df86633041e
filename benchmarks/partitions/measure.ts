import { terminate } from '@quorate/testkit'
import { ProcessCluster, type Server } from '../../torture/kafka/cluster.ts'
import { scratchDirectory } from '../kafka/scratch.ts'
import { cpuSeconds, residentMegabytes } from '../kafka/usage.ts'
import { disturbances, probed, retainedBytes, startUntilReady, untilInSegments } from './observe.ts'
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
  /** Whether its output and its files can be observed. The figures that need those are NaN for Kafka. */
  readonly isQuorate: boolean
  readonly partitions: number
}

interface Run {
  readonly isQuorate: boolean
  readonly cluster: ProcessCluster
  readonly topics: Topics
  readonly phase: (name: string, task: () => Promise<unknown>) => Promise<Phase>
}

const loadRecordBytes = 2_000
/** More than a batch with one record of 100 bytes, and less than two. */
const twoRecordsBytes = 300

/** Runs `use` on one controller and three brokers with default settings. */
export async function withBrokers<Result>(
  { server, isQuorate }: Subject,
  use: (cluster: ProcessCluster) => Promise<Result>,
): Promise<Result> {
  using scratch = scratchDirectory()
  const options = {
    server: isQuorate ? probed(server) : server,
    directory: scratch.path,
    nodes: 3,
    hasSeparateController: true,
    // Kafka's default, for both systems.
    properties: { 'min.insync.replicas': 1 },
  }
  await using cluster = await ProcessCluster.format(options)
  cluster.start()
  await cluster.settled()
  return await use(cluster)
}

/** Runs `use` beside another producer, and then reads every record back. */
function withRun<Result>(subject: Subject, use: (run: Run) => Promise<Result>): Promise<Result> {
  const { name, isQuorate, partitions } = subject
  return withBrokers(subject, async (cluster) => {
    await using other = await OtherProducer.start(cluster.brokers)
    await using topics = new Topics(cluster.brokers, partitions)
    const phase: Run['phase'] = async (what, task) => {
      const [startMs, before] = [performance.now(), cpuSeconds(cluster).working]
      await task()
      const seconds = (performance.now() - startMs) / 1_000
      const figures = { seconds, cpu: cpuSeconds(cluster).working - before, pause: await other.takePause() }
      const cpu = figures.cpu >= 0 ? `, ${figures.cpu.toFixed(1)} CPU s` : ''
      const { blockSeconds, fencings } = await disturbances(cluster)
      const soFar = isQuorate ? `; so far ${fencings} fencings, and a block of ${blockSeconds} s` : ''
      process.stderr.write(
        `${name}, ${partitions} partitions; ${what}: ${seconds.toFixed(1)} s${cpu}, pause ${figures.pause.toFixed(1)} s${soFar}\n`,
      )
      return figures
    }
    const result = await use({ isQuorate, cluster, topics, phase })
    await phase('read every record', () => topics.verify())
    return result
  })
}

/** Stops a broker or kills it, and starts it again. */
async function restart(
  { isQuorate, cluster, topics, phase }: Run,
  id: number,
  signal: 'SIGKILL' | 'SIGTERM',
) {
  const survivor = cluster.brokers[0]!
  const stop = await phase(signal, () => terminate(cluster.process(id), signal))
  if (cluster.process(id).exitCode === 1) throw new Error(await cluster.output(id))
  // Kafka's busy followers can leave the ISR, and some partitions then have no leader until the broker returns.
  const gone = await phase('until it has left the ISRs', () =>
    topics.untilAll(survivor, ({ leader, isr }) => leader !== id && !isr.includes(id)),
  )
  const ready = await phase('restart until ready', async () =>
    isQuorate ? startUntilReady(cluster, id) : cluster.start([id]),
  )
  const inSync = await phase('until in sync', () => topics.untilAll(survivor, ({ isr }) => isr.length === 3))
  return {
    stopSeconds: stop.seconds,
    goneSeconds: stop.seconds + gone.seconds,
    readySeconds: isQuorate ? ready.seconds : NaN,
    inSyncSeconds: ready.seconds + inSync.seconds,
    pause: Math.max(stop.pause, gone.pause, ready.pause, inSync.pause),
  }
}

/** Restarts a broker directly after the first write, while the journal has the records and few partitions have files. */
export function earlyRestart(subject: Subject) {
  return withRun(subject, async (run) => {
    await run.phase('create', () => run.topics.create().then(() => run.topics.write(100)))
    return restart(run, 2, 'SIGTERM')
  })
}

/** Creates the partitions, writes twice and waits for their files. It then stops one broker and kills another. */
export function lifeCycle(subject: Subject) {
  return withRun(subject, async (run) => {
    const { isQuorate, cluster, topics, phase } = run
    const { partitions } = subject
    const emptyBytes = isQuorate ? await retainedBytes(cluster) : NaN
    const create = await phase('create', () => topics.create().then(() => topics.write(100)))
    const second = await phase('a second record', () => topics.write(100))
    const mebibytes = (residentMegabytes(cluster) * 1e6) / 2 ** 20
    const settle = await phase(
      'settle',
      async () => isQuorate && untilInSegments(cluster, partitions, twoRecordsBytes),
    )
    let replicaBytes = NaN
    if (isQuorate)
      await phase('collect garbage', async () => {
        replicaBytes = ((await retainedBytes(cluster)) - emptyBytes) / partitions
        process.stderr.write(`${Math.round(replicaBytes)} bytes for each replica\n`)
      })
    const stopped = await restart(run, 2, 'SIGTERM')
    const killed = await restart(run, 3, 'SIGKILL')
    const third = await phase('a third record', () => topics.write(100))
    const disturbed = isQuorate ? await disturbances(cluster) : { blockSeconds: NaN, fencings: NaN }
    return { create, second, mebibytes, settle, replicaBytes, stopped, killed, third, ...disturbed }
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
