import type { RecordOf } from '@quorate/store'
import { engineOf } from '@quorate/store/internal'
import * as fc from 'fast-check'
import t from 'tap'
import type { Partition } from '../../src/state/partition.ts'
import { type Controller, controller } from '../../src/definition.ts'

const engine = engineOf(controller)
type State = typeof engine.empty
type Record = RecordOf<Controller>

const text = fc.string({ unit: fc.constantFrom('a', 'b', 'Ã', '©', 'é', '漢'), maxLength: 16 })
const brokerIds = fc.uniqueArray(fc.oneof(fc.nat({ max: 5 }), fc.nat({ max: 300 })), { maxLength: 4 })
const seldom = fc.oneof({ weight: 4, arbitrary: fc.constant([]) }, { weight: 1, arbitrary: brokerIds })
const fields = {
  replicas: brokerIds,
  isr: brokerIds,
  leader: fc.integer({ min: -1, max: 5 }),
  directories: fc.array(text, { maxLength: 3 }),
  removingReplicas: seldom,
  addingReplicas: seldom,
  eligibleLeaderReplicas: seldom,
  lastKnownElr: seldom,
  leaderRecoveryState: fc.constantFrom(0, 1),
}
const step = fc.record({
  kind: fc.constantFrom('add', 'add', 'add', 'change', 'change', 'remove'),
  topicId: text,
  at: fc.nat(),
  partition: fc.record(fields),
  change: fc.record(fields, { requiredKeys: [] }),
  endsBatch: fc.boolean(),
})

type Step = typeof step extends fc.Arbitrary<infer T> ? T : never

/** Partitions by topic, in plain objects. */
type Model = Map<string, Partition[]>

/** Makes a step in the model. @returns the records that say the same */
function take(model: Model, { kind, topicId, at, partition, change }: Step): Record[] {
  const partitions = model.get(topicId)
  if (partitions === undefined || kind === 'add') {
    const partitionId = partitions?.length ?? 0
    const added = { ...partition, topicId, partitionId, leaderEpoch: at % 200, partitionEpoch: at }
    model.set(topicId, [...(partitions ?? []), added])
    const topic: Record[] =
      partitionId > 0 ? [] : [{ type: 'topics', set: { topicId, name: `of ${topicId}` } }]
    return [...topic, { type: 'partitions', set: added }]
  }
  if (kind === 'remove') {
    model.delete(topicId)
    return [{ type: 'RemoveTopic', data: { topicId } }]
  }
  const partitionId = at % partitions.length
  const before = partitions[partitionId]!
  partitions[partitionId] = {
    ...before,
    ...change,
    leaderEpoch: before.leaderEpoch + (change.leader === undefined ? 0 : 1),
    partitionEpoch: before.partitionEpoch + 1,
  }
  return [{ type: 'PartitionChange', data: { topicId, partitionId, ...change } }]
}

function reloaded(state: State): State {
  const loader = engine.loader()
  for (const piece of engine.snapshot(state)) loader.add(piece)
  return loader.finish()
}

/** The partitions that tools find in a snapshot: pieces stand behind their length, and the first is the head. */
function shownIn(state: State): readonly Partition[] {
  const records = [...engine.snapshot(state)].slice(1).flatMap((piece) => engine.recordsOf(piece.subarray(4)))
  return records.flatMap((record) => (record.type === 'partitions' && 'set' in record ? [record.set] : []))
}

t.test('a topic that spans several groups of a snapshot is restored completely', async (t) => {
  const records = (await fc.sample(fc.record(fields), { seed: 1, numRuns: 2_500 })).map(
    (some, partitionId): Record => ({
      type: 'partitions',
      set: Object.assign(
        { topicId: 'large', partitionId, leaderEpoch: 1, partitionEpoch: partitionId },
        some,
      ),
    }),
  )
  const state = engine.fold(engine.empty, engine.encodeRecords(records), { now: 0 })
  const expected = JSON.stringify([...engine.imageOf(state).partitions])
  t.ok(JSON.stringify([...engine.imageOf(reloaded(state)).partitions]) === expected, 'loaded')
  t.ok(JSON.stringify(shownIn(state)) === expected, 'shown')
})

t.test('a group of partitions has the bytes that the format describes', async (t) => {
  const state = {
    topicId: 't',
    replicas: [1],
    isr: [1],
    leader: 1,
    leaderEpoch: 2,
    partitionEpoch: 3,
    directories: ['d'],
  }
  const records = [0, 1].map(
    (partitionId) => ({ type: 'partitions', set: { ...state, partitionId } }) as unknown as Record,
  )
  const snapshot = Buffer.concat([
    ...engine.snapshot(engine.fold(engine.empty, engine.encodeRecords(records), { now: 0 })),
  ])
  const group = (directory: string): Buffer =>
    Buffer.from(`93030294a17400969101910101020391a164969101910101020391${directory}`, 'hex')
  t.ok(snapshot.includes(group('00')))
  t.throws(() => engine.recordsOf(group('01')), {
    code: 'STORE_RECORD_UNREADABLE',
    message: /no directory 1/,
  })
})

t.test('partitions are those of a plain model, in batches of any size and from a snapshot', async (t) => {
  const fold = (state: State, records: readonly Record[]): State => {
    const bytes = Buffer.from(engine.encodeRecords(records))
    const next = engine.fold(state, bytes, { now: 0 })
    // Buffers of a log are used again.
    bytes.fill(0x61)
    return next
  }
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const model: Model = new Map()
      const all: Record[] = []
      let [state, batch]: [State, Record[]] = [engine.empty, []]
      let older = { state, shown: '[]' }
      for (const [i, each] of steps.entries()) {
        const records = take(model, each)
        all.push(...records)
        batch.push(...records)
        if (!each.endsBatch && i < steps.length - 1) continue
        state = fold(state, batch)
        batch = []
        if (i % 3 === 0) older = { state, shown: JSON.stringify([...engine.imageOf(state).partitions]) }
      }
      const expected = [...model.keys()].toSorted((a, b) => (a < b ? -1 : 1)).flatMap((id) => model.get(id)!)
      t.same([...engine.imageOf(state).partitions], expected)
      const atOnce = fold(engine.empty, all)
      t.equal(atOnce.hash, state.hash)
      t.same([...engine.imageOf(atOnce).partitions], expected)
      const loaded = reloaded(state)
      t.equal(loaded.hash, state.hash)
      t.same([...engine.imageOf(loaded).partitions], expected)
      const snapshot = Buffer.concat([...engine.snapshot(state)])
      t.same(Buffer.concat([...engine.snapshot(loaded)]), snapshot)
      t.same(shownIn(state), expected, 'a snapshot is shown as the records that would be written')
      t.equal(JSON.stringify([...engine.imageOf(older.state).partitions]), older.shown, 'an old image')
    }),
    { seed: 1, numRuns: 100, endOnFailure: true },
  )
})
