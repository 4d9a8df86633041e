// Virtual time.
// Own process: it measures memory.
import { setImmediate } from 'node:timers/promises'
import { silentLogger as logger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { processHeap } from '../../src/api/open/process-heap.ts'
import { command, connectStore, openStore, value } from '../../src/index.ts'
import { SharedReply } from '../../src/node/leader/pending-command.ts'
import { Sessions } from '../../src/node/replica/sessions.ts'
import { Answer } from '../../src/protocol/reply.ts'

const count = value(1, z.int(), 0)
const definition = {
  count,
  write: command({ count }, {}, (tx) => (tx.count.set(tx.count.get() + 1), 7)),
  look: command({ count }, {}, (tx) => tx.count.get()),
}

async function liveSlabs(): Promise<number> {
  // Buffers are freed after the collection that finds them.
  for (let round = 0; round < 3; round++) await setImmediate(processHeap()!.collect('all'))
  return process.memoryUsage().arrayBuffers / Buffer.poolSize
}

t.test('the last result of a closed client keeps no slab of the buffer pool alive', async (t) => {
  const options = { peers: { 1: await freeAddress() }, logger }
  await using _ = await openStore(definition, { ...options, id: 1, path: t.testdir() })
  const slabsAfter40 = async (name: 'write' | 'look'): Promise<number> => {
    for (let index = 0; index < 40; index++) {
      await using client = connectStore(definition, options)
      await client.execute[name]({})
      for (let quarter = 0; quarter < 4; quarter++) Buffer.allocUnsafe(Buffer.poolSize / 4)
    }
    return liveSlabs()
  }
  for (const name of ['write', 'look'] as const) {
    const before = await slabsAfter40(name)
    const growth = (await slabsAfter40(name)) - before
    t.ok(growth < 20, `${name}: ${growth} slabs`)
  }
})

t.test('every result that stays is detached once, and can still be recalled', async (t) => {
  const sessions = new Sessions<string>()
  const keep = (id: number, sequence: number) =>
    sessions.keep({ id, bornAt: 0 }, sequence, 1, `${sequence}`, 0, (answer) => `${answer} detached`)
  for (const sequences of [[0, 2, 1], [3]]) {
    for (const sequence of sequences) keep(0, sequence)
    for (let id = 1; id < 100; id++) keep(id, 1)
  }
  t.strictSame(
    [0, 1, 2, 3].map((sequence) => sessions.recall({ id: 0, bornAt: 0 }, sequence)),
    [{ kind: 'acknowledged' }, ...[1, 2, 3].map((n) => ({ kind: 'answered', answer: `${n} detached` }))],
  )
})

t.test('a reply that comes after its session went quiet is detached too', async (t) => {
  const shared = new SharedReply(undefined).detach()
  shared.resolve(new Answer(Buffer.from('ab'), 5))
  const { answer, offset } = (await shared.promise) as Answer
  t.strictSame([[...answer], answer.buffer.byteLength, offset], [[97, 98], 2, 5])
})
