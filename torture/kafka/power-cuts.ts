import { setTimeout as sleep } from 'node:timers/promises'
import { readRecords, splitBatches } from '@quorate/kafka-protocol'
import { Fetch, Metadata } from '@quorate/kafka-protocol/messages'
import { eventually } from '@quorate/testkit'
import { Partitioners } from 'kafkajs'
import { wireClient } from '../../packages/server/test/kafka/support/wire-client.ts'
import { seededRandom } from '../random.ts'
import type { Outcome } from '../runner/campaign.ts'
import { clientOf, ProcessCluster, quorate, withAdmin } from './cluster.ts'
import { type CampaignOptions, quickFailover } from './faults.ts'

/** A partition, and what has been acknowledged in it, by offset. */
interface Model {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
  readonly minIsr: number
  readonly acknowledged: Map<number, string>
}

const topics = { one: [3, 1], two: [3, 2], pair: [2, 1], idle: [3, 2] } as const
const nameOf = ({ topic, partition }: Model): string => `<${topic}-${partition}>`

/**
 * Cuts the power of three nodes under load, while up to three of them write a group, and in a third of the rounds again during the
 * recovery. One node stays away. Every partition with `min.insync.replicas` intact replicas must get a leader, and none may lose a record.
 *
 * @param previous - the program of the last release, which some nodes run until they are upgraded
 */
export async function runPowerCuts(
  { directory, seconds, seed, report }: CampaignOptions,
  previous?: string,
): Promise<Outcome> {
  const random = seededRandom(seed)
  const server = quorate(previous)
  await using cluster = await ProcessCluster.format({
    server,
    directory,
    nodes: 3,
    hasDiskFaults: true,
    properties: quickFailover,
  })
  const { ids } = cluster
  const old = new Set(previous === undefined ? [] : ids)
  const start = (some: readonly number[]): void =>
    some.forEach((id) => cluster.start([id], old.has(id) ? server : quorate()))
  old.delete(random.pick(ids))
  start(ids)
  await cluster.settled()
  const models = await createTopics(cluster)
  const violations: string[] = []
  const figures = {
    'power cuts': 0,
    'interrupted writes': 0,
    'leaders required': 0,
    'other leaders': 0,
    'partitions that waited': 0,
  }
  for (const startMs = Date.now(); Date.now() < startMs + seconds * 1000;) {
    await cluster.settled()
    const torn = new Map(
      ids.filter(() => random.chance(60)).map((id) => [id, random.chance(25) ? 'header' : 'data'] as const),
    )
    const groups = await underLoad(cluster, models, () =>
      sleep(random.between(500, 1_500)).then(() => cluster.cutPower(torn)),
    )
    figures['power cuts']++
    figures['interrupted writes'] += groups.size
    if (old.size > 1 && Date.now() > startMs + seconds * 500) old.delete(random.pick([...old]))
    const away = random.pick(ids)
    const back = ids.filter((id) => id !== away)
    const isIntact = (model: Model, id: number): boolean =>
      id !== away &&
      (!groups.has(id) || (torn.get(id) === 'data' && !groups.get(id)!.includes(nameOf(model))))
    const required = models.filter(
      (model) => model.replicas.filter((id) => isIntact(model, id)).length >= model.minIsr,
    )
    start(back)
    if (random.chance(33)) {
      await sleep(random.between(1_000, 6_000))
      await cluster.cutPower(new Map())
      figures['power cuts']++
      start(back)
    }
    const isLed = async (model: Model): Promise<boolean> =>
      back.includes(await leaderOf(cluster, model, back[0]!))
    await eventually(
      `broker ${away} is fenced`,
      async () =>
        (await metadataOf(cluster, back[0]!)).brokers
          .map(({ nodeId }) => nodeId)
          .toSorted((a, b) => a - b)
          .join() === back.join(),
    )
    for (const model of required)
      await eventually(`${nameOf(model)} has a leader without broker ${away}`, () => isLed(model))
    await sleep(1_500)
    const led = (await Promise.all(models.map(isLed))).filter(Boolean).length
    figures['leaders required'] += required.length
    figures['other leaders'] += led - required.length
    figures['partitions that waited'] += models.length - led
    start([away])
    await cluster.settled()
    for (const model of models) violations.push(...(await lostIn(cluster, model)))
    const writes = Array.from(groups.keys(), (id) => `${id} (${torn.get(id)})`).join(', ') || 'none'
    report(
      `interrupted: ${writes}; away: ${away}; ${led} of ${models.length} partitions had a leader, ${required.length} required`,
    )
  }
  for (const id of ids)
    if ((await cluster.output(id)).includes('BROKER_DISK_OUTDATED'))
      violations.push(`broker ${id} has taken its complete storage for an older copy`)
  const records = models.reduce((sum, { acknowledged }) => sum + acknowledged.size, 0)
  return { figures: { ...figures, 'records acknowledged': records }, violations }
}

