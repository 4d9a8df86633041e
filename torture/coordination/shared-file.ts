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

  /** What it holds, for whoever holds the lock. From now on nobody with an older token is listened to. */
  read(token: number): number | undefined {
    if (!this.#takes(token)) return undefined
    return this.#value
  }

  /** Writes `value`, which must come right after what is there. @returns it, or nothing if somebody came later */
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
