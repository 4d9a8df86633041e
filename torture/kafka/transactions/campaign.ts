import type { ChildProcess } from 'node:child_process'
import { appendFileSync, closeSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, launch, terminate } from '@quorate/testkit'
import { seededRandom } from '../../random.ts'
import type { Outcome } from '../../runner/campaign.ts'
import { apacheKafkaForTests, ProcessCluster, quorate, withAdmin } from '../cluster.ts'
import { type CampaignOptions, faults, injectFaults, quickFailover } from '../faults.ts'
import { compileJava } from '../java.ts'
import { Copiers, memberSessionMs } from './copiers.ts'
import { checkTransactions, type History } from './history.ts'
import { checkOwnership } from './ownership.ts'
import { JavaClient, kafkajsProducers } from './producers.ts'
import { inputs, Writer } from './writer.ts'

const properties = {
  ...quickFailover,
  'transaction.state.log.num.partitions': 4,
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1_000,
  'group.consumer.min.session.timeout.ms': memberSessionMs,
  'group.consumer.session.timeout.ms': memberSessionMs,
  'group.consumer.min.heartbeat.interval.ms': 500,
  'group.consumer.heartbeat.interval.ms': 500,
  'log.cleaner.backoff.ms': 1_000,
}
const compaction = {
  'cleanup.policy': 'compact',
  'segment.ms': '2000',
  'min.cleanable.dirty.ratio': '0.01',
  'delete.retention.ms': '2000',
}

/**
 * Injects faults into four brokers under four transactional writers and a KIP-848 group that copies their records.
 *
 * @throws Error if the cluster does not recover
 */
export async function runTransactions(options: CampaignOptions, isApacheKafka: boolean): Promise<Outcome> {
  const { directory } = options
  const server = isApacheKafka ? apacheKafkaForTests : quorate()
  await using cluster = await ProcessCluster.format({ server, directory, nodes: 4, properties })
  cluster.start()
  const { brokers } = cluster
  const launchJava = javaLauncher(directory, brokers)
  await cluster.settled()
  await createTopics(brokers)

  const remote = launchJava('Remote', 'java')
  await using _ = { [Symbol.asyncDispose]: () => terminate(remote) }
  const java = new JavaClient(remote)
  await using copiers = new Copiers((...args) => launchJava('Copier', ...args))
  const random = seededRandom(options.seed + 1)
  const log = (line: string): void =>
    appendFileSync(join(directory, 'writers.log'), `${new Date().toJSON()} ${line}\n`)
  const writers = Object.entries({ kafkajs: kafkajsProducers(brokers), java: java.producer }).flatMap(
    ([client, newProducer]) =>
      [1, 2].map(
        (n) =>
          new Writer({
            name: `${client}${n}`,
            newProducer,
            brokers,
            log,
            random: seededRandom(random.seed()),
          }),
      ),
  )

  const recover = async (): Promise<void> => {
    await cluster.settled()
    const commits = (): number[] => [...writers.map(({ counts }) => counts.commits), copiers.commits]
    const before = commits()
    await eventually('every writer and the group commit', () => commits().every((n, at) => n > before[at]!))
    if (cluster.processes.some((child) => child.exitCode !== null)) throw new Error('a broker has ended')
  }
  const names = new Set([
    'SIGKILL',
    'SIGSTOP',
    'SIGKILL of all nodes',
    ...(isApacheKafka ? [] : ['wiped disk']),
  ])
  const chosen = Object.fromEntries(Object.entries(faults).filter(([name]) => names.has(name)))
  const done = new AbortController()
  const [injected, disturbed] = await Promise.all([
    recover()
      .then(() => injectFaults(cluster, chosen, recover, options))
      .finally(() => done.abort()),
    copiers.disturb(random, done.signal),
    ...writers.map((writer) => writer.run(done.signal)),
  ])

  const transactions = writers.flatMap((writer) => writer.transactions)
  const offsetReads = writers.flatMap((writer) => writer.offsetReads)
  const reads = await finalReads(cluster, java)
  const observed = { transactions, offsetReads, consumed: copiers.consumed }
  writeFileSync(
    join(directory, 'history.json'),
    JSON.stringify({ ...observed, reads, members: copiers.events }),
  )
  const ownership = checkOwnership(copiers.events)
  const violations = new Set([
    ...reads.flatMap((read) => checkTransactions({ ...observed, ...read })),
    ...writers.flatMap((writer) => writer.violations),
    ...ownership.violations,
  ])
  const sum = (count: keyof Writer['counts']): number =>
    writers.reduce((all, { counts }) => all + counts[count], 0)
  const figures = {
    ...injected,
    ...disturbed,
    'transactions committed': sum('commits'),
    'transactions aborted': sum('aborts'),
    'transactions abandoned': sum('abandoned'),
    'producers fenced': sum('fenced'),
    'commits with an unknown outcome': transactions.filter(({ outcome }) => outcome === 'unknown').length,
    'committed offsets checked': offsetReads.length,
    'records in the log': reads[0]!.log.length,
    'transactions of the group': copiers.commits,
    'assignments checked': ownership.assignments,
  }
  return { figures, violations: [...violations] }
}

