// Own process: it counts the work of methods of Array.prototype.
import t from 'tap'
import { ReadTurns } from '../../src/event-index/read-turns.ts'
import { range } from '../support/notes.ts'

t.test('a burst resumes in order, and its queue is not copied for each call', async (t) => {
  const calls = 5_000
  let nowMs = 0
  const turns = new ReadTurns(() => nowMs, { now: () => nowMs })
  const read = (ms: number): unknown => turns.count(() => (nowMs += ms))
  const resumed: number[] = []
  const { promise: all, resolve } = Promise.withResolvers<void>()
  read(1_000)
  for (const call of range(calls)) turns.later(() => (read(0.25), resumed.push(call) === calls && resolve()))
  let copied = 0
  for (const name of ['shift', 'splice'] as const) {
    const original = Reflect.get(Array.prototype, name)
    t.teardown(() => void Reflect.set(Array.prototype, name, original))
    Reflect.set(Array.prototype, name, function (this: unknown[], ...given: unknown[]) {
      copied += this.length
      return Reflect.apply(original, this, given)
    })
  }
  await all
  t.ok(copied < 20 * calls, `${copied} elements were copied`)
  t.same(resumed, range(calls))
})
