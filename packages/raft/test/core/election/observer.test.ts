import t from 'tap'
import { seededRandom } from '../../../src/testing/index.ts'
import { CoreHarness, requests } from '../harness.ts'

t.test('an observer whose leader is silent probes all other nodes first', async (t) => {
  const nobody = { type: 'fetch', error: 'NOT_LEADER', epoch: 1, highWatermark: 0, batches: [] } as const
  for (const chance of [0, 0.4, 0.8]) {
    const observer = new CoreHarness({ config: { id: 7, directoryId: 'd7' }, random: () => chance })
    observer.at(20)
    const leads = { ...nobody, error: 'FENCED_LEADER_EPOCH', leaderId: 2 } as const
    observer.written(observer.step({ type: 'response', correlationId: 1, response: leads }))
    t.equal(observer.core.leaderId, 2)
    let effects = observer.at(2_020)
    for (let questions = 0; questions < 5; questions += 1) {
      const request = effects.find((effect) => effect.type === 'request')
      t.not(request?.to, 2)
      observer.answer(effects, request?.to ?? 0, nobody)
      effects = observer.at(observer.nowMs + 20)
    }
  }
})

t.test('an observer probes a silent leader again if no other node knows a leader', async (t) => {
  const nobody = { type: 'fetch', error: 'NOT_LEADER', epoch: 1, highWatermark: 0, batches: [] } as const
  const observer = new CoreHarness({ config: { id: 7, directoryId: 'd7' }, random: seededRandom(1) })
  observer.at(20)
  const leads = { ...nobody, error: 'FENCED_LEADER_EPOCH', leaderId: 2 } as const
  observer.written(observer.step({ type: 'response', correlationId: 1, response: leads }))
  let effects = observer.at(2_020)
  const asked = new Set<number | undefined>()
  while (observer.nowMs < 10_000) {
    const request = effects.find((effect) => effect.type === 'request')
    asked.add(request?.to)
    observer.answer(effects, request?.to ?? 0, nobody)
    effects = observer.at(observer.nowMs + 20)
  }
  t.ok(asked.has(2))
})

t.test('an observer keeps probing its only contact after that has failed to respond', async (t) => {
  const observer = new CoreHarness({ voters: [2], config: { id: 7, directoryId: 'd7', contacts: [2] } })
  observer.fail(observer.at(0), 2, 'timeout')
  t.match(requests(observer.at(20)), [{ to: 2, request: { type: 'fetch' } }])
})
