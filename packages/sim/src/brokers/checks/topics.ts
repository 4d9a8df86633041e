import type { Controller } from '@quorate/controller'
import type { Image } from '@quorate/store'
import { check } from '../../checks/violation.ts'
import { textOf } from '../../text.ts'

/** Topics whose creation was acknowledged, and whose deletion was not requested. */
export class TopicCheck {
  readonly #kept = new Set<string>()
  readonly #unwanted = new Set<string>()
  #count = 0

  /** The topics that must exist now. */
  get kept(): readonly string[] {
    return [...this.#kept]
  }

  /** A name that no topic has had. Kafka allows 249 characters of ASCII. */
  newName(): string {
    this.#count += 1
    const padding = Array.from(Buffer.from(textOf(this.#count, 240)), (byte) => 'aZ09._-'[byte % 7])
    return `t${this.#count}-${padding.join('')}`
  }

  /** The creation of `name` was acknowledged. */
  created(name: string): void {
    // Other clients may see and delete it before its creator gets the response.
    if (!this.#unwanted.has(name)) this.#kept.add(name)
  }

  /** The deletion of `name` was requested, so it may or may not exist. */
  deleting(name: string): void {
    this.#unwanted.add(name)
    this.#kept.delete(name)
  }

  /**
   * @param known - the topics that had to exist when `image` was requested @throws Violation if one that still must exist is
   *   missing
   */
  check({ topics }: Image<Controller>, known = this.kept): void {
    for (const name of known)
      check(
        this.#unwanted.has(name) || [...topics.where({ name })].length === 1,
        'reads see what was acknowledged',
        () => `${name} was created, but is missing`,
      )
  }
}
