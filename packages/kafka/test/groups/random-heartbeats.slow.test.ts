import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import type { HeartbeatRequest } from '../../src/consumer-groups/heartbeat-request.ts'
import { ConsumerHarness } from './consumer-harness.ts'

const topicNames = ['t', 'u', 'v']
const sessionMs = 45_000
const rebalanceTimeoutMs = 3_600_000

/** A consumer that takes partitions at once, and gives them up late. */
class Client {
  epoch = 0
  /** As `topic id/partition`. */
  owned = new Set<string>()
  assigned = new Set<string>()
  /** When it sent the last heartbeat that got a response. */
  renewedAtMs = 0
  needsFull = true
  reported = ''
  starts = 0
  subscription: Partial<HeartbeatRequest> = { subscribedTopicNames: ['t'], subscribedTopicRegex: '' }
  readonly name: string
  readonly instanceId: string | null

  constructor(name: string, isStatic: boolean) {
    this.name = name
    this.instanceId = isStatic ? name : null
  }

  abandon(): void {
    Object.assign(this, { epoch: 0, owned: new Set(), assigned: new Set(), needsFull: true })
  }

  revoke(): void {
    this.owned = new Set(this.assigned)
  }

  restart(group: ConsumerHarness, isClean: boolean): void {
    const { instanceId } = this
    if (isClean) group.request(`${this.name}${this.starts}`, instanceId === null ? -1 : -2, { instanceId })
    this.abandon()
    this.starts++
  }

  /** @param deliver - returns whether the response arrives */
  heartbeat(group: ConsumerHarness, deliver: () => boolean): void {
    const byTopic = Map.groupBy(this.owned, (name) => name.split('/')[0]!)
    const topicPartitions = Array.from(byTopic, ([topicId, names]) => ({
      topicId,
      partitions: names.map((name) => Number(name.split('/')[1])),
    }))
    const report = [...this.owned].join()
    const { status, memberEpoch, assignment } = group.request(`${this.name}${this.starts}`, this.epoch, {
      instanceId: this.instanceId,
      ...(this.needsFull && { rebalanceTimeoutMs, ...this.subscription }),
      ...((this.needsFull || report !== this.reported) && { topicPartitions }),
    })
    this.reported = report
    this.needsFull = !deliver()
    if (this.needsFull) return
    if (status !== 'NONE') return this.abandon()
    this.epoch = memberEpoch
    this.renewedAtMs = group.nowMs
    if (assignment === undefined) return
    this.assigned = new Set(
      assignment.topicPartitions.flatMap(({ topicId, partitions }) =>
        partitions.map((each) => `${topicId}/${each}`),
      ),
    )
    for (const name of this.assigned) this.owned.add(name)
  }
}

/** @returns what went wrong */
function run(seed: number): string | undefined {
  const random = seededRandom(seed)
  const pick = <Item>(...items: Item[]): Item => items[Math.floor(random() * items.length)]!
  const group = new ConsumerHarness()
  const clients = ['a', 'b', 'c', 'd'].map((name) => new Client(name, random() < 0.4))
  const failOver = () => {
    if (random() < 0.5) {
      group.compact()
      const shuffled = group.log
        .map((record) => ({ record, rank: random() }))
        .toSorted((a, b) => a.rank - b.rank)
      group.log.splice(0, Infinity, ...shuffled.map(({ record }) => record))
    }
    group.failOver()
  }
  const advance = (ms: number) => {
    group.advance(ms)
    for (const client of clients) if (group.nowMs >= client.renewedAtMs + sessionMs) client.abandon()
  }
  /** The coordinator may fail before the heartbeat's batch is committed, or the response may be lost. */
  const heartbeat = (client: Client) => {
    const { length } = group.log
    client.heartbeat(group, () => {
      if (random() > 0.05) return random() > 0.15
      group.log.length = length
      failOver()
      return false
    })
  }
  const resubscribe = (client: Client) => {
    client.subscription = {
      subscribedTopicNames: topicNames.filter(() => random() < 0.6),
      subscribedTopicRegex: pick('', '', '[tu]', 'v'),
      serverAssignor: pick('range', 'uniform'),
    }
    client.needsFull = true
  }
  const changeTopic = (name: string) =>
    group.cluster.set(name, pick(0, 1, 1, 1) * ((group.cluster.topic(name)?.partitionCount ?? 2) + 1))
  const owned = () => clients.flatMap((client) => Array.from(client.owned))

  for (let step = 0; step < 200; step++) {
    const [client, dice] = [pick(...clients), random()]
    if (dice < 0.65) heartbeat(client)
    else if (dice < 0.8) client.revoke()
    else if (dice < 0.85) resubscribe(client)
    else if (dice < 0.88) client.restart(group, random() < 0.8)
    else if (dice < 0.91) changeTopic(pick(...topicNames))
    else if (dice < 0.94) failOver()
    else advance(pick(100, 5_000, 20_000))
    if (new Set(owned()).size < owned().length) return `two owners in step ${step}`
  }
  for (let round = 0; round < 16; round++) {
    advance(5_000)
    for (const client of clients) {
      client.revoke()
      client.heartbeat(group, () => true)
    }
  }
  const isSubscribed = (name: string) =>
    clients.some(({ subscription: { subscribedTopicNames, subscribedTopicRegex } }) =>
      [...subscribedTopicNames!, subscribedTopicRegex].join().includes(name),
    )
  const expected = topicNames
    .filter(isSubscribed)
    .reduce((sum, name) => sum + (group.cluster.topic(name)?.partitionCount ?? 0), 0)
  if (!group.describe().startsWith('Stable')) return `ends as ${group.describe()}`
  return new Set(owned()).size === expected && owned().length === expected
    ? undefined
    : 'a partition ends without an owner'
}

t.test(
  'no partition has two owners under lost responses and failovers, and the group converges',
  async (t) => {
    const failures = Array.from({ length: Number(process.env['SEEDS'] ?? 60) }, (_, seed) => [
      seed,
      run(seed),
    ])
    t.same(
      failures.filter(([, problem]) => problem !== undefined),
      [],
    )
  },
)
