import type { Reach } from '../reach.ts'
import { check } from '../checks/violation.ts'

/** A resource that locks protect. It accepts writes with fencing tokens, by name, and refuses those of earlier holders. */
export class Resource {
  readonly #reach: Reach
  readonly #tokens = new Map<string, number>()

  constructor(reach: Reach) {
    this.#reach = reach
  }

  /** A write by a holder that has just checked its signal. No later holder may have written yet. */
  write(name: string, token: number): void {
    const newest = this.#tokens.get(name) ?? 0
    check(
      token >= newest,
      'a lock never exceeds its holder limit',
      () => `${name} is written with token ${token}, after token ${newest}`,
    )
    this.#tokens.set(name, token)
  }

  /** A delayed write, which may arrive after the lock has moved on. */
  writeLate(name: string, token: number): void {
    if (token < (this.#tokens.get(name) ?? 0)) this.#reach.lateWritesRefused += 1
    else this.#tokens.set(name, token)
  }
}
