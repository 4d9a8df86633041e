import type { Cancel, Clock, Logger } from '@quorate/base'
import type { StoreProblem, Trouble, TroubleSource } from './problem.ts'

interface Seen {
  readonly trouble: Trouble
  /** On the monotonic clock, and since 1970. */
  readonly atMs: number
  readonly sinceMs: number
  readonly isProblem: boolean
}

/** More would not help an operator, and a status must fit into one response. */
const maxProblems = 100
const maxMessageLength = 1_000

/**
 * The problems of one node. It asks its sources instead of being told, so a problem cannot outlast its cause, and work that hangs is
 * found as well as work that fails. It warns when a problem begins, and logs when it ends.
 */
export class Problems {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #sources = new Set<TroubleSource>()
  #seen = new Map<string, Seen>()

  constructor({ clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.#clock = clock
    this.#logger = logger
  }

  /** Asks `source` at every check, until it is cancelled. */
  watch(source: TroubleSource): Cancel {
    this.#sources.add(source)
    return () => void this.#sources.delete(source)
  }

  /** Asks every source. @returns the problems, oldest first */
  check(): StoreProblem[] {
    const before = this.#seen
    this.#seen = new Map()
    for (const source of this.#sources)
      for (const trouble of source()) if (trouble) this.#note(trouble, before)
    for (const [key, { trouble, isProblem }] of before)
      if (isProblem && this.#seen.get(key)?.isProblem !== true)
        this.#logger.info(
          { problem: trouble.code, ...trouble.details },
          `the problem ${trouble.code} has ended`,
        )
    return [...this.#seen.values()]
      .filter(({ isProblem }) => isProblem)
      .toSorted((a, b) => a.atMs - b.atMs)
      .slice(0, maxProblems)
      .map(({ trouble: { code, message, details }, sinceMs }) => ({
        code,
        sinceMs,
        message: message.slice(0, maxMessageLength),
        details: structuredClone(details ?? {}),
      }))
  }

  #note(trouble: Trouble, before: ReadonlyMap<string, Seen>): void {
    const { code, message, details, afterMs = 0, progress, isLogged } = trouble
    const key = `${code} ${JSON.stringify(details ?? {})}`
    // The first source that names it decides, unless a later one already counts as a problem.
    if (this.#seen.get(key)?.isProblem === true || (this.#seen.has(key) && afterMs > 0)) return
    const earlier = before.get(key)
    const same = earlier?.trouble.progress === progress ? earlier : undefined
    const { atMs, sinceMs } = same ?? { atMs: this.#clock.now(), sinceMs: Math.floor(this.#clock.wallTime()) }
    const isProblem = this.#clock.now() - atMs >= afterMs
    this.#seen.set(key, { trouble, atMs, sinceMs, isProblem })
    if (isProblem && same?.isProblem !== true && isLogged !== true)
      this.#logger.warn({ code, ...details }, message)
  }
}
