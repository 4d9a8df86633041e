import t from 'tap'
import {
  BrokerRecord,
  controller,
  ControllerRecord,
  emptyImage,
  foldRecords,
  imageOffset,
  IsrChange,
} from '../../src/index.ts'
import { removals, writes } from '../../src/records/controller-record.ts'

const topic = { type: 'TopicRecord', topicId: 'id', name: 'orders' } as const
const partition = {
  type: 'PartitionRecord' as const,
  topicId: 'id',
  partitionId: 0,
  replicas: [1, 2],
  isr: [1, 2],
  leader: 1,
  leaderEpoch: 0,
  partitionEpoch: 0,
}
const change = { type: 'IsrChange', topicId: 'id', partitionId: 0 } as const
const broker = BrokerRecord.parse({
  type: 'BrokerRecord',
  brokerId: 1,
  brokerEpoch: 0,
  registeredAt: 0,
  incarnationId: 'first',
  endPoints: [],
  features: [],
  rack: null,
  logDirs: [],
  fenced: false,
  inControlledShutdown: false,
})
const { image } = foldRecords(emptyImage(), [broker, topic, partition])

t.test('a fold returns the new image and its delta, and leaves the old image unchanged', async (t) => {
  const next = foldRecords(image, [IsrChange.parse({ ...change, isr: [2], leader: 2 })])
  t.match(next.image.partitions.get(['id', 0]), { leader: 2, leaderEpoch: 1, partitionEpoch: 1 })
  t.match(image.partitions.get(['id', 0]), { leader: 1, leaderEpoch: 0, partitionEpoch: 0 })
  t.same([next.delta.fromOffset, next.delta.offset, imageOffset(emptyImage())], [3, 4, 0])
  for (const pass of [1, 2]) {
    const isrs = Array.from(next.delta.partitions, ({ before, after }) => [before?.isr, after?.isr])
    t.same(isrs, [[[1, 2], [2]]], `pass ${pass} over the delta`)
  }
  t.same([...next.delta.topics, ...next.delta.brokers], [])
})

t.test('an invalid record is rejected, and no record of its call is applied', async (t) => {
  const cases: [unknown, RegExp][] = [
    [null, /record 1/],
    [{ type: 'Topic' }, /record 1: type/],
    [{ ...topic, name: 7 }, /record 1: name/],
    [{ ...topic, nmae: 'x' }, /nmae/],
    [{ ...topic, topicId: 'other' }, /two topics are named 'orders'/],
    [{ ...partition, topicId: 'other' }, /has no TopicRecord/],
    [{ ...partition, partitionId: 5 }, /record 1 \(PartitionRecord\).*partition 5/],
    [{ ...partition, replicas: [1, 1] }, /distinct/],
    [{ ...partition, replicas: [1, 2, -3] }, /-3/],
    [{ ...partition, leaderEpoch: -7 }, /-7/],
    [{ ...change, partitionId: 9 }, /record 1 \(IsrChange\).*no partition 9/],
    [{ ...change, isr: [3] }, /broker 3/],
    [{ ...change, leader: 3 }, /broker 3/],
    [{ type: 'RemoveTopic', topicId: 'other' }, /record 1 \(RemoveTopic\)/],
    [{ type: 'BrokerRegistrationChange', brokerId: 9, brokerEpoch: 0, fenced: true }, /record 1/],
  ]
  for (const [record, message] of cases) {
    const records = [{ ...change, isr: [1] }, record] as ControllerRecord[]
    t.throws(() => foldRecords(image, records), { code: 'STORE_RECORD_INVALID', message })
  }
  t.same([imageOffset(image), image.partitions.get(['id', 0])?.isr, image.topics.size], [3, [1, 2], 1])
  t.throws(() => foldRecords({ ...image }, []), TypeError, 'a copy is not an image')
})

t.test('the union accepts every record by its name', async (t) => {
  t.same(ControllerRecord.parse(topic), topic)
  t.same(ControllerRecord.parse({ type: 'RemoveAcl', id: 'a' }), { type: 'RemoveAcl', id: 'a' })
})

t.test('the union has a record for every part of the definition', async (t) => {
  const parts = Object.entries(controller)
  t.same(
    parts.filter(([name, part]) => 'id' in part && !(name in writes)).map(([name]) => name),
    [],
    'add each table, value and event to `writes` in controller-record.ts',
  )
  // Events remove brokers and topics, and nothing removes a controller.
  t.same(
    new Set(
      parts.filter(([name, { kind }]) => kind === 'table' && !(name in removals)).map(([name]) => name),
    ),
    new Set(['brokers', 'controllers', 'topics']),
    'add each table whose rows a command deletes to `removals` in controller-record.ts',
  )
})

for (const length of [1, 128, 129, 300])
  t.test(`each iteration of a delta yields all ${length} changes, as new objects`, async (t) => {
    const ids = Array.from({ length }, (_, id) => id)
    const { image } = foldRecords(emptyImage(), [topic])
    const { delta } = foldRecords(
      image,
      ids.map((partitionId) => ({ ...partition, partitionId })),
    )
    const first = [...delta.partitions]
    const second = [...delta.partitions]
    t.strictSame(
      first.map(({ after }) => after?.partitionId),
      ids,
    )
    t.strictSame(second, first)
    t.not(second[0], first[0])
    t.strictSame([...delta.topics, ...delta.brokers], [])
  })
