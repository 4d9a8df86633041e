import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { PendingCommand } from '../../../src/node/leader/pending-command.ts'
import { ResultWindows } from '../../../src/node/leader/result-windows.ts'
import { backpressureLimits as limits } from '../../../src/protocol/backpressure-limits.ts'

const requestOf = (id: number, sequence: number, acknowledged = 0) => ({
  term: 1,
  session: { id, bornAt: 0 },
  sequence,
  acknowledged,
  command: 'get',
  input: new Uint8Array(),
})

function setUp() {
  const ports = { clock: manualClock(), meter: undefined, resume() {}, abandon() {}, onLeft() {} }
  const windows = new ResultWindows({ ...ports, limits })
  const defers = (id: number, sequence: number): boolean => {
    const waiting = new PendingCommand(requestOf(id, sequence))
    waiting.bundle = { isOver: false, mayWait: true, deferred() {} }
    return windows.defers(waiting)
  }
  return { windows, defers }
}

t.test('a session gets several results in a round trip, although others hold all the room', async (t) => {
  const { windows, defers } = setUp()
  for (const id of [1, 2, 3, 4]) windows.add(requestOf(id, 0), limits.sessionBytes)
  windows.add(requestOf(5, 0), 5_000)
  t.notOk(defers(5, 1))
})

t.test('a slow command whose call has timed out takes no room from the next', async (t) => {
  const { windows, defers } = setUp()
  windows.add(requestOf(1, 1), 5_000)
  windows.asked(requestOf(1, 2, 1))
  windows.add(requestOf(1, 0), limits.sessionBytes)
  t.notOk(defers(1, 2))
})

t.test('a command that has run twice gives all its room back', async (t) => {
  const { windows, defers } = setUp()
  for (const _ of [1, 2]) windows.add(requestOf(1, 0), limits.sessionBytes)
  windows.sent([requestOf(1, 0)], [{ kind: 'answered', answer: new Uint8Array(), offset: 0 }])
  t.notOk(defers(1, 1))
})
