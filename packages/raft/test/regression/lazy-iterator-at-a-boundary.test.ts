import { type Batch, sleep } from '@quorate/base'
import t from 'tap'
import { hang, record } from '../../../base/test/support/recorder.ts'
import { oneVoter, textsOf } from '../callbacks/voter.ts'

const boundaries = { isBoundary: (batch: Batch) => textsOf([batch])[0] !== 'c', pending: () => undefined }

/** Results of an ordinary function that capture the state only when the first piece is requested. */
const forms = {
  'an async generator': async function* (capture: () => Promise<Buffer>) {
    yield await capture()
  },
  'a generator of promises': function* (capture: () => Promise<Buffer>) {
    yield capture()
  },
  'a stream': (capture: () => Promise<Buffer>) => ({
    [Symbol.asyncIterator]: () => ReadableStream.from([capture()]).values(),
  }),
}

for (const [form, piecesOf] of Object.entries(forms))
  t.test(`no write after a boundary is applied twice if snapshot returns ${form}`, async (t) => {
    const { clock, open } = oneVoter(t)
    let state = ''
    const capture = async (): Promise<Buffer> => {
      const copy = Buffer.from(state)
      await sleep(clock, 100)
      return copy
    }
    const methods = {
      apply: (batches: Batch[]) => void (state += textsOf(batches).join('')),
      snapshot: () => piecesOf(capture),
      load: async (contents: AsyncIterable<Uint8Array>) =>
        void (state = String(Buffer.concat(await Array.fromAsync(contents)))),
    }
    const node = await open(methods, { boundaries })
    for (const text of 'ABc') {
      void node.raft.submit(Buffer.from(text))
      await clock.advance(10)
    }
    await clock.advance(1_000)
    await node.close()
    state = ''

    await open(methods, { boundaries })

    t.equal(state, 'ABc')
  })

t.test('close ends the wait at a boundary, and starts no other iterator', async (t) => {
  const { clock, open } = oneVoter(t)
  const snapshot = record(() => ({ [Symbol.asyncIterator]: () => ({ next: hang }) }))
  const node = await open({ snapshot }, { boundaries })
  for (const text of 'AB') await node.write(text)
  const held = node.raft.submit(Buffer.from('c'))
  await clock.advance(1_000)

  await node.close()

  t.has(await held, { status: 'unknown', error: { code: 'RAFT_CLOSED' } })
  t.equal(snapshot.calls.length, 1)
})
