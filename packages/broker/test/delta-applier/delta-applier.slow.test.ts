import { setImmediate } from 'node:timers/promises'
import { manualClock } from '@quorate/base/testing'
import { type ControllerRecord, deltaBetween, emptyImage, foldRecords } from '@quorate/controller'
import t from 'tap'
import { createDeltaApplier, type LocalChanges } from '../../src/index.ts'

const partition = (partitionId: number, ...replicas: number[]): ControllerRecord => ({
  type: 'PartitionRecord',
  topicId: 'id',
  partitionId,
  replicas,
  isr: replicas,
  leader: replicas[0]!,
  leaderEpoch: 0,
  partitionEpoch: 0,
})
const config = (resourceType: number, resourceName: string): ControllerRecord => ({
  type: 'ConfigRecord',
  resourceType,
  resourceName,
  name: 'key',
  value: 'value',
})
const created = foldRecords(emptyImage(), [
  { type: 'TopicRecord', topicId: 'id', name: 'orders' },
  partition(0, 1, 2),
  partition(1, 2, 1),
  partition(2, 2, 3),
  config(2, 'orders'),
  config(4, '1'),
  config(4, '2'),
])
const changed = foldRecords(created.image, [
  { type: 'IsrChange', topicId: 'id', partitionId: 0, isr: [1] },
  { type: 'IsrChange', topicId: 'id', partitionId: 1, isr: [1], leader: 1 },
])
const deleted = foldRecords(changed.image, [{ type: 'RemoveTopic', topicId: 'id' }])

function summary({ offset, reset, configs, ...changes }: LocalChanges): string {
  const lists = (['deletes', 'leaders', 'followers', 'isrChanges'] as const).flatMap((list) =>
    changes[list].map(({ topicName, partitionId }) => `${list} ${topicName}-${partitionId}`),
  )
  const values = configs.map(({ resourceName, value }) => `${resourceName}=${value}`)
  return [`${offset}${reset ? ' reset' : ''}`, ...lists, ...values].join(', ')
}

function recorder(name: string) {
  const seen: string[] = []
  const publisher = {
    name,
    seen,
    fails: false,
    async publish(changes: LocalChanges) {
      if (publisher.fails) throw new Error('disk full')
      seen.push(summary(changes))
    },
  }
  return publisher
}

t.test('publishers receive the changes of their own broker', async (t) => {
  const publisher = recorder('a')
  const applier = createDeltaApplier({ brokerId: 1, publishers: [publisher] })
  await Promise.all([created, changed, deleted].map(({ delta }) => applier.applyDelta(delta)))
  t.same(publisher.seen, [
    '7 reset, leaders orders-0, followers orders-1, orders=value, 1=value',
    '9, leaders orders-1, isrChanges orders-0',
    '10, deletes orders-0, deletes orders-1, orders=undefined',
  ])
  t.equal(applier.image, deleted.image)
})

t.test('a repeated delta is ignored, a gap is refused, and a full image closes it', async (t) => {
  const publisher = recorder('a')
  const applier = createDeltaApplier({ brokerId: 1, publishers: [publisher] })
  await t.rejects(applier.applyDelta(changed.delta), { code: 'BROKER_DELTA_GAP' })
  t.same([await applier.applyDelta(created.delta), await applier.applyDelta(created.delta)], [true, false])
  await t.rejects(applier.applyDelta(deleted.delta), {
    message: /starts at offset 9, but the applier is at 7/,
  })
  t.same([await applier.applyImage(deleted.image), await applier.applyImage(changed.image)], [true, false])
  t.same(publisher.seen.slice(1), ['10, deletes orders-0, deletes orders-1, orders=undefined'])
})

t.test('after a publisher fails, each publisher resumes from what it accepted', async (t) => {
  const [first, second, third] = [recorder('first'), recorder('second'), recorder('third')]
  const applier = createDeltaApplier({ brokerId: 1, publishers: [first, second, third] })
  second.fails = true
  await t.rejects(applier.applyDelta(created.delta), {
    code: 'BROKER_PUBLISH_FAILED',
    message: "publisher 'second' failed at offset 7: disk full",
  })
  t.same([applier.offset, first.seen.length, third.seen.length], [0, 1, 0])
  second.fails = false
  await applier.applyImage(deleted.image)
  t.equal(first.seen[1], '10, deletes orders-0, deletes orders-1, orders=undefined')
  t.same(second.seen, ['10 reset, deletes orders-0, deletes orders-1, 1=value, orders=undefined'])
  t.same(third.seen, ['10 reset, 1=value'])
})

t.test('invalid options are refused', async (t) => {
  t.throws(() => createDeltaApplier({ brokerId: -1, publishers: [] }), /brokerId/)
  t.throws(
    () => createDeltaApplier({ brokerId: 1, publishers: [recorder('a'), recorder('a')] }),
    /unique name/,
  )
})

t.test("a publisher that obeys its signal fails the call with the signal's reason", async (t) => {
  const stop = new AbortController()
  const publish = (): void => {
    stop.abort(new Error('stopping'))
    stop.signal.throwIfAborted()
  }
  const applier = createDeltaApplier({ brokerId: 1, publishers: [{ name: 'a', publish }] })
  const applying = applier.applyDelta(created.delta, { signal: stop.signal })
  t.equal(await applying.catch((error: unknown) => error), stop.signal.reason)
})

t.test('a delta that overlaps the applied image publishes only its new part', async (t) => {
  const publisher = recorder('a')
  const applier = createDeltaApplier({ brokerId: 1, publishers: [publisher] })
  await applier.applyDelta(created.delta)
  await applier.applyDelta(deltaBetween(emptyImage(), changed.image))
  t.same(publisher.seen.slice(1), ['9, leaders orders-1, isrChanges orders-0'])
})

