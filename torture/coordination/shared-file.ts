/** Something that instances write to under a lock, and that looks at their tokens. */
export class SharedFile {
  #value = 0
  #token = -1
  /** The holder that wrote last. */
  #writer = -1
  accepted = 0
  refused = 0
  holders = 0
  readonly disorders: string[] = []

  /** Its value, for the holder of the lock. Older tokens are refused from now on. */
  read(token: number): number | undefined {
    if (!this.#takes(token)) return undefined
    return this.#value
  }

  /** Writes `value`, which must directly follow the current one. @returns it, or nothing if a later holder has fenced this one */
  write(token: number, value: number): number | undefined {
    if (!this.#takes(token)) return undefined
    if (value !== this.#value + 1)
      this.disorders.push(`token ${token} writes ${value} over ${this.#value}, which ${this.#writer} wrote`)
    this.accepted += 1
    this.#value = value
    this.#writer = token
    return value
  }

  #takes(token: number): boolean {
    if (token > this.#token) this.holders += 1
    if (token < this.#token) this.refused += 1
    this.#token = Math.max(token, this.#token)
    return token === this.#token
  }
}
