import { defer, realImmediate } from './real-timers.ts'

/** Queues promise jobs. Node's `queueMicrotask` creates an async resource for each, which costs more than the job. */
const resolved = Promise.resolve()

/**
 * Defers work until the end of the current event-loop tick, after all promise jobs and the jobs that they queue.
 *
 * Calls that one event triggers, such as new proposals after a commit, can then be written and sent together.
 */
export class Turn {
  readonly #queueEnd: () => void
  #touched = false

  /** @param end - called once at the end of every tick in which `touch` was called */
  constructor(end: () => void) {
    const endTick = (): void => {
      this.#touched = false
      end()
    }
    this.#queueEnd = () => defer.tick(endTick)
  }

  /** Schedules `end` for the end of this tick. */
  touch(): void {
    if (this.#touched) return
    this.#touched = true
    // A tick that is queued from a promise job runs after the last of them; one queued before would run ahead of them.
    void resolved.then(this.#queueEnd)
  }
}

/** Calls `action` after the responses that are ready now have been passed to their sockets. */
export function afterSending(action: () => void): void {
  // All ticks run before the next promise job, so the first of these jobs and ticks only wait for those of the responses. The
  // last of their jobs queues the tick that writes the sockets, which runs before the second tick here.
  void resolved.then(() => defer.tick(() => defer.tick(action)))
}

/** Yields to the event loop, so that long work does not delay I/O and timers. */
export function afterOthers(): Promise<void> {
  return new Promise((resolve) => realImmediate(resolve))
}
