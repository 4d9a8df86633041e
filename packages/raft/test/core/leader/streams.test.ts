import t from 'tap'
import { batch, CoreHarness, replies } from '../harness.ts'

const payload = { payload: new Uint8Array(1), count: 1, attributes: 0, timestampMs: 0 }

/** A leader with a stream to node 2. `sent` lists the offsets of the batches in its responses, one in each. */
function streaming(maxBytes: number) {
  const node = new CoreHarness({ config: { pipelinesFetches: true } })
  node.lead()
  const sent: number[] = []
  const step: CoreHarness['step'] = (event) => {
    const effects = node.step(event)
    for (const effect of effects) {
      if (effect.type !== 'reply-batches') continue
      sent.push(effect.from)
      const response = { ...effect.response, batches: [batch(effect.from, 1)] }
      step({ type: 'batches-sent', requestId: effect.requestId, response })
    }
    return effects
  }
  let requestId = 0
  const fetch = (fetchOffset: number): void => {
    const sender = { clusterId: 'c', epoch: 1, replicaId: 2, replicaDirectoryId: 'd2', stream: 1 }
    const position = { fetchOffset, lastFetchedEpoch: 1, highWatermark: 1, readRound: 0 }
    const request = { type: 'fetch', ...sender, ...position, maxWaitMs: 100, maxBytes } as const
    step({ type: 'request', requestId: ++requestId, request })
  }
  return { node, sent, fetch, propose: () => step({ type: 'propose', payload }) }
}

t.test('a stream pauses while the bytes that the voter asked for are unacknowledged', async (t) => {
  const { sent, fetch, propose } = streaming(1)
  propose()
  propose()
  fetch(1)
  fetch(1)
  t.same(sent, [1])
  fetch(2)
  t.same(sent, [1, 2])
})

t.test('a stream pauses after eight unacknowledged responses, and its fetches still expire', async (t) => {
  const { node, sent, fetch, propose } = streaming(1_000_000)
  for (let count = 0; count < 10; count += 1) {
    propose()
    fetch(1)
  }
  t.equal(sent.length, 8)
  t.equal(replies(node.at(node.nowMs + 100)).length, 2)
  fetch(9)
  t.equal(sent.at(-1), 9)
})
