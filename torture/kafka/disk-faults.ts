import { open, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { eventually, outputOf, terminate } from '@quorate/testkit'
import type { Random } from '../random.ts'
import { type ProcessCluster, withAdmin } from './cluster.ts'

interface Partition {
  readonly topic: string
  readonly topicId: string
  readonly partitionId: number
  readonly replicas: readonly number[]
  readonly leader: number
  readonly isr: readonly number[]
}

const program = fileURLToPath(import.meta.resolve('@quorate/server/bin'))
/** The size of a batch without records. */
const headerBytes = 61

function admin({ controllers }: ProcessCluster, ...args: readonly string[]): Promise<string> {
  return outputOf([process.execPath, program, ...args, '--bootstrap', controllers.join(',')])
}

async function partitionsOf(cluster: ProcessCluster): Promise<readonly Partition[]> {
  return JSON.parse(await admin(cluster, 'describe', 'partitions', '--json')) as Partition[]
}

/** Keeps a node's disk full until it has left every ISR, and for `ms` longer. */
export async function fillDisk(cluster: ProcessCluster, id: number, ms: number): Promise<void> {
  await cluster.setDiskFull(id, true)
  await eventually(`node ${id} leaves every ISR`, async () =>
    (await partitionsOf(cluster)).every(({ isr }) => !isr.includes(id)),
  )
  await sleep(ms)
  await cluster.setDiskFull(id, false)
}

/** Inverts a bit in each of a node's preferred replicas, makes the node read them, and waits for the repairs. Half of the repairs are interrupted by SIGKILL. */
export async function damageReplica(cluster: ProcessCluster, id: number, random: Random): Promise<void> {
  const preferred = (await partitionsOf(cluster)).filter(({ replicas }) => replicas[0] === id)
  const timesFound = async (): Promise<number> =>
    (await cluster.output(id)).split('a replica is damaged').length
  const before = await timesFound()
  // After a crash, the journal could overwrite the damage.
  await terminate(cluster.process(id), 'SIGTERM')
  const topics = new Set<string>()
  for (const { topic, topicId, partitionId } of preferred)
    if (await invertBit(cluster.logPath(id, `${topicId}-${partitionId}`), random)) topics.add(topic)
  cluster.start([id])
  if (topics.size === 0) return
  const readAsLeader = async (): Promise<void> => {
    // Only a leader reads its log for a client.
    await admin(cluster, 'elect-leaders', '--all-topic-partitions')
    for (const topic of topics)
      await withAdmin(cluster.brokers, (client) => client.fetchTopicOffsetsByTimestamp(topic, 1))
  }
  await eventually(`node ${id} finds the damage`, async () => {
    if ((await timesFound()) > before) return true
    await readAsLeader()
    return false
  })
  if (random.pick([true, false])) {
    await terminate(cluster.process(id))
    cluster.start([id])
  }
  await eventually(`node ${id} leads and reads every repaired replica`, async () => {
    await cluster.settled()
    await readAsLeader()
    const partitions = await partitionsOf(cluster)
    return partitions.every(({ leader, replicas }) => replicas[0] !== id || leader === id)
  })
}

/** Damages the header of a log's first batch. @returns false if the log has none */
async function invertBit(directory: string, random: Random): Promise<boolean> {
  const names = await readdir(directory).catch(() => [])
  const [segment] = names.filter((name) => name.endsWith('.log')).toSorted()
  if (segment === undefined) return false
  await using file = await open(join(directory, segment), 'r+')
  const position = Math.floor(random.between(0, headerBytes - 1))
  const { buffer, bytesRead } = await file.read(Buffer.alloc(1), 0, 1, position)
  if (bytesRead === 1) await file.write(Buffer.of(buffer[0]! ^ 1), 0, 1, position)
  return bytesRead === 1
}
