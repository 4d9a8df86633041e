import { ChildProcess } from 'node:child_process'
import { syncBuiltinESMExports } from 'node:module'
import threads from 'node:worker_threads'
import { EventLoop } from './event-loop.ts'
import { watchSockets } from './sockets.ts'
import { orderThreadPool } from './thread-pool.ts'
import { replaceClocks, replaceTimers } from './timers.ts'

/** Options of {@link startVirtualTime}. */
export interface VirtualTimeOptions {
  /** The milliseconds that each event takes. With 0, no timer fires beside work that never pauses. */
  readonly eventMs: number
  /** The wall clock at time 0. */
  readonly startMs: number
}

/**
 * Puts this process in virtual time. Await it before Quorate is loaded, which captures the timers.
 *
 * Starting a child process or a worker then throws, because the loop would take the wait for it as idle time.
 */
export async function startVirtualTime({ eventMs, startMs }: VirtualTimeOptions): Promise<EventLoop> {
  const loop = new EventLoop(eventMs)
  await orderThreadPool(loop)
  watchSockets(loop)
  replaceTimers(loop)
  replaceClocks(loop, startMs)
  Object.assign(ChildProcess.prototype, { spawn: refuse })
  Object.assign(threads, { Worker: refuse })
  syncBuiltinESMExports()
  return loop
}

function refuse(): never {
  throw new Error(
    'a child process or a worker needs the real clock: start it from a file that is not in virtual time',
  )
}
