import { type Clock, errorCode, type Logger } from '@quorate/base'
import { limitRepeats, type QuorumHooks, secretMismatchOf } from '@quorate/base/internal'
import { unsupportedRelease } from '@quorate/transport/internal'
import { mayBeRefusal } from '../../protocol/assert-authorized.ts'
import { lacksVersion } from '../../protocol/older-release.ts'

/** The ids of nodes that have a `path` and no `id`: far from what people count to, and so many that no two get the same. */
export const drawnIds = { first: 2 ** 30, count: 2 ** 30 } as const

/** Milliseconds for which a refusal explains the lack of a leader. Raft repeats its requests sooner. */
const refusalLifeMs = 10_000

/** Beyond this many, the observer that has been silent for longest is forgotten. */
const maxExemptObservers = 16_384

/** Exempts observers from `nodeOf`, and remembers why other nodes refuse this one. */
export class QuorumAccess implements QuorumHooks {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #mayVote: (id: number) => boolean
  readonly #exempt = new Set<number>()
  #last: { readonly to: number; readonly error: Error; readonly atMs: number } | undefined

  constructor(clock: Clock, logger: Logger, mayVote: (id: number) => boolean) {
    this.#clock = clock
    this.#logger = limitRepeats(logger, clock)
    this.#mayVote = mayVote
  }

  isUnnamedObserver(id: number): boolean {
    return id >= drawnIds.first && !this.#mayVote(id)
  }

  onAdmitted(id: number, isExempt: boolean): void {
    this.#exempt.delete(id)
    if (isExempt) this.#exempt.add(id)
    if (this.#exempt.size > maxExemptObservers) this.#exempt.delete(this.#exempt.values().next().value!)
  }

  /** Whether the last request of node `id` needed the exemption, which it would lose as a voter. */
  isExempt(id: number): boolean {
    return this.#exempt.has(id)
  }

  onFailure(to: number, error: unknown): void {
    const reason = lacksVersion(error) ? unsupportedRelease('it') : error
    if (mayBeRefusal(reason)) this.#last = { to, error: reason, atMs: this.#clock.now() }
    const err = secretMismatchOf(error)
    if (err !== undefined)
      this.#logger.warn(
        { code: 'STORE_PEER_UNTRUSTED', nodeId: to },
        `cannot connect to node ${to}: ${err.message}. Give both the same QUORATE_SECRET`,
      )
  }

  /** For the message of STORE_NO_LEADER. */
  get refusal(): string | undefined {
    if (this.#last === undefined || this.#clock.now() - this.#last.atMs > refusalLifeMs) return undefined
    const { to, error } = this.#last
    return `a request to node ${to} has failed with ${errorCode(error)}: ${error.message}`
  }
}