t.test('a retry of a delta skips the publishers that have accepted it', async (t) => {
  const [first, second] = [recorder('first'), recorder('second')]
  const applier = createDeltaApplier({ brokerId: 1, publishers: [first, second] })
  second.fails = true
  await t.rejects(applier.applyDelta(created.delta))
  second.fails = false
  await applier.applyDelta(created.delta)
  t.same([first.seen.length, second.seen.length], [1, 1])
})

t.test('after a failure, a change of the ISR alone is not published as a new replica or role', async (t) => {
  const calls: LocalChanges[] = []
  const publish = (changes: LocalChanges): void => {
    if (calls.push(changes) === 2) throw new Error('disk full')
  }
  const applier = createDeltaApplier({ brokerId: 1, publishers: [{ name: 'a', publish }] })
  await applier.applyDelta(created.delta)
  const { image } = foldRecords(created.image, [config(4, '3')])
  await t.rejects(applier.applyImage(image))
  await applier.applyImage(
    foldRecords(image, [{ type: 'IsrChange', topicId: 'id', partitionId: 0, isr: [1] }]).image,
  )
  t.match(calls[2]!.isrChanges, [{ partitionId: 0, isNew: false }])
})

t.test('a publisher that is ahead after a failure gets only the rest of a longer delta', async (t) => {
  const [first, second] = [recorder('first'), recorder('second')]
  const applier = createDeltaApplier({ brokerId: 1, publishers: [first, second] })
  second.fails = true
  await t.rejects(applier.applyDelta(created.delta))
  second.fails = false
  await applier.applyDelta(deltaBetween(emptyImage(), changed.image))
  t.same(first.seen.slice(1), ['9, leaders orders-1, isrChanges orders-0'])
})

t.test('no further publisher is called after an abort', async (t) => {
  const stop = new AbortController()
  const first = { name: 'first', publish: () => stop.abort(new Error('stopping')) }
  const second = recorder('second')
  const applier = createDeltaApplier({ brokerId: 1, publishers: [first, second] })
  await t.rejects(applier.applyDelta(created.delta, { signal: stop.signal }), { message: 'stopping' })
  t.same([applier.offset, second.seen], [0, []])
})

t.test('a publisher that scans images gets no lists until it has accepted partitions', async (t) => {
  const [before, after] = [recorder('before'), recorder('after')]
  const scanner = { ...recorder('scanner'), scansImage: true }
  const applier = createDeltaApplier({ brokerId: 1, publishers: [before, scanner, after] })
  for (const image of [emptyImage(), created.image, changed.image]) await applier.applyImage(image)
  t.same(scanner.seen, [
    '0 reset',
    '7 reset, orders=value, 1=value',
    '9, leaders orders-1, isrChanges orders-0',
  ])
  t.same(after.seen, before.seen)
})

t.test("an image without the controller's tables is refused", async (t) => {
  const applier = createDeltaApplier({ brokerId: 1, publishers: [] })
  await t.rejects(applier.applyImage({} as never), { name: 'TypeError', message: /at the top level/ })
})

const many = Array.from({ length: 2_100 }, (_, index) => index)
const topic: ControllerRecord = { type: 'TopicRecord', topicId: 'id', name: 'orders' }
const largeTopic = [topic, ...many.map((id) => partition(id, 1))]

for (const [list, before, records] of [
  ['leaders', [], largeTopic],
  ['deletes', largeTopic, [{ type: 'RemoveTopic', topicId: 'id' }]],
  ['configs', [], many.map((id) => config(2, `topic-${id}`))],
] as const)
  t.test(`thousands of ${list} are read in steps and published whole, also after a failure`, async (t) => {
    const clock = manualClock()
    const counts: number[] = []
    const publish = (changes: LocalChanges): void => {
      counts.push(changes[list].length)
      if (counts.length === 2) throw new Error('disk full')
    }
    const applier = createDeltaApplier({ brokerId: 1, publishers: [{ name: 'a', publish }], clock })
    const { image } = foldRecords(emptyImage(), before)
    await clock.settle(applier.applyImage(image))
    const { delta } = foldRecords(image, records)
    const applying = applier.applyDelta(delta)
    await setImmediate()
    t.same(counts, [0], 'other work runs first')
    await t.rejects(clock.settle(applying), { code: 'BROKER_PUBLISH_FAILED' })
    await clock.settle(applier.applyDelta(delta))
    t.same(counts, [0, many.length, many.length])
  })

t.test(
  'thousands of replicas that a failed call may have deleted are all new when they return',
  async (t) => {
    const counts: number[] = []
    const publish = ({ leaders, followers }: LocalChanges): void => {
      counts.push([...leaders, ...followers].filter(({ isNew }) => isNew).length)
      if (counts.length > 1) throw new Error('disk full')
    }
    const applier = createDeltaApplier({ brokerId: 1, publishers: [{ name: 'a', publish }] })
    let { image } = foldRecords(emptyImage(), largeTopic)
    await applier.applyImage(image)
    const elected = (partitionId: number): ControllerRecord => ({
      type: 'IsrChange',
      topicId: 'id',
      partitionId,
      leader: 1,
    })
    // A late partition that this broker leads comes first in the new lists, and last in those of the failed call.
    for (const records of [
      many.map((id) => partition(id, 2)),
      [...many.map((id) => partition(id, 2, 1)), elected(many.length - 1)],
      [elected(many.length - 2)],
    ]) {
      image = foldRecords(image, records).image
      await t.rejects(applier.applyImage(image), { code: 'BROKER_PUBLISH_FAILED' })
    }
    t.same(counts, [many.length, 0, many.length, many.length])
  },
)
