import { readFileSync } from 'node:fs'
import t from 'tap'
import { decodeRecord, encodeRecord, type GroupRecord } from '../../src/groups/records.ts'
import { ConsumerHarness } from './consumer-harness.ts'

const bytesOf = (hex: string) => Buffer.from(hex.replaceAll(' ', ''), 'hex')

const member = {
  memberId: 'm',
  instanceId: null,
  clientId: 'c',
  clientHost: 'h',
  rebalanceTimeoutMs: 3,
  sessionTimeoutMs: 4,
  subscription: Buffer.of(5),
  assignment: Buffer.of(6),
}

const memberKey = { groupId: 'g', memberId: 'm' }
const topicId = 'AAAAAAAAAAAAAAAAAAAABg'

// Stored data: these bytes must never change.
const fixtures: readonly (readonly [GroupRecord, key: string, value: string])[] = [
  [
    {
      type: 'offset',
      key: { groupId: 'g', topic: 't', partition: 2 },
      value: {
        offset: 3,
        leaderEpoch: 4,
        metadata: 'm',
        commitTimestamp: 5,
        topicId: 'AAAAAAAAAAAAAAAAAAAABg',
      },
    },
    '0001 000167 000174 00000002',
    '0004 0000000000000003 00000004 026d 0000000000000005 01 00 10 00000000000000000000000000000006',
  ],
  [
    {
      type: 'group',
      key: { groupId: 'g' },
      value: {
        protocolType: 'c',
        generation: 1,
        protocolName: 'r',
        leaderId: 'm',
        stateTimestamp: 2,
        members: [member],
      },
    },
    '0002 000167',
    '0003 000163 00000001 000172 00016d 0000000000000002 00000001 00016d ffff 000163 000168 00000003 00000004 0000000105 0000000106',
  ],
  [
    { type: 'groupEpoch', key: { groupId: 'g' }, value: { epoch: 1, topicsHash: 2 } },
    '0003 000167',
    '0000 00000001 01 00 08 0000000000000002',
  ],
  [
    {
      type: 'member',
      key: memberKey,
      value: {
        instanceId: 'i',
        rackId: null,
        clientId: 'c',
        clientHost: 'h',
        topicNames: ['t'],
        regex: 'x',
        rebalanceTimeoutMs: 3,
        assignor: 'a',
      },
    },
    '0005 000167 00016d',
    '0000 0269 00 0263 0268 02 0274 0278 00000003 0261 00',
  ],
  [
    { type: 'assignmentEpoch', key: { groupId: 'g' }, value: { epoch: 1, timestamp: 2 } },
    '0006 000167',
    '0000 00000001 01 00 08 0000000000000002',
  ],
  [
    { type: 'target', key: memberKey, value: { topics: [{ topicId, partitions: [1] }] } },
    '0007 000167 00016d',
    '0000 02 00000000000000000000000000000006 02 00000001 00 00',
  ],
  [
    {
      type: 'current',
      key: memberKey,
      value: {
        epoch: 3,
        previousEpoch: 2,
        state: 1,
        assigned: [],
        revoking: [{ topicId, partitions: [4], assignmentEpochs: [2] }],
      },
    },
    '0008 000167 00016d',
    '0000 00000003 00000002 01 01 02 00000000000000000000000000000006 02 00000004 01 00 05 02 00000002 00',
  ],
  [
    {
      type: 'regex',
      key: { groupId: 'g', regex: 'x' },
      value: { topicNames: ['t'], version: 1, timestamp: 2 },
    },
    '0010 000167 000178',
    '0000 02 0274 0000000000000001 0000000000000002 00',
  ],
]

t.test('records are written and read in the documented layout', async (t) => {
  for (const [record, key, value] of fixtures) {
    const encoded = { key: bytesOf(key), value: bytesOf(value) }
    t.same(encodeRecord(record), encoded)
    t.same(decodeRecord(encoded), record)
    t.same(decodeRecord({ ...encoded, value: null }), { ...record, value: null })
  }
})

t.test(
  'a log of format 2 loads with its members, their partitions and their regular expression',
  async (t) => {
    const group = new ConsumerHarness()
    const lines = readFileSync(new URL('../fixtures/consumer-offsets-2.txt', import.meta.url), 'utf8')
      .trim()
      .split('\n')
    for (const [key, value] of lines.map((line) => line.split(' ')))
      group.log.push({ key: bytesOf(key!), value: value === undefined ? null : bytesOf(value) })
    group.failOver()
    t.equal(group.describe(), 'Reconciling a b')
    t.equal(group.offsets(), 't=7')
    t.equal(group.beat('b', 2), '2', 'a still owns the partition')
    t.equal(group.beat('a', 1, { instanceId: 'i', ...group.owning(0) }), '2')
    t.equal(group.beat('b', 2), '2 [t1]')
  },
)

t.test('an unknown record type is skipped, and an unknown version is an error', async (t) => {
  t.equal(decodeRecord({ key: bytesOf('0063 00'), value: bytesOf('0000') }), undefined)
  t.throws(() => decodeRecord({ key: bytesOf('0002 000167'), value: bytesOf('0009') }), {
    code: 'UNSUPPORTED_VERSION',
  })
})
