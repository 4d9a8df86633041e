import { memoryLog } from '@quorate/raft/testing'
import t from 'tap'
import { copyOf } from '../../src/faults/copied-directory.ts'

t.test('the copy of a directory begins again if the node trims its log meanwhile', async (t) => {
  const log = memoryLog()
  const batchAt = (baseOffset: number) => ({
    baseOffset,
    count: 1,
    epoch: 1,
    timestampMs: 0,
    attributes: 0,
    payload: Uint8Array.of(1),
  })
  await log.write({ batches: [0, 1, 2].map(batchAt) })
  const read = log.read.bind(log)
  log.read = (...request) => log.deleteBefore(2).then(() => read(...request))
  t.match((await copyOf({ log })).log, { startOffset: 2, endOffset: 3 })
})

t.test('any other failure of a read ends the copy', async (t) => {
  const log = Object.assign(memoryLog(), {
    endOffset: 1,
    read: () => Promise.reject(new Error('unreadable')),
  })
  await t.rejects(copyOf({ log }), /unreadable/)
})
