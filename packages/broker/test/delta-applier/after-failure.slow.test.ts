import { deepStrictEqual, ok } from 'node:assert'
import { type ControllerImage, type ControllerRecord, emptyImage, foldRecords } from '@quorate/controller'
import * as fc from 'fast-check'
import t from 'tap'
import { createDeltaApplier, type LocalChanges, type LocalPartition } from '../../src/index.ts'
import { openCluster } from '../support/open-cluster.ts'

const step = fc.record({
  kind: fc.constantFrom('delete', 'move', 'move', 'elect', 'shrink', 'config'),
  name: fc.constantFrom('a', 'b'),
  partitionId: fc.nat(1),
  replicas: fc.shuffledSubarray([1, 2, 3], { minLength: 1, maxLength: 2 }),
  value: fc.option(fc.constantFrom('1000', '2000')),
  /** For each publisher, the number of actions after which it throws. */
  budgets: fc.array(fc.option(fc.nat(4), { freq: 3, nil: Infinity }), { minLength: 2, maxLength: 2 }),
})
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never

/** A step on a topic that does not exist creates it, with `newId`. */
function recordsOf(image: ControllerImage, newId: string, step: Step): ControllerRecord[] {
  const { kind, name, partitionId, replicas, value } = step
  const placed = { replicas, isr: replicas, leader: replicas[0]! }
  const [topic] = image.topics.where({ name })
  if (topic === undefined) {
    const partition = {
      type: 'PartitionRecord',
      topicId: newId,
      ...placed,
      leaderEpoch: 0,
      partitionEpoch: 0,
    } as const
    return [
      { type: 'TopicRecord', topicId: newId, name },
      { ...partition, partitionId: 0 },
      { ...partition, partitionId: 1 },
    ]
  }
  const { topicId } = topic
  const before = image.partitions.get([topicId, partitionId])!
  const config = { resourceType: 2, resourceName: name, name: 'retention.ms' }
  if (kind === 'delete') return [{ type: 'RemoveTopic', topicId }]
  if (kind === 'config')
    return [value === null ? { type: 'RemoveConfig', ...config } : { type: 'ConfigRecord', ...config, value }]
  const changes = {
    move: placed,
    elect: { leader: before.replicas.at(-1)! },
    shrink: { isr: [before.leader] },
  }
  return [{ type: 'IsrChange', topicId, partitionId, ...changes[kind] }]
}

const keyOf = ({ topicId, partitionId }: LocalPartition) => `${topicId}-${partitionId}`

/** It ignores `reset`, opens only what `isNew`, and takes no role from `isrChanges`. */
function flaky(name: string) {
  const state = new Map<string, unknown>()
  const act = (key: string, value?: unknown) => {
    if (publisher.budget-- <= 0) throw new Error('failed')
    if (value === undefined) state.delete(key)
    else state.set(key, value)
  }
  const publish = ({ deletes, leaders, followers, isrChanges, configs }: LocalChanges) => {
    const keys = [deletes, leaders, followers, isrChanges].flat().map(keyOf)
    ok(new Set(keys).size === keys.length, 'a partition is in one list')
    for (const config of configs) act(config.resourceName, config.value)
    for (const one of deletes) for (const what of ['open', 'role', 'isr']) act(`${keyOf(one)} ${what}`)
    for (const one of [...leaders, ...followers]) {
      if (one.isNew) act(`${keyOf(one)} open`, true)
      act(`${keyOf(one)} role`, [leaders.includes(one), one.leaderEpoch])
    }
    for (const one of [...leaders, ...followers, ...isrChanges]) act(`${keyOf(one)} isr`, one.isr)
    act('the end')
  }
  const publisher = { name, state, publish, budget: Infinity }
  return publisher
}

t.test('publishers that fail at any point end in the state that the image alone gives', async (t) => {
  let failures = 0
  const property = fc.property(fc.array(step, { minLength: 3, maxLength: 20 }), async (steps) => {
    const publishers = [flaky('first'), flaky('second')]
    const applier = createDeltaApplier({ brokerId: 1, publishers })
    let image = emptyImage()
    for (const [index, one] of steps.entries()) {
      image = foldRecords(image, recordsOf(image, `id-${index}`, one)).image
      for (const [place, publisher] of publishers.entries()) publisher.budget = one.budgets[place]!
      await applier.applyImage(image).catch((error) => {
        deepStrictEqual(error.cause.message, 'failed')
        failures += 1
      })
    }
    for (const publisher of publishers) publisher.budget = Infinity
    await applier.applyImage(image)
    const fresh = flaky('fresh')
    await createDeltaApplier({ brokerId: 1, publishers: [fresh] }).applyImage(image)
    for (const { state } of publishers) deepStrictEqual(state, fresh.state)
  })
  await fc.assert(property, { seed: 500, numRuns: 300 })
  t.ok(failures > 300)
})

t.test('while a publisher keeps throwing, the roles and the ISRs of the broker stay current', async (t) => {
  const { cluster, clock, ready } = await openCluster(t)
  const publisher = flaky('server')
  const broker = await ready({ publishers: [publisher] })
  publisher.budget = 0
  await cluster.create('orders', [1])
  await clock.advance(30_000)
  await cluster.join(2)
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas: [2] }] }]
  await clock.settle(cluster.store.execute.alterPartitionReassignments({ topics }))
  await clock.advance(10)
  t.equal(cluster.partition('orders').leader, 2)
  t.same([...broker.partitions], [])
})
