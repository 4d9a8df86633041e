import t from 'tap'
import type { Effect } from '../../../src/core/effects.ts'
import { CoreHarness, replies } from '../harness.ts'

const fetch = { type: 'fetch', clusterId: 'c', replicaId: 2, fetchOffset: 0, lastFetchedEpoch: 0 } as const

/** Node 2 fetches from a leader, on a disk. @returns what the leader warns of */
function warnings(leader: CoreHarness, replicaDirectoryId: string): unknown[] {
  const { epoch, highWatermark } = leader.core
  const effects: Effect[] = leader.request({
    ...fetch,
    epoch,
    highWatermark,
    replicaDirectoryId,
    maxWaitMs: 0,
    readRound: 0,
  })
  return effects.flatMap((effect) => (effect.type === 'warning' ? [effect.message] : []))
}

t.test(
  'a leader notices two nodes under one id, and not a disk that takes the place of another',
  async (t) => {
    const leader = new CoreHarness()
    leader.lead()
    t.same(warnings(leader, 'old'), [])
    t.match(warnings(leader, 'new'), [/two nodes use the id 2, with directories new and old/])
    leader.at(leader.nowMs + 1_000)
    t.same(warnings(leader, 'newest'), [])
  },
)

t.test('a fetch that the leader held for an identity check counts from its arrival', async (t) => {
  const leader = new CoreHarness()
  leader.lead()
  const { epoch, highWatermark } = leader.core
  const request = { ...fetch, epoch, highWatermark, replicaDirectoryId: 'd2', maxWaitMs: 0, readRound: 0 }
  leader.request({ ...request, incarnation: 1 })
  leader.at(leader.nowMs + 10)
  const arrivedMs = leader.nowMs
  const held = leader.request({ ...request, incarnation: 2 })
  leader.at(arrivedMs + 100)
  leader.answer(held, 2, { type: 'begin-quorum-epoch', epoch, leaderId: 1, incarnation: 2 })
  t.match(leader.core.progress, [{ id: 2, incarnation: 2, lastFetchMs: arrivedMs }])
})

t.test('a leader lists a stopped voter indefinitely, and a stopped observer for five minutes', async (t) => {
  const leader = new CoreHarness()
  leader.lead()
  const listedAfter = (seconds: number): number[] => {
    for (let second = 0; second < seconds; second += 1) {
      leader.fetchFrom(2, 1, 1)
      leader.at(leader.nowMs + 1_000)
    }
    return leader.core.progress.map(({ id }) => id).toSorted((a, b) => a - b)
  }
  leader.fetchFrom(3, 1, 1)
  leader.fetchFrom(9, 1, 1)
  t.same(listedAfter(295), [2, 3, 9])
  t.same(listedAfter(10), [2, 3])
})

t.test('anonymous observers are not listed, and do not release each other’s fetches', async (t) => {
  const leader = new CoreHarness()
  leader.lead()
  leader.fetchFrom(-1, 1, 1)
  t.same(replies(leader.fetchFrom(-1, 1, 1)), [], 'two of them would otherwise fetch in a loop')
  t.same(leader.core.progress, [])
})

t.test('a fetch that was overtaken in its stream does not undo an acknowledgement', async (t) => {
  const leader = new CoreHarness({ config: { pipelinesFetches: true } })
  leader.lead()
  const sender = { replicaDirectoryId: 'd2', incarnation: 1, stream: 1 }
  const request = { ...fetch, ...sender, epoch: 1, highWatermark: 0, maxWaitMs: 500, readRound: 0 }
  leader.request({ ...request, fetchOffset: 1, lastFetchedEpoch: 1 })
  leader.request(request)
  t.match(leader.core.progress, [{ id: 2, endOffset: 1 }])
})

t.test('a second process is checked also before the voter’s directory is recorded', async (t) => {
  const history = { base: [{ id: 1 }, { id: 2 }, { id: 3 }], isRecorded: true, records: [] }
  const leader = new CoreHarness({ history })
  leader.lead()
  const request = {
    ...fetch,
    epoch: 1,
    highWatermark: 0,
    replicaDirectoryId: 'd2',
    maxWaitMs: 0,
    readRound: 0,
  }
  leader.request({ ...request, incarnation: 1 })
  const held = leader.request({ ...request, incarnation: 2 })
  const effects = leader.answer(held, 2, {
    type: 'begin-quorum-epoch',
    epoch: 1,
    leaderId: 1,
    incarnation: 1,
  })
  t.match(replies(effects), [{ error: 'DUPLICATE_PROCESS' }])
})