async function createTopics({ ids, brokers }: ProcessCluster): Promise<Model[]> {
  const models = Object.entries(topics).flatMap(([topic, [count, minIsr]]) =>
    ids.map((_, partition): Model => {
      const replicas = [...ids, ...ids].slice(partition, partition + count)
      return { topic, partition, replicas, minIsr, acknowledged: new Map() }
    }),
  )
  const created = Object.entries(topics).map(([topic, [, minIsr]]) => ({
    topic,
    replicaAssignment: models
      .filter((model) => model.topic === topic)
      .map(({ partition, replicas }) => ({ partition, replicas: [...replicas] })),
    configEntries: [{ name: 'min.insync.replicas', value: String(minIsr) }],
  }))
  await withAdmin(brokers, (admin) => admin.createTopics({ topics: created, waitForLeaders: false }))
  return models
}

/** Runs `task` while a producer writes to each partition that is not idle. */
async function underLoad<Result>(
  { brokers }: ProcessCluster,
  models: readonly Model[],
  task: () => Promise<Result>,
): Promise<Result> {
  const producer = clientOf(brokers).producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  const done = new AbortController()
  const produce = async (model: Model): Promise<void> => {
    const { topic, partition, acknowledged } = model
    while (!done.signal.aborted) {
      const value = `${nameOf(model)}${crypto.randomUUID()}`.padEnd(1_000, '.')
      // A send that fails is not acknowledged, and the power cut fails all.
      const [result] = await producer
        .send({ topic, acks: -1, messages: [{ partition, value }] })
        .catch(() => sleep(50, []))
      if (result !== undefined) acknowledged.set(Number(result.baseOffset), value)
    }
  }
  const busy = models.filter(({ topic }) => topic !== 'idle')
  const before = busy.map(({ acknowledged }) => acknowledged.size)
  const loops = busy.map(produce)
  try {
    await eventually('every partition takes records', () =>
      busy.every(({ acknowledged }, at) => acknowledged.size > before[at]! + 10),
    )
    return await task()
  } finally {
    done.abort()
    await Promise.all(loops)
    await producer.disconnect()
  }
}

async function metadataOf({ brokers }: ProcessCluster, id: number) {
  using client = await wireClient(brokers[id - 1]!)
  return await client.request(Metadata, { topics: null }, 12)
}

async function leaderOf(
  cluster: ProcessCluster,
  { topic, partition }: Model,
  asked: number,
): Promise<number> {
  const { partitions } = (await metadataOf(cluster, asked)).topics.find(({ name }) => name === topic)!
  return partitions.find(({ partitionIndex }) => partitionIndex === partition)!.leaderId
}

async function lostIn(cluster: ProcessCluster, model: Model): Promise<string[]> {
  const { topic, partition, acknowledged } = model
  const stored = new Map<number, string>()
  await eventually(`${nameOf(model)} is read`, async () => {
    using client = await wireClient(cluster.brokers[(await leaderOf(cluster, model, 1)) - 1]!)
    const wanted = [
      { topic, partitions: [{ partition, fetchOffset: stored.size, partitionMaxBytes: 1 << 22 }] },
    ]
    const { errorCode, records, highWatermark } = (await client.request(Fetch, { topics: wanted }, 12))
      .responses[0]!.partitions[0]!
    for (const { offset, value } of splitBatches(records!).flatMap((batch) => readRecords(batch)))
      stored.set(offset, String(value))
    return errorCode === 0 && stored.size >= highWatermark
  })
  const lost = [...acknowledged].filter(([offset, value]) => stored.get(offset) !== value)
  for (const [offset] of lost) acknowledged.delete(offset)
  return lost.map(([offset]) => `lost: ${nameOf(model)}, offset ${offset}`)
}
