import type { Clock } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import { bytesOfNames, limits } from '../consumer-groups/limits.ts'
import { type Failure, failure, isFailure } from '../failure.ts'
import { compilePattern, invalidPattern, type Matcher } from '../pattern.ts'

const turnMs = 5
/** Processor time for one search. An ordinary expression needs about a microsecond for each topic. */
const maxSearchMs = 5_000
/** Searches that need more than one turn. Each holds its compiled expression, with a cache of up to 8 MiB. */
const maxLongSearches = 4

const busy = failure('COORDINATOR_LOAD_IN_PROGRESS', 'too many regular expressions are being matched')

/** Matches the regular expressions of subscriptions. All searches together get one short turn in each round of the event loop. */
export class TopicMatcher {
  readonly #clock: Clock
  readonly #maxNameBytes: number
  #lastTurn = Promise.resolve()
  #longSearches = 0

  constructor(clock: Clock, maxNameBytes: number = limits.nameBytes) {
    this.#maxNameBytes = maxNameBytes
    this.#clock = clock
  }

  /** @returns the sorted names that match and are visible */
  async match(
    regex: string,
    topics: Iterable<{ readonly name: string }>,
    isVisible: (name: string) => boolean,
    signal: AbortSignal,
  ): Promise<Failure | string[]> {
    await this.#nextTurn(signal)
    const matches = await compilePattern(regex)
    if (isFailure(matches)) return matches
    const found: string[] = []
    const turns = this.#search(topics, (name) => matches(name) && isVisible(name), found)
    let turn = turns.next()
    if (turn.done !== true) {
      if (this.#longSearches >= maxLongSearches) return busy
      this.#longSearches++
      try {
        for (; turn.done !== true; turn = turns.next()) await this.#nextTurn(signal)
      } finally {
        this.#longSearches--
      }
    }
    return turn.value ?? found.toSorted()
  }

  /** Adds names to `found`, and yields at the end of each turn. */
  *#search(
    topics: Iterable<{ readonly name: string }>,
    matches: Matcher,
    found: string[],
  ): Generator<void, Failure | undefined, undefined> {
    let [spentMs, bytes, beganMs] = [0, 0, this.#clock.now()]
    for (const { name } of topics) {
      if (
        matches(name) &&
        (found.push(name) > limits.topics || (bytes += bytesOfNames([name])) > this.#maxNameBytes)
      )
        return invalidPattern(
          `it matches more than ${limits.topics} topics, or ${this.#maxNameBytes} bytes of names`,
        )
      const elapsedMs = this.#clock.now() - beganMs
      if (elapsedMs < turnMs) continue
      if ((spentMs += elapsedMs) > maxSearchMs)
        return invalidPattern(`matching takes more than ${maxSearchMs} ms`)
      yield
      beganMs = this.#clock.now()
    }
    return undefined
  }

  async #nextTurn(signal: AbortSignal): Promise<void> {
    await (this.#lastTurn = this.#lastTurn.then(afterOthers))
    signal.throwIfAborted()
  }
}
