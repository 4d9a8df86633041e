// Partitions are packed and copied by hand, and the compiler does not notice an optional field that this code leaves out.
import { join } from 'node:path'
import { controller, emptyImage, foldRecords, type Partition, PartitionRecord } from '@quorate/controller'
import { stateMachineOf } from '@quorate/store'
import t from 'tap'
import { createDeltaApplier, type LocalPartition } from '../../src/index.ts'
import { SharedLists } from '../../src/records/lists.ts'
import { keptPartition } from '../../src/records/replicas/kept-partition.ts'

const key = { topicId: 'id', partitionId: 0 }
/** No value is a default or equals another, so that a dropped or swapped field shows. */
const sample: Partition = {
  ...key,
  replicas: [2, 3, 4, 5],
  isr: [2, 3],
  leader: 2,
  leaderEpoch: 6,
  partitionEpoch: 8,
  directories: ['a', 'b', 'c', 'd'],
  removingReplicas: [2],
  addingReplicas: [3],
  eligibleLeaderReplicas: [4],
  lastKnownElr: [5],
  leaderRecoveryState: 1,
}
const { image } = foldRecords(emptyImage(), [
  { type: 'TopicRecord', topicId: 'id', name: 'orders' },
  PartitionRecord.parse({ type: 'PartitionRecord', ...sample }),
])

t.test('the sample has every field of PartitionRecord', async (t) => {
  t.same(
    Object.keys(controller.partitions.fields).filter((name) => !(name in sample)),
    [],
    'give each new field a value in `sample`, and store it in the places that the comment of `partitionFields` names',
  )
})

t.test('an image keeps every field', async (t) => {
  t.strictSame(
    [...image.partitions],
    [sample],
    'add each field to PartitionBuffer.pack and PackedReader.partition',
  )
})

t.test('a saved and loaded image keeps every field', async (t) => {
  const machine = stateMachineOf(controller)
  const path = join(t.testdir(), 'image')
  await machine.save(image, path)
  const { partitions } = await machine.load(path)
  t.strictSame([...partitions], [sample], 'add each field to PackedReader.write and PartitionBuffer.read')
})

t.test('an IsrChange keeps the fields that it lacks, and sets all the others', async (t) => {
  const advice = 'add each field to PartitionBuffer.patch'
  const kept = foldRecords(image, [{ type: 'IsrChange', ...key }])
  t.strictSame([...kept.image.partitions], [{ ...sample, partitionEpoch: 9 }], advice)
  const change = Object.fromEntries(
    Object.keys(controller.PartitionChange.fields).map((name) => [name, Reflect.get(sample, name)]),
  )
  const changed = foldRecords(image, [
    {
      type: 'PartitionRecord',
      ...key,
      replicas: [1],
      isr: [1],
      leader: 1,
      leaderEpoch: 0,
      partitionEpoch: 0,
    },
    { type: 'IsrChange', ...key, ...change },
  ])
  t.hasStrict([...changed.image.partitions], [change], advice)
})

t.test('publishers and replicas get every field', async (t) => {
  const led: LocalPartition[] = []
  const applier = createDeltaApplier({
    brokerId: sample.leader,
    publishers: [{ name: 'recorder', publish: ({ leaders }) => void led.push(...leaders) }],
  })
  await applier.applyImage(image)
  const local: LocalPartition = { ...sample, topicName: 'orders', role: 'leader' }
  t.strictSame(led, [{ ...local, isNew: true }], 'add each field to localPartition')
  t.strictSame(keptPartition(local, new SharedLists()), local, 'add each field to keptPartition')
})
