import t from 'tap'
import { raceSignal } from '../src/race-signal.ts'

t.test('a promise that rejects after its wait was aborted does not end the process', async (t) => {
  const unhandled: unknown[] = []
  const note = (reason: unknown): void => void unhandled.push(reason)
  process.on('unhandledRejection', note)
  t.teardown(() => process.off('unhandledRejection', note))
  const reason = new Error('nobody waits')
  const late = Promise.withResolvers<never>()
  await t.rejects(raceSignal(late.promise, AbortSignal.abort(reason)), reason)
  late.reject(new Error('too late'))
  // Node.js tells of unhandled rejections before it runs what waits for the next turn.
  await new Promise(setImmediate)
  t.strictSame(unhandled, [])
})
