import { join } from 'node:path'
import { type Batch, nextOffset, type RaftLog } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import { createLog, openLog } from '@quorate/log'
import { createMemoryStorage, openMemoryLog } from '@quorate/log/memory'
import { memoryLog } from '@quorate/raft/testing'
import { drawText } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { type Call, compare, drawBytes } from './compare.ts'

function drawBatches(random: SeededRandom, from: number, epoch: number) {
  const batches: Batch[] = []
  for (let left = random.upTo(4); left > 0; left--) {
    const baseOffset = batches.length === 0 ? from : nextOffset(batches.at(-1)!)
    const fields = {
      count: 1 + random.upTo(3),
      timestampMs: random.upTo(2 ** 41),
      attributes: random.upTo(2),
    }
    batches.push({ baseOffset, epoch, ...fields, payload: drawBytes(random, 2_000) })
  }
  return batches
}

/** Draws only what Raft may call, except that an id has up to `maxIdBytes`. */
const drawing = (maxIdBytes: number) => {
  let epoch = 1
  return async (random: SeededRandom, model: RaftLog): Promise<Call<RaftLog>> => {
    const { startOffset, endOffset } = model
    const from = startOffset + random.upTo(endOffset - startOffset + 1)
    const kind = random.pick(['append', 'append', 'append', 'truncate', 'vote', 'read', 'read', 'reset'])
    epoch += Number(random.chance(0.2))
    if (kind === 'read') {
      const maxBytes = random.pick([1, 1e6])
      return [['read', from, maxBytes], (log) => log.read(from, { maxBytes })]
    }
    if (kind === 'reset' && random.chance(0.2)) {
      const [offset, last] = [endOffset + 1 + random.upTo(2 ** 40), epoch]
      return [['reset', offset], (log) => log.reset(offset, last)]
    }
    const id = () => drawText(random, maxIdBytes, 1)
    const truncateTo = kind === 'truncate' ? (await model.read(from))[0]?.baseOffset : undefined
    const write = {
      ...(truncateTo !== undefined && { truncateTo }),
      ...(kind === 'vote' && { hardState: { epoch, quorumId: id(), vote: { id: 1, directoryId: id() } } }),
      batches: drawBatches(random, truncateTo ?? endOffset, epoch),
    }
    return [write, (log) => log.write(write)]
  }
}

async function compareWithDisk(t: Test, model: () => RaftLog | Promise<RaftLog>, maxIdBytes: number) {
  const path = join(t.testdir(), 'log')
  await createLog({ path })
  await compare<RaftLog>(t, {
    real: () => openLog({ path }),
    model,
    stop: (log) => log.close(),
    draw: drawing(maxIdBytes),
    async contents(log) {
      const { startOffset, endOffset, epochs, hardState } = log
      return { startOffset, endOffset, epochs, hardState, batches: await log.read(startOffset) }
    },
  })
}

t.test('the log of a simulated node responds as one on disk does, and refuses the same ids', async (t) => {
  const storage = createMemoryStorage()
  await compareWithDisk(t, () => openMemoryLog({ storage }), 280)
})

t.test("the log of Raft's test kit responds as one on disk does", async (t) => {
  const log = memoryLog()
  await compareWithDisk(t, () => log, 255)
})
