import type { Clock } from '@quorate/base'
import { TransferPace } from '@quorate/base/internal'

/** The pace aims at a quarter of this for each piece, which is how long a piece delays the other requests on its link. */
const pieceTimeoutMs = 1_000

/** Sizes the pieces of one transfer by the time that the earlier ones took, so that it assumes no bandwidth. */
export class Pace {
  readonly #pace: TransferPace
  readonly #clock: Clock
  #waitedMs = 0

  constructor(clock: Clock, maxBytes: number) {
    this.#clock = clock
    this.#pace = new TransferPace({ maxBytes, timeoutMs: pieceTimeoutMs, quickBytes: maxBytes })
  }

  /** Times `move`, which transfers one piece. */
  async next<Moved extends { readonly bytes: Pick<Uint8Array, 'length'> }>(
    move: (maxBytes: number) => Promise<Moved>,
  ): Promise<Moved> {
    const startMs = this.#clock.now()
    this.#waitedMs = 0
    const moved = await move(this.#pace.maxBytes)
    this.#pace.received(moved.bytes.length, Math.max(0, this.#clock.now() - startMs - this.#waitedMs), true)
    return moved
  }

  /** The piece has waited for the other requests of a busy shard, and a smaller one would have waited as long. */
  excuse(waitedMs: number): void {
    this.#waitedMs += waitedMs
  }
}
