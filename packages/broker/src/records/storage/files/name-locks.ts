import { LogError } from '@quorate/log'
import { directoryOf } from './layout.ts'

/** The names of the logs that are open, or are being created, renamed or deleted. */
export class NameLocks {
  readonly running = new Set<Promise<unknown>>()
  readonly #busy = new Set<string>()

  /** Holds `names` during `task`, and with `staysOpen` also after its success. @throws LOG_LOCKED; TypeError for an invalid name */
  async holding<Result>(
    names: readonly string[],
    staysOpen: boolean,
    task: () => Promise<Result>,
  ): Promise<Result> {
    for (const name of names) {
      directoryOf(name)
      if (this.#busy.has(name)) throw new LogError('LOG_LOCKED', `log ${name} is open`, { name })
    }
    for (const name of names) this.#busy.add(name)
    const running = task()
    this.running.add(running)
    let isHeld = false
    try {
      const result = await running
      isHeld = staysOpen
      return result
    } finally {
      this.running.delete(running)
      if (!isHeld) for (const name of names) this.#busy.delete(name)
    }
  }

  release(name: string): void {
    this.#busy.delete(name)
  }
}
