import type { Reach } from '../reach.ts'
import { check } from '../checks/violation.ts'

/** What locks are for: something that takes writes with tokens, by name, and refuses those of earlier holders. */
export class Resource {
  readonly #reach: Reach
  readonly #tokens = new Map<string, number>()

  constructor(reach: Reach) {
    this.#reach = reach
  }

  /** A write of whoever looked at its signal right before: nobody may have written after it. */
  write(name: string, token: number): void {
    const newest = this.#tokens.get(name) ?? 0
    check(
      token >= newest,
      'a lock never exceeds its holder limit',
      () => `${name} is written with token ${token}, after token ${newest}`,
    )
    this.#tokens.set(name, token)
  }

  /** A write that was on its way while anything may have happened. */
  writeLate(name: string, token: number): void {
    if (token < (this.#tokens.get(name) ?? 0)) this.#reach.lateWritesRefused += 1
    else this.#tokens.set(name, token)
  }
}
