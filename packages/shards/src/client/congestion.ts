/** The weight of a new sample in the average, and in a floor while that rises. */
const averageGain = 1 / 8
const floorGain = 1 / 1_024
/** A request meets about so many queues inside the cluster for each one between the client and the leader. */
const queuesPerSample = 16
const maxHoldMs = 50

/**
 * Estimates for how long a batch may wait for the response to the one before it. It is pure: the caller measures.
 *
 * Where processes wait for a processor, each request makes all others slower, so fewer and fuller ones end sooner. That wait shows in the time
 * that a request spends outside the leader, above its floor, as does a saturated link. Distance and slow commands do not, and on idle machines the hold is zero.
 */
export class Congestion {
  /** The link's own round trip. It is Infinity until the first sample. */
  floorMs = Infinity
  #averageMs = 0
  #servedFloorMs = Infinity

  get holdMs(): number {
    // The jitter of a distant link is less than its round trip, and no batch shortens a sync or the way to a follower.
    const ms = queuesPerSample * (this.#averageMs - 2 * this.floorMs) - this.#servedFloorMs
    return Math.min(maxHoldMs, Math.max(0, ms))
  }

  /** @param servedMs - the part of `elapsedMs` that the leader has reported */
  record(elapsedMs: number, servedMs: number): void {
    const outsideMs = Math.max(0, elapsedMs - servedMs)
    this.#averageMs += averageGain * (outsideMs - this.#averageMs)
    this.floorMs = floorAfter(this.floorMs, outsideMs)
    this.#servedFloorMs = floorAfter(this.#servedFloorMs, Math.max(0, servedMs))
  }
}

/** It rises slowly, so that it follows a link that has become longer. */
function floorAfter(floorMs: number, ms: number): number {
  return ms <= floorMs ? ms : floorMs + floorGain * (ms - floorMs)
}
