/* Uses the real timers under each mock of node:test, and prints what has happened. It needs a process, because the mocks are global. */
import { mock, type MockTimersOptions } from 'node:test'
import type * as RealTimers from '../../src/real-timers.ts'

let copies = 0
const load = (): Promise<typeof RealTimers> => import(`../../src/real-timers.ts?${copies++}`)

async function use({ realImmediate, realTimeout, realWallTime }: typeof RealTimers): Promise<string[]> {
  const events: string[] = []
  realTimeout(() => events.push('a cancelled timeout'), 1, true)()
  realImmediate(() => events.push('a cancelled immediate'))()
  // Either would keep the process alive for an hour if it were mishandled.
  realTimeout(() => events.push('an early timeout'), 3_600_000, true)()
  realTimeout(() => events.push('an early timeout'), 3_600_000, false)
  const immediate = new Promise<void>(realImmediate)
  const timeout = new Promise<void>((resolve) => realTimeout(resolve, 2, true))
  await Promise.all([immediate, timeout])
  if (realWallTime() < performance.timeOrigin) events.push('a mocked date')
  return events
}

const names = ['setTimeout', 'setInterval', 'setImmediate', 'Date', 'scheduler.wait', 'AbortSignal.timeout']
const early = await load()
const events: string[] = []
// Without `apis`, Node.js mocks all that it can, also those of a later version.
for (const options of [...names.map((name) => ({ apis: [name] })), {}]) {
  mock.timers.enable(options as MockTimersOptions)
  const late = await load()
  events.push(...(await use(early)), ...(await use(late)))
  mock.timers.reset()
  events.push(...(await use(late)))
}

// An APM agent wraps the real timers, and must still see them.
const [timeouts, immediates] = [
  mock.method(globalThis, 'setTimeout'),
  mock.method(globalThis, 'setImmediate'),
]
const wrapped = await load()
for (const wrapper of [timeouts, immediates]) wrapper.mock.resetCalls()
events.push(...(await use(wrapped)))
if (timeouts.mock.callCount() === 0 || immediates.mock.callCount() === 0) events.push('a bypassed wrapper')

console.log(JSON.stringify(events))
