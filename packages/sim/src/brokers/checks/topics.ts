import type { Controller } from '@quorate/controller'
import type { Image } from '@quorate/store'
import { check } from '../../checks/violation.ts'

/** Topics that somebody was told to be there, and nobody has asked to delete. */
export class TopicCheck {
  readonly #kept = new Set<string>()
  readonly #unwanted = new Set<string>()
  #count = 0

  /** All that there must be now. */
  get kept(): readonly string[] {
    return [...this.#kept]
  }

  /** A name that no topic has had. */
  newName(): string {
    this.#count += 1
    return `topic-${this.#count}`
  }

  /** Somebody was told that `name` was created. */
  created(name: string): void {
    // Others see it, and may delete it, before who made it is told.
    if (!this.#unwanted.has(name)) this.#kept.add(name)
  }

  /** Somebody asks to delete `name`: nothing is certain any more. */
  deleting(name: string): void {
    this.#unwanted.add(name)
    this.#kept.delete(name)
  }

  /** @param known - what was kept when somebody asked for `image` @throws Violation if one is not in it that still is */
  check({ topics }: Image<Controller>, known = this.kept): void {
    for (const name of known)
      check(
        this.#unwanted.has(name) || [...topics.where({ name })].length === 1,
        'reads see what was acknowledged',
        () => `${name} was created, but is missing`,
      )
  }
}
