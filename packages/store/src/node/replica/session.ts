import type { Offset } from '@quorate/base'

/** The results of one session by sequence number. Most are added and removed in order. */
export class Session<Answer> {
  /** The caller has received every result before this sequence. */
  acknowledged: number
  readonly bornAt: Offset
  lastUsedAt: Offset
  /** The lowest sequence that has got a result since the last {@link compact}. */
  recentFrom: number | undefined
  /** Ascending. Those before `#first` are gone. */
  #sequences: number[] = []
  #answers: (Answer | undefined)[] = []
  #first = 0

  constructor(bornAt: Offset, acknowledged: number, lastUsedAt: Offset) {
    this.bornAt = bornAt
    this.acknowledged = acknowledged
    this.lastUsedAt = lastUsedAt
  }

  get(sequence: number): Answer | undefined {
    const index = this.#indexOf(sequence)
    return this.#sequences[index] === sequence ? this.#answers[index] : undefined
  }

  set(sequence: number, answer: Answer): void {
    const index = this.#indexOf(sequence)
    if (this.#sequences[index] === sequence) this.#answers[index] = answer
    else if (index === this.#sequences.length) {
      this.#sequences.push(sequence)
      this.#answers.push(answer)
    } else {
      this.#sequences.splice(index, 0, sequence)
      this.#answers.splice(index, 0, answer)
    }
  }

  delete(sequence: number): void {
    const index = this.#indexOf(sequence)
    if (this.#sequences[index] !== sequence) return
    this.#sequences.splice(index, 1)
    this.#answers.splice(index, 1)
  }

  /** Discards the results before `acknowledged`. */
  acknowledge(acknowledged: number): void {
    if (acknowledged <= this.acknowledged) return
    this.acknowledged = acknowledged
    while (this.#first < this.#sequences.length && (this.#sequences[this.#first] ?? 0) < acknowledged)
      this.#answers[this.#first++] = undefined
    // As many go as stay, so that each costs the same however many there are.
    if (this.#first < 32 || this.#first * 2 < this.#sequences.length) return
    this.#sequences.splice(0, this.#first)
    this.#answers.splice(0, this.#first)
    this.#first = 0
  }

  /** Replaces the results from {@link recentFrom} on. */
  compact(detach: (answer: Answer) => Answer): void {
    for (let index = this.#indexOf(this.recentFrom!); index < this.#answers.length; index++)
      this.#answers[index] = detach(this.#answers[index] as Answer)
    this.recentFrom = undefined
    // The spare room of the arrays is larger than a few small results.
    if (this.size > 4) return
    this.#sequences = this.#sequences.slice(this.#first)
    this.#answers = this.#answers.slice(this.#first)
    this.#first = 0
  }

  get size(): number {
    return this.#sequences.length - this.#first
  }

  *[Symbol.iterator](): Generator<readonly [sequence: number, answer: Answer], void, undefined> {
    for (let index = this.#first; index < this.#sequences.length; index++)
      yield [this.#sequences[index] as number, this.#answers[index] as Answer]
  }

  /** Where `sequence` is, or would be. */
  #indexOf(sequence: number): number {
    let low = this.#first
    let high = this.#sequences.length
    if (low === high || (this.#sequences[high - 1] as number) < sequence) return high
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.#sequences[middle] as number) < sequence) low = middle + 1
      else high = middle
    }
    return low
  }
}
