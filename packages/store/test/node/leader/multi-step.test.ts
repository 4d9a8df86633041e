import { manualClock, seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { readBatch } from '../../../src/protocol/batch-codec.ts'
import { CommandExecutor } from '../../../src/node/leader/command-executor.ts'
import { engineOf } from '../../../src/state-machine/engine.ts'
import { again, command, table } from '../../../src/index.ts'

const rows = table(1, { id: z.int() }, { key: 'id' })
const fill = command({ rows }, { upTo: z.int() }, (tx, { upTo }) => {
  tx.rows.set({ id: tx.rows.size })
  return tx.rows.size < upTo ? again : tx.rows.size
})

/** A node that decides, and what it wants to have ordered. */
function openDecider() {
  const clock = manualClock()
  const sent: number[] = []
  const ordering = {
    isOpen: true,
    append(bytes: Uint8Array) {
      if (ordering.isOpen) sent.push(readBatch(bytes).id)
      return ordering.isOpen
    },
    confirm: () => Promise.resolve(),
  }
  const engine = engineOf({ rows, fill })
  const limits = { maxPendingCommands: 10, maxBatchBytes: 100_000 }
  const options = { engine, ordering, clock, random: seededRandom(1), up: () => 0, limits }
  const executor = new CommandExecutor(options, {
    state: engine.empty,
    memberSchemas: new Map(),
    last: { id: 0, now: 0 },
  })
  const replies: string[] = []
  const run = (upTo: number): void =>
    void executor
      .run({ command: 'fill', input: engine.encodeInput('fill', { upTo }) })
      .then(({ kind }) => replies.push(kind))
  return { clock, executor, ordering, replies, run, sent }
}

t.test('a multi-step command neither waits for the disk nor runs far ahead of it', async (t) => {
  const { clock, executor, replies, run, sent } = openDecider()
  run(6)
  await clock.advance(100)
  t.equal(sent.length, 4)
  executor.ordered(sent[0]!)?.settle()
  await clock.advance(100)
  t.equal(sent.length, 5)
  for (let next = 1; next < 6; next += 1) {
    t.same(replies, [])
    executor.ordered(sent[next]!)?.settle()
    await clock.advance(100)
  }
  t.same(replies, ['answered'], 'once everything is certain')
})

t.test('a multi-step command ends with the term, or when the log accepts nothing more', async (t) => {
  for (const end of ['the term is over', 'nothing is taken']) {
    const { clock, executor, ordering, replies, run, sent } = openDecider()
    run(6)
    await clock.advance(0)
    if (end === 'the term is over') executor.end()
    else ordering.isOpen = false
    const count = sent.length
    executor.ordered(sent[0]!)?.settle()
    await clock.advance(100)
    t.equal(sent.length, count, end)
    t.equal(replies.length, 1)
  }
})
