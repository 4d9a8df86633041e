// Own process: it counts the uses of a private class.
import { ConfigOperation, ConfigResource } from '@quorate/controller'
import t, { type Test } from 'tap'
import { Replica } from '../../src/records/replicas/replica.ts'
import { ok, RecordCluster } from '../support/record-cluster.ts'

/** The topics whose replicas were visited, and those whose config was computed. */
const visited = new Set<string>()
const computed = new Set<string>()
const known = new WeakSet<object>()
const { assign, config } = Object.getOwnPropertyDescriptors(Replica.prototype)
Object.defineProperty(Replica.prototype, 'config', {
  get(this: Replica) {
    const value = config.get!.call(this)
    if (!known.has(value)) computed.add(this.partition.topicName)
    known.add(value)
    return value
  },
})
Replica.prototype.assign = function (partition) {
  let value = this.partition
  Object.defineProperty(this, 'partition', {
    get: () => (visited.add(partition.topicName), value),
    set: (next) => {
      value = next
    },
  })
  assign.value!.call(this, partition)
}

const topic = (resourceName: string) => ({ resourceType: ConfigResource.topic, resourceName })
const broker = { resourceType: ConfigResource.broker, resourceName: '11' }
const defaults = { resourceType: ConfigResource.broker, resourceName: '' }
type Resource = ReturnType<typeof topic> | typeof broker

/** Brokers 11 and 12 with the topics `t`, `plain` and `own`. The last has its own cleanup policy. */
async function openTopics(t: Test) {
  const cluster = await RecordCluster.create(t, [11, 12], { 'max.compaction.lag.ms': 1 })
  const { clock } = cluster
  const workOf = async (change: Promise<unknown>) => {
    visited.clear()
    computed.clear()
    t.notMatch(JSON.stringify(await clock.settle(change)), '"error"')
    await clock.advance(200)
    return { visited: [...visited].toSorted(), computed: [...computed].toSorted() }
  }
  const create = (name: string, configs: { name: string; value: string }[] = []) =>
    workOf(
      cluster.execute.createTopics({ topics: [{ name, numPartitions: 1, replicationFactor: 2, configs }] }),
    )
  /** Without a value, it deletes the config. */
  const alter = (resource: Resource, name: string, value: string | null = null) => {
    const configOperation = value === null ? ConfigOperation.delete : ConfigOperation.set
    const resources = [{ ...resource, configs: [{ name, configOperation, value }] }]
    return workOf(cluster.execute.incrementalAlterConfigs({ resources }))
  }
  await create('plain')
  await create('own', [{ name: 'cleanup.policy', value: 'delete' }])
  await clock.advance(4_000)
  return { cluster, clock, create, alter }
}

t.test("a topic's config costs nothing for other topics", async (t) => {
  const { cluster, clock, create, alter } = await openTopics(t)
  ok(await cluster.append(['a=1']))
  await clock.advance(11_000)
  for (const [name, value] of [
    ['retention.ms', '1000'],
    ['cleanup.policy', 'compact'],
    ['min.insync.replicas', '1'],
  ] as const) {
    t.strictSame((await alter(topic('plain'), name, value)).visited, ['plain'], `setting ${name}`)
    t.strictSame((await alter(topic('plain'), name)).visited, ['plain'], `deleting ${name}`)
  }
  t.strictSame((await create('new', [{ name: 'retention.ms', value: '1000' }])).computed, ['new'])
  ok(await cluster.append(['a=1']))
  t.notOk(computed.has('t'), 'their configs stay cached')
})

t.test("a broker's config that is not a default of topics visits no replica", async (t) => {
  const { alter } = await openTopics(t)
  for (const resource of [broker, defaults])
    for (const value of ['1000', null])
      t.strictSame((await alter(resource, 'leader.replication.throttled.rate', value)).visited, [])
})

t.test('a default is computed only for the idle replicas that must act on it', async (t) => {
  const { alter } = await openTopics(t)
  t.strictSame((await alter(defaults, 'log.retention.ms', '1000')).computed, [])
  for (const value of ['compact', null])
    t.strictSame((await alter(defaults, 'log.cleanup.policy', value)).computed, ['plain', 't'])
})

t.test('an append obeys each change of a cached config', async (t) => {
  const { cluster, alter } = await openTopics(t)
  for (const [resource, name] of [
    [topic('t'), 'max.message.bytes'],
    [defaults, 'message.max.bytes'],
  ] as const) {
    await alter(resource, name, '10')
    t.has(await cluster.append(['a=1']), { error: 'MESSAGE_TOO_LARGE' })
    await alter(resource, name)
    ok(await cluster.append(['a=1']))
  }
})

const policyChanges: Record<string, (site: Awaited<ReturnType<typeof openTopics>>) => Promise<unknown>> = {
  'of its topic': ({ alter }) => alter(topic('t'), 'cleanup.policy', 'compact'),
  'of the default': ({ alter }) => alter(defaults, 'log.cleanup.policy', 'compact'),
  async 'by the deletion of a config'({ alter }) {
    await alter(topic('t'), 'cleanup.policy', 'delete')
    await alter(defaults, 'log.cleanup.policy', 'compact')
    await alter(topic('t'), 'cleanup.policy')
  },
  async 'that its broker finds in a whole image'({ cluster, alter }) {
    await cluster.stop(12)
    await alter(defaults, 'log.cleanup.policy', 'compact')
    await cluster.startBroker(12)
  },
}

for (const [how, change] of Object.entries(policyChanges))
  t.test(`an idle log is compacted after a change of policy ${how}`, async (t) => {
    const site = await openTopics(t)
    const { cluster, clock } = site
    for (const record of ['a=1', 'a=2']) ok(await cluster.append([record]))
    await clock.advance(11_000)
    await change(site)
    await clock.advance(16_000)
    for (const id of [11, 12]) t.strictSame(await cluster.stored(id), ['1:a=2'])
  })

t.test('an idle leader follows each change of min.insync.replicas', async (t) => {
  const { cluster, alter } = await openTopics(t)
  await alter(defaults, 'min.insync.replicas', '1')
  await cluster.stop(12)
  await cluster.untilIsr(11)
  for (const [resource, value, count] of [
    [topic('t'), '2', 1],
    [defaults, '2', 3],
    [topic('t'), '1', 2],
    [topic('t'), null, 3],
    [defaults, '1', 0],
  ] as const) {
    await alter(resource, 'min.insync.replicas', value)
    t.equal(cluster.replicas(11).health().underMinIsrPartitions, count)
  }
})
