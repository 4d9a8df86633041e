import { type Batch, silentLogger } from '@quorate/base'
import t from 'tap'
import type { CoreLoop } from '../../../src/driver/core-loop.ts'
import { Outcomes } from '../../../src/driver/proposals/outcomes.ts'
import { Sessions } from '../../../src/driver/sessions/sessions.ts'
import { Delivery } from '../../../src/driver/state-machine/delivery.ts'
import type { LogStorage } from '../../../src/driver/storage/log-storage.ts'
import { batch } from '../../core/harness.ts'

const applyMs = 3

/** Batches of 100,000 bytes, and a state machine that takes its time for each call. */
function world(count: number) {
  const log = Array.from({ length: count }, (_, offset): Batch => {
    return { ...batch(offset, 1), payload: new Uint8Array(100_000) }
  })
  const applied: number[][] = []
  const failed: Error[] = []
  let nowMs = 0
  const clock = { now: () => nowMs, wallTime: () => 0, setTimer: () => () => undefined }
  const delivery = new Delivery({
    clock,
    logger: silentLogger,
    stateMachine: {
      apply(batches) {
        applied.push(batches.map(({ baseOffset }) => baseOffset))
        nowMs += applyMs
      },
      leadership: () => undefined,
    },
    loop: { fail: (error: Error) => failed.push(error) } as unknown as CoreLoop,
    storage: {
      read: (from: number, to: number) => log.slice(from, to),
      evict: () => undefined,
    } as unknown as LogStorage,
    sessions: new Sessions(),
    outcomes: new Outcomes(clock, 1_000, { epochAt: () => 1 }),
    onApplied: () => undefined,
  })
  return { delivery, applied, failed }
}

const othersTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

t.test('a long log is delivered in pieces, yielding to the event loop', async (t) => {
  const { delivery, applied, failed } = world(5)
  delivery.commit(5)
  t.same(applied, [[0], [1]], 'no more than some milliseconds')
  await othersTurn()
  t.same(applied.length, 4)
  await delivery.applied(5, undefined)
  t.same(applied, [[0], [1], [2], [3], [4]])
  t.same(failed, [])
})

t.test('what was read is forgotten when a snapshot takes its place', async (t) => {
  const { delivery, applied } = world(6)
  delivery.commit(6)
  await delivery.replace(async () => ({ offset: 5, epoch: 1, timestampMs: 0 }))
  await delivery.applied(6, undefined)
  t.same(applied, [[0], [1], [5]])
})

t.test('nothing is handed over after the end, although it was read', async (t) => {
  const { delivery, applied } = world(5)
  delivery.commit(5)
  delivery.stop(new Error('closed'))
  await othersTurn()
  await othersTurn()
  t.equal(applied.length, 2)
})

t.test('waits for an offset reject when delivery stops, whether they began before or after', async (t) => {
  const { delivery } = world(1)
  const before = delivery.applied(1, undefined)
  delivery.stop(new Error('closed'))
  await t.rejects(before, { message: 'closed' })
  await t.rejects(delivery.applied(1, AbortSignal.timeout(1_000)), { message: 'closed' })
})
