import assert from 'node:assert/strict'
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Controller, controller, OfflineDirectory, supportedFeatures } from '@quorate/controller'
import { encodeBatch } from '@quorate/kafka-protocol'
import { openStore, type Store } from '@quorate/store'
import { openPartitionStorage, type PartitionLog } from '../../../packages/broker/src/index.ts'
import type { Fixture } from './fixture.ts'

export const clusterId = 'fixture'
const brokerIds = [1, 2]

async function append(log: PartitionLog, bytes = 10) {
  const baseOffset = log.endOffset
  const payload = encodeBatch([{ value: Buffer.alloc(bytes, 'x'), timestamp: 1 }], { baseOffset })
  await log.write({ batches: [{ baseOffset, count: 1, epoch: 0, timestampMs: 1, attributes: 0, payload }] })
}

/** Leaves the files of a power cut that has interrupted a write to `busy-0`, after a start that has found it. */
async function writePartitions(path: string) {
  const source = `${path}-source`
  {
    await using storage = await openPartitionStorage({ path: source })
    for (const name of ['busy-0', 'idle-0']) await append(await storage.open(name))
  }
  {
    await using storage = await openPartitionStorage({ path: source })
    const log = await storage.open('busy-0')
    cpSync(source, path, { recursive: true })
    await append(log, 2_000)
    const journal = readFileSync(join(path, 'journal-0'))
    readFileSync(join(source, 'journal-0')).copy(journal, 0, 0, 1_000)
    writeFileSync(join(path, 'journal-0'), journal)
  }
  rmSync(source, { recursive: true })
  await using _ = await openPartitionStorage({ path })
}

async function readPartitions(path: string) {
  await using storage = await openPartitionStorage({ path })
  const doubted = storage.doubt?.logs
  assert.deepEqual(doubted, new Map([['busy-0', 2]]), 'the discarded group names its log and its end')
  await storage.doubt!.clear()
  const log = await storage.open('busy-0')
  await append(log)
  return { doubted, batches: await log.read(0, 1_000) }
}

/** Registers a broker as intact, with level 1 of `features`, and unfences it. @returns its epoch */
export async function start(
  { execute, image }: Store<Controller>,
  brokerId: number,
  features: readonly string[] = [],
): Promise<number> {
  const previousBrokerEpoch = image.brokers.get(brokerId)?.brokerEpoch ?? -1
  const { brokerEpoch } = await execute.registerBroker({
    brokerId,
    clusterId,
    incarnationId: `after-${previousBrokerEpoch}`,
    listeners: [{ name: 'PLAINTEXT', host: 'localhost', port: 9092, securityProtocol: 0 }],
    features: [
      ...supportedFeatures,
      { name: 'quorate.log.comparison', minSupportedVersion: 0, maxSupportedVersion: 2 },
      ...features.map((name) => ({ name, minSupportedVersion: 0, maxSupportedVersion: 1 })),
    ],
    logDirs: [`disk-${brokerId}`],
    previousBrokerEpoch,
    hasLockedLogDirs: true,
  })
  await execute.heartbeat({ brokerId, brokerEpoch, currentMetadataOffset: brokerEpoch + 1_000 })
  return brokerEpoch
}

/** Both replicas of the only partition are in doubt: one in the snapshot, and one in the log. */
async function writeMetadata(path: string) {
  await using store = await openStore(controller, { path })
  await store.execute.beginCluster({ clusterId })
  for (const brokerId of brokerIds) await start(store, brokerId)
  await store.execute.createTopics({
    topics: [{ name: 'busy', assignments: [{ partitionIndex: 0, brokerIds }] }],
  })
  const partitions = Array.from(store.image.partitions, ({ topicId, partitionId }) => ({
    topicId,
    partitionId,
  }))
  for (const brokerId of brokerIds.toReversed()) {
    const { brokerEpoch } = store.image.brokers.get(brokerId)!
    await store.execute.doubtReplicas({ brokerId, brokerEpoch, partitions })
    if (brokerId === 2) await store.snapshot()
  }
}

async function readMetadata(path: string) {
  await using store = await openStore(controller, { path })
  await store.barrier()
  const partition = () => [...store.image.partitions][0]!
  const stateOf = ({ leader, isr, directories } = partition()) => ({ leader, isr, directories })
  const recorded = stateOf()
  assert.deepEqual(recorded.directories, [OfflineDirectory.inDoubt, OfflineDirectory.inDoubt])
  const epochs: number[] = []
  for (const brokerId of brokerIds) epochs.push(await start(store, brokerId))
  assert.equal(partition().leader, -1, 'no replica in doubt leads before a comparison')
  // The log of broker 2 reaches as far as the write that broker 1 has discarded.
  for (const [i, brokerId] of brokerIds.entries()) {
    const { topicId, partitionId, leaderEpoch } = partition()
    const ends = { lastEpoch: 0, endOffset: brokerId, discardedEndOffset: brokerId + 1 }
    const logs = [{ topicId, partitionId, leaderEpoch, ...ends }]
    await store.execute.reportLogEnds({ brokerId, brokerEpoch: epochs[i]!, logs })
  }
  assert.equal(partition().leader, 2)
  return { recorded, compared: stateOf() }
}

/** Replicas in doubt, as a broker's partition storage and the controller's metadata hold them. */
export const replicasInDoubt: Fixture = {
  async write(path) {
    await writePartitions(join(path, 'partitions'))
    await writeMetadata(join(path, 'metadata'))
  },
  async read(path) {
    return {
      partitions: await readPartitions(join(path, 'partitions')),
      metadata: await readMetadata(join(path, 'metadata')),
    }
  },
}
