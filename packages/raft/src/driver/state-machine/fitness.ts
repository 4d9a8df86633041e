import type { Offset } from '@quorate/base'
import type { FetchRequest } from '../../messages.ts'
import type { NodeOptions } from '../../options.ts'
import type { CoreLoop } from '../core-loop.ts'
import type { Delivery } from './delivery.ts'

/** Decides whether this node could serve if it led. It votes and acknowledges either way. */
export class Fitness {
  /** Old data could not be read for a follower. */
  isDamaged = false
  readonly #options: NodeOptions
  readonly #loop: CoreLoop
  readonly #delivery: Delivery
  /** The last result of `shouldLead`, which is not called for every fetch. */
  #asked = { shouldLead: true, atMs: -Infinity }
  /** What the core was last told. */
  #isFit = true
  /** When this node was elected; undefined unless it leads. */
  #electedMs: number | undefined
  #hasLoggedException = false

  constructor(options: NodeOptions, loop: CoreLoop, delivery: Delivery) {
    this.#options = options
    this.#loop = loop
    this.#delivery = delivery
  }

  /** Milliseconds between two checks. */
  get intervalMs(): number {
    return this.#options.electionTimeoutMs / 4
  }

  leads(isLeader: boolean): void {
    this.#electedMs = isLeader ? (this.#electedMs ?? this.#options.clock.now()) : undefined
  }

  /** Whether the node is damaged, or `shouldLead` says that it should not lead. @throws what `shouldLead` throws on a leader */
  get isImpaired(): boolean {
    const { clock, shouldLead } = this.#options
    if (shouldLead !== undefined && clock.now() - this.#asked.atMs >= this.intervalMs / 2)
      this.#asked = { shouldLead: this.#ask(shouldLead), atMs: clock.now() }
    return this.isDamaged || !this.#asked.shouldLead
  }

  /** Whether the state machine has applied the batch at `offset`. */
  hasApplied(offset: Offset): boolean {
    return offset < this.#delivery.appliedOffset
  }

  /** Whether the state machine loads a snapshot, or has left committed batches waiting for `lagMs`. */
  isBehind(lagMs: number): boolean {
    return this.#delivery.isReplacing || this.#loop.core.isSkipping || this.#delivery.lagMs > lagMs
  }

  /** Adds the state of this node to a fetch that the core has made. */
  describe(request: { -readonly [Key in keyof FetchRequest]: FetchRequest[Key] }): void {
    const isFit = !this.isImpaired && !this.isBehind(this.intervalMs)
    request.appliedOffset = this.#delivery.appliedOffset
    if (!isFit) request.isUnfit = true
    if (isFit === this.#isFit) return
    this.#isFit = isFit
    this.#loop.step({ type: 'fitness', isFit })
  }

  /** `shouldLead` may use what exists only on a leader, and the application needs some time after the election to set that up. */
  #ask(shouldLead: () => unknown): boolean {
    const { clock, logger, electionTimeoutMs } = this.#options
    try {
      return shouldLead() !== false
    } catch (err) {
      const ledMs = clock.now() - (this.#electedMs ?? Infinity)
      if (ledMs >= electionTimeoutMs / 2 && this.#delivery.knowsLeadership) throw err
      if (!this.#hasLoggedException)
        logger.warn({ err }, 'shouldLead threw an error before this node led; the node counts as fit to lead')
      this.#hasLoggedException = true
      return true
    }
  }
}
