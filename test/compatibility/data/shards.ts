import assert from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { type Controller, defineController, type Partition, supportedFeatures } from '@quorate/controller'
import { openStore, type Store } from '@quorate/store'
import { until } from '@quorate/testkit'
import { openShardServer, type ShardServer } from '../../../packages/broker/src/index.ts'
import { clusterId } from './doubt.ts'
import type { Fixture } from './fixture.ts'

type Metadata = Store<Controller>

const controller = defineController({ sessionTimeoutMs: 300_000 })
export const openMetadata = (path: string): Promise<Metadata> =>
  openStore(controller, { path: join(path, 'metadata'), logger: silentLogger })
const shardOf = ({ image }: Metadata): Partition => [...image.partitions][0]!
const readJson = (file: string) => JSON.parse(readFileSync(file, 'utf8'))

export async function createTopic({ execute }: Metadata, name: string): Promise<void> {
  await execute.createTopics({ topics: [{ name, assignments: [{ partitionIndex: 0, brokerIds: [1, 2] }] }] })
}

async function setFenced(store: Metadata, brokerId: number, wantFence: boolean): Promise<void> {
  const { brokerEpoch } = store.image.brokers.get(brokerId)!
  await store.execute.heartbeat({
    brokerId,
    brokerEpoch,
    currentMetadataOffset: brokerEpoch + 1_000,
    wantFence,
  })
}

/** Registers a broker as one with `isCaughtUp` does, and unfences it. */
async function startOn(store: Metadata, brokerId: number, directory: string): Promise<void> {
  await store.execute.registerBroker({
    brokerId,
    clusterId,
    incarnationId: directory,
    listeners: [{ name: 'HTTP', host: 'localhost', port: 8080, securityProtocol: 0 }],
    features: [
      ...supportedFeatures,
      { name: 'quorate.isr.confirmation', minSupportedVersion: 0, maxSupportedVersion: 1 },
    ],
    logDirs: [directory],
  })
  await setFenced(store, brokerId, false)
}

/** Broker 1 was the last leader of two shards, and has returned with an empty disk. Broker 2 is down, and has the data of only the first. */
export const emptyReplicas: Fixture = {
  async write(path) {
    await using store = await openMetadata(path)
    await store.execute.beginCluster({ clusterId })
    for (const brokerId of [1, 2]) await startOn(store, brokerId, `disk-${brokerId}`)
    await createTopic(store, 'copied')
    await setFenced(store, 2, true)
    await createTopic(store, 'uncopied')
    await store.snapshot()
    await store.execute.unregisterBroker({ brokerId: 1 })
    await startOn(store, 1, 'empty-disk')
  },
  async read(path) {
    await using store = await openMetadata(path)
    await store.barrier()
    const rows = [...store.image.emptyReplicas]
    const leader = (): number => {
      const [topic] = store.image.topics.where({ name: 'copied' })
      return store.image.partitions.get([topic!.topicId, 0])!.leader
    }
    for (const wantFence of [true, false]) await setFenced(store, 1, wantFence)
    assert.equal(leader(), -1, 'the empty replica is not elected')
    await store.execute.unregisterBroker({ brokerId: 1 })
    await startOn(store, 1, 'disk-1')
    assert.equal(leader(), 1, 'the row names the directory that has the data')
    return rows
  },
}

function openServer(store: Metadata, path: string, id: number, disk = id): Promise<ShardServer> {
  const file = join(path, `label-${disk}.json`)
  return openShardServer({
    store,
    id,
    endPoints: [{ name: 'HTTP', host: 'localhost', port: 8080 + id }],
    label: {
      read: () => (existsSync(file) ? readJson(file) : undefined),
      write: (label) => writeFileSync(file, JSON.stringify(label)),
    },
    copy: (_follower, pauseWrites) => pauseWrites(),
    heartbeatIntervalMs: 50,
    logger: silentLogger,
  })
}

/** Writes to the shard once both servers are in its ISR. @returns the token that the follower has accepted */
async function writeShard(store: Metadata, servers: readonly ShardServer[]): Promise<string> {
  let accepted: string | undefined
  await until(async () => {
    const shard = shardOf(store)
    if (shard.isr.length < 2) return false
    try {
      await servers[shard.leader - 1]!.write(shard, {
        apply: () => undefined,
        send: ({ brokerId, token }) => servers[brokerId - 1]!.accept(token, () => (accepted = token)),
      })
    } catch (error) {
      if ((error as { code?: string }).code !== 'BROKER_NOT_LEADER') throw error
    }
    return accepted !== undefined
  })
  return accepted!
}

/** A token holds only for the processes that exchanged it. This puts the present epochs at their places in version 1. */
function withPresentEpochs(store: Metadata, token: string): string {
  const { leader, leaderEpoch } = shardOf(store)
  const epochOf = (id: number): number => store.image.brokers.get(id)!.brokerEpoch
  const epochs = [epochOf(3 - leader), leaderEpoch, epochOf(leader)]
  return token
    .split('.')
    .toSpliced(4, 3, ...epochs.map(String))
    .join('.')
}

/** The disk labels of two shard servers, their metadata, and the tokens of two consecutive writes. */
export const shardServers: Fixture = {
  async write(path) {
    await using store = await openMetadata(path)
    await store.execute.beginCluster({ clusterId })
    await using first = await openServer(store, path, 1)
    await using second = await openServer(store, path, 2)
    await Promise.all([first.broker.ready(), second.broker.ready()])
    await createTopic(store, 'counters')
    // The last sequence numbers exceed those that a reader's own leader has used.
    const tokens: string[] = []
    while (tokens.length < 100) tokens.push(await writeShard(store, [first, second]))
    assert.equal(withPresentEpochs(store, tokens.at(-1)!), tokens.at(-1))
    writeFileSync(join(path, 'tokens.json'), JSON.stringify(tokens.slice(-2)))
  },
  async read(path) {
    await using store = await openMetadata(path)
    await assert.rejects(openServer(store, path, 1, 2), { code: 'BROKER_STORAGE_MISMATCH' })
    await using first = await openServer(store, path, 1)
    await using second = await openServer(store, path, 2)
    await Promise.all([first.broker.ready(), second.broker.ready()])
    await writeShard(store, [first, second])
    const follower = shardOf(store).leader === 1 ? second : first
    const accept = (token: string): Promise<string> =>
      follower.accept(withPresentEpochs(store, token), ({ topicName }) => topicName)
    const [earlier, later] = readJson(join(path, 'tokens.json'))
    const accepted = [await accept(earlier), await accept(later)]
    await assert.rejects(accept(earlier), { code: 'BROKER_NOT_FOLLOWER' })
    return { accepted, directories: Array.from(store.image.brokers, ({ logDirs }) => logDirs) }
  },
}
