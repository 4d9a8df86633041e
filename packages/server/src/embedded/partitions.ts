import { sleep, systemClock } from '@quorate/base'
import type { Controller, ControllerImage } from '@quorate/controller'
import { topicNamed } from '@quorate/controller/internal'
import type { Store } from '@quorate/store'
import { RefusedError } from '../errors.ts'
import type { Node } from '../node/open-node.ts'

/** The running parts of an embedded cluster. */
export interface RunningCluster {
  readonly store: Store<Controller>
  readonly brokers: () => readonly Node[]
  readonly signal: AbortSignal
}

const earliestTimestamp = -2
const pollMs = 10
const timeoutMs = 60_000

/** Makes a broker the preferred replica of a partition, waits until it is in sync, and elects it. @returns its id */
export async function moveLeader(
  cluster: RunningCluster,
  topic: string,
  partitionId: number,
  to: number | undefined,
): Promise<number> {
  const { store, brokers } = cluster
  const key = [topicIdOf(store.image, topic), partitionId] as const
  const before = store.image.partitions.get(key)
  if (before === undefined) throw new RangeError(`topic ${topic} has no partition ${partitionId}`)
  const serving = new Set(brokers().flatMap(({ id, broker }) => (broker?.serving ? [id] : [])))
  const target =
    to ??
    [...before.isr, ...before.replicas, ...serving].find((id) => id !== before.leader && serving.has(id))
  if (target === undefined) throw new RangeError('moveLeader: no other broker is serving')
  if (!serving.has(target)) throw new RangeError(`moveLeader: broker ${target} is not serving`)
  if (before.leader === -1)
    throw new RefusedError(
      'LEADER_NOT_AVAILABLE',
      `moveLeader: ${topic}-${partitionId} has no leader to copy from`,
    )
  const partition = { topicId: key[0], partitionId }
  const replicasOf = (wanted: number) => brokers().find(({ id }) => id === wanted)?.broker?.replicas
  const highWatermarkOf = (id: number): number => replicasOf(id)?.status(partition)?.highWatermark ?? -1
  // Otherwise the new leader would hide acknowledged records until its followers have fetched.
  const committed = highWatermarkOf(before.leader)
  const replaced = before.replicas.includes(target) ? target : before.leader
  const replicas = [target, ...before.replicas.filter((id) => id !== replaced)]
  const moved = await store.execute.alterPartitionReassignments({
    topics: [{ name: topic, partitions: [{ partitionIndex: partitionId, replicas }] }],
  })
  assertAccepted('moveLeader', moved.topics[0]!.partitions[0]!)
  await until(cluster, `broker ${target} has not caught up with ${topic}-${partitionId}`, () => {
    const now = store.image.partitions.get(key)
    return (
      now?.replicas.length === replicas.length &&
      now.isr.includes(target) &&
      highWatermarkOf(target) >= committed
    )
  })
  const elected = await store.execute.electLeaders({
    election: 'preferred',
    topicPartitions: [{ topic, partitions: [partitionId] }],
  })
  assertAccepted('moveLeader', elected.topics[0]!.partitions[0]!)
  const { offset } = store
  await until(cluster, 'the brokers have not applied the new leader', async () => {
    const earliest = await replicasOf(target)?.listOffset({ ...partition, timestamp: earliestTimestamp })
    const isCurrent = brokers().every(({ broker, store: own }) => !broker?.serving || own.offset >= offset)
    return isCurrent && earliest !== undefined && !('error' in earliest)
  })
  return target
}

/** Runs retention and compaction on every running replica of a topic. */
export async function compactTopic(cluster: RunningCluster, topic: string): Promise<void> {
  const { image } = cluster.store
  const topicId = topicIdOf(image, topic)
  for (const { partitionId, isr } of Array.from(image.partitions.rows.of(topicId))) {
    const partition = { topicId, partitionId }
    const replicas = () =>
      cluster.brokers().flatMap(({ id, broker }) => {
        const status = broker?.serving ? broker.replicas?.status(partition) : undefined
        return status === undefined
          ? []
          : [{ id, highWatermark: status.highWatermark, local: broker!.replicas! }]
      })
    // Compaction ends at the high watermark, which a follower learns with its next fetch.
    const committed = Math.max(0, ...replicas().map(({ highWatermark }) => highWatermark))
    await until(cluster, `the followers of ${topic}-${partitionId} have not caught up`, () =>
      replicas().every(({ id, highWatermark }) => highWatermark >= committed || !isr.includes(id)),
    )
    for (const { local } of replicas()) assertAccepted('compact', await local.compact(partition))
  }
}

function topicIdOf(image: ControllerImage, name: string): string {
  const topic = topicNamed(image, name)
  if (topic === undefined) throw new RangeError(`there is no topic ${name}`)
  return topic.topicId
}

function assertAccepted(call: string, result: object): void {
  const { error, message } = result as { readonly error?: string; readonly message?: string }
  if (error !== undefined && error !== 'ELECTION_NOT_NEEDED')
    throw new RefusedError(error, `${call}: ${message}`)
}

async function until(
  { signal }: RunningCluster,
  problem: string,
  isMet: () => boolean | Promise<boolean>,
): Promise<void> {
  for (
    const deadline = systemClock.now() + timeoutMs;
    !(await isMet());
    await sleep(systemClock, pollMs, signal)
  )
    if (systemClock.now() > deadline) throw new RefusedError('REQUEST_TIMED_OUT', problem)
}
