import type { Batch } from '@quorate/base'
import type { Voter } from '@quorate/raft'
import { ControlRecordType } from '@quorate/raft/internal'
import t from 'tap'
import { ExpectedLog } from '../../src/checks/expected-log.ts'
import { areSame, changesBetween, isMember, votersNamedBy } from '../../src/checks/voters.ts'

const on = (...disks: string[]): Voter[] => disks.map((disk) => ({ id: Number(disk[0]), directoryId: disk }))

function naming(baseOffset: number, voters: readonly Voter[]): Batch {
  const record = { type: ControlRecordType.voters, version: 0, voters }
  const payload = new TextEncoder().encode(JSON.stringify(record))
  return { baseOffset, count: 1, epoch: 1, timestampMs: 0, attributes: 1, payload }
}

t.test('changes are counted by node and disk, and a disk that becomes known is none', async (t) => {
  t.equal(changesBetween(on('1a', '2a'), on('1a', '2a')), 0)
  t.equal(changesBetween(on('1a'), on('1a', '2a')), 1)
  t.equal(changesBetween(on('1a', '2a'), on('1a')), 1)
  t.equal(changesBetween(on('1a', '2a'), on('1a', '2b')), 2, 'another disk is another voter')
  t.equal(changesBetween([{ id: 1 }], on('1a')), 0)
})

t.test('a voter is a node and its disk, or a node alone until its disk is known', async (t) => {
  t.ok(isMember(on('1a'), 1, '1a'))
  t.notOk(isMember(on('1a'), 1, '1b'))
  t.ok(isMember([{ id: 1 }], 1, '1b'))
  t.notOk(areSame(on('1a'), on('1b')))
})

t.test(
  'an expected log knows the voters at every offset, and undoes them when it is truncated',
  async (t) => {
    const log = new ExpectedLog(on('1a'))
    log.append(naming(0, on('1a', '2a')))
    log.append(naming(1, on('1a', '2a', '3a')))
    t.same(log.voters, on('1a', '2a', '3a'))
    t.equal(log.votersEnd, 2)
    t.same(log.votersBefore(1), { ...log.votersBefore(1), voters: on('1a', '2a'), votersEnd: 1 })
    log.truncate(1)
    t.same(log.voters, on('1a', '2a'))
    log.truncate(0)
    t.same(log.voters, on('1a'))
    t.equal(log.votersEnd, 0)
    t.equal(
      votersNamedBy({ ...naming(0, on('1a')), attributes: 0 }),
      undefined,
      'a record of a client names nobody',
    )
  },
)
