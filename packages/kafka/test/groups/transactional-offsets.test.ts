import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { failure } from '../../src/failure.ts'
import type { FetchedOffset, GroupEvent } from '../../src/groups/events.ts'
import { GroupMachine } from '../../src/groups/group-machine.ts'
import type { GroupRecord } from '../../src/groups/records.ts'
import type { DriverEvent, Effects } from '../../src/machine/machine.ts'
import { kafkaSettings } from '../../src/settings.ts'
import { stablePair } from './harness.ts'

const settings = kafkaSettings.parse({ offsetsRetentionMs: 1 })
const at = { nowMs: 0, wallTimeMs: 0 }
const entry = { topic: 't', topicId: 'A'.repeat(22), partition: 0, leaderEpoch: -1, metadata: '' }
const outsider = { groupId: 'g', memberId: '', groupInstanceId: null, generationId: -1 }
const producerOf = (producerId: number) =>
  ({ producerId, producerEpoch: 0, token: undefined, version: 1 }) as const

/** A machine whose writes reach the log when the test says so. */
class Offsets {
  readonly machine = new GroupMachine(settings)
  readonly queue: Effects<GroupRecord>[] = []
  readonly log: Effects<GroupRecord>[] = []

  feed(event: DriverEvent | GroupEvent, wallTimeMs = 0): this {
    const effects = this.machine.step(event, { nowMs: 0, wallTimeMs })
    if (effects.records.length > 0 || effects.transactional) this.queue.push(effects)
    return this
  }

  commit(offset: number, producerId?: number): this {
    const producer = producerId === undefined ? {} : { producer: producerOf(producerId) }
    return this.feed({
      type: 'commit',
      ticket: 0,
      request: { ...outsider, ...producer, offsets: [{ ...entry, offset }] },
    })
  }

  marker(producerId: number, isCommit: boolean): this {
    return this.feed({
      type: 'marker',
      ticket: 0,
      request: { ...producerOf(producerId), coordinatorEpoch: 0, isCommit },
    })
  }

  write(count = Infinity, isRejected = false): this {
    for (const effects of this.queue.splice(0, count)) {
      const { transactional: write } = effects
      const rejection = write && isRejected ? failure('INVALID_TXN_STATE', '') : undefined
      if (rejection === undefined) this.log.push(effects)
      if (write) this.feed({ type: 'written', write, rejection })
    }
    return this
  }

  replayed(): GroupMachine {
    const machine = new GroupMachine(settings)
    for (const { records, transactional: write } of this.log) {
      if (write && 'marker' in write) machine.replayMarker(write.marker.producerId, write.marker.isCommit)
      else for (const record of records) machine.replay(record, write?.producer.producerId)
    }
    return machine
  }

  /** The committed offset, followed by `?` while another is pending. */
  read(machine = this.machine): string {
    const [committed, stable] = [false, true].map((requireStable) => {
      const { responses } = machine.step(
        { type: 'fetchOffsets', ticket: 0, request: { groupId: 'g', requireStable } },
        at,
      )
      return (responses[0]!.response as FetchedOffset[])[0]
    })
    return `${committed?.offset ?? 'none'}${stable?.isPending ? '?' : ''}`
  }
}

t.test('an offset is pending until its marker', async (t) => {
  const offsets = new Offsets().commit(1).commit(2, 7).write()
  t.equal(offsets.read(), '1?')
  t.equal(offsets.marker(7, false).write().read(), '1')
  t.equal(offsets.commit(3, 7).commit(4, 7).marker(7, true).commit(5, 7).write().read(), '4?')
})

t.test('the later record wins, whatever the order of the markers', async (t) => {
  t.equal(new Offsets().commit(1, 7).commit(2).marker(7, true).write().read(), '2')
  t.equal(new Offsets().commit(1, 7).commit(2, 8).marker(8, true).marker(7, true).write().read(), '2')
  t.equal(new Offsets().commit(1, 7).commit(2, 8).marker(8, false).marker(7, true).write().read(), '1')
})

t.test('a rejected commit leaves the earlier one of its transaction', async (t) => {
  const offsets = new Offsets().commit(1, 7).write().commit(2, 7).write(1, true)
  t.equal(offsets.marker(7, true).write().read(), '1')
})

t.test('a pending offset prevents expiry, but not deletion', async (t) => {
  const offsets = new Offsets().commit(1).commit(2, 7).write()
  t.equal(offsets.feed({ type: 'expire', topicExists: () => true }, 1_000).read(), '1?')
  offsets.feed({ type: 'delete', ticket: 0, request: { groupId: 'g' } })
  t.equal(offsets.marker(7, true).write().read(), 'none')
})

t.test('membership is checked only if the producer names a member', async (t) => {
  const group = stablePair()
  const commit = (member: object) =>
    group.send('commit', {
      ...outsider,
      ...member,
      offsets: [{ ...entry, offset: 1 }],
      producer: producerOf(7),
    }).status
  t.equal(commit({ memberId: 'a-1', generationId: 1 }), 'ILLEGAL_GENERATION')
  t.equal(commit({ memberId: 'gone', generationId: 2 }), 'UNKNOWN_MEMBER_ID')
  t.same([commit({}), commit({ memberId: 'a-1', generationId: 2 })], ['waiting', 'waiting'])
})

t.test('a coordinator and a replay of its log agree, however writes are delayed or rejected', async (t) => {
  const differing = []
  for (let seed = 1; seed <= 300; seed++) {
    const random = seededRandom(seed)
    const below = (limit: number) => Math.floor(random() * limit)
    const offsets = new Offsets()
    const actions = [
      (offset: number) => offsets.commit(offset),
      (offset: number) => offsets.commit(offset, below(3)),
      (offset: number) => offsets.commit(offset, below(3)),
      () => offsets.marker(below(3), below(3) > 0),
      () => offsets.marker(below(3), true),
      () => offsets.write(1, below(4) === 0),
      () => offsets.write(2),
      () => offsets.feed({ type: 'delete', ticket: 0, request: { groupId: 'g' } }),
      () =>
        offsets.feed({ type: 'deleteOffsets', ticket: 0, request: { groupId: 'g', partitions: [entry] } }),
    ]
    for (let count = 0; count < 5 + (seed % 20); count++) actions[below(actions.length)]!(count)
    if (offsets.write().read() !== offsets.read(offsets.replayed())) differing.push(seed)
  }
  t.same(differing, [])
})