function javaLauncher(directory: string, brokers: readonly string[]) {
  const sources = ['Remote.java', 'Copier.java'].map((file) => join(import.meta.dirname, file))
  const java = compileJava(directory, sources, '-Dorg.slf4j.simpleLogger.showDateTime=true')
  return (program: string, name: string, ...args: readonly string[]): ChildProcess => {
    const log = openSync(join(directory, `${name}.log`), 'a')
    const child = launch([...java, program, brokers.join(), ...args], { stdio: ['pipe', 'pipe', log] })
    closeSync(log)
    return child
  }
}

async function createTopics(brokers: readonly string[]): Promise<void> {
  const topics = Object.entries({ ...inputs, copies: 3 }).map(([topic, numPartitions]) => ({
    topic,
    numPartitions,
    replicationFactor: 3,
    configEntries: Object.entries({
      'min.insync.replicas': '2',
      ...(topic === 'compacted' && compaction),
    }).map(([name, value]) => ({
      name,
      value,
    })),
  }))
  await withAdmin(brokers, (admin) => admin.createTopics({ topics, waitForLeaders: false }), 30_000)
}

type FinalRead = Pick<History, 'log' | 'copies' | 'ends'>

/** Reads all topics, and again after restarting each broker, so that other replicas serve them. */
async function finalReads(cluster: ProcessCluster, java: JavaClient): Promise<FinalRead[]> {
  const topics = Object.keys(inputs)
  const readOnce = async (): Promise<FinalRead> => {
    const ends = (await java.call('ends', ...topics, 'copies', '__consumer_offsets')).map((word) => {
      const [partition, stable, high] = word.split(':')
      return { partition: partition!, lastStableOffset: Number(stable), highWatermark: Number(high) }
    })
    return { ends, log: await java.call('read', ...topics), copies: await java.call('read', 'copies') }
  }
  // Timeouts must end the open transactions, and the group must catch up. After a minute, the checker reports what is missing.
  const read = async (): Promise<FinalRead> => {
    const deadline = Date.now() + 60_000
    let last!: FinalRead
    await eventually('the topics can be read', async () => {
      const { ends, log, copies } = (last = await readOnce())
      const isStable = ends.every((end) => end.lastStableOffset >= end.highWatermark)
      return (isStable && copies.length >= log.length) || Date.now() > deadline
    })
    return last
  }
  const reads = [await read()]
  for (const id of cluster.ids) {
    await terminate(cluster.process(id), 'SIGTERM')
    cluster.start([id])
    await cluster.settled()
    reads.push(await read())
  }
  return reads
}
