import t from 'tap'
import type { Effect } from '../../../src/core/effects.ts'
import { CoreHarness } from '../harness.ts'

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
