/** A smaller result never waits for room: the limits on the number of requests bound its memory. */
export const largeResultBytes = 4_096

/** The limits of the gates, on every transport that has them. Only the simulator changes them. */
export interface GateLimits {
  /** A listener yields to the event loop after it has built this many bytes of responses. */
  readonly bytesPerTurn: number
  /** What a request that has waited counts beside its response, so that many small ones yield too. */
  readonly waitedRequestBytes: number
  /** The share of `maxWriteQueueBytes` at which responses wait. TCP stops reading only at a half, so Raft's requests still arrive. */
  readonly queueShare: number
  /** What a socket may queue however much the others hold. A peer that does not read therefore delays no other. */
  readonly ownBytes: number
  /** Beyond this many waiting requests on a listener, a socket is full once it has `ownWaiting`. */
  readonly maxWaiting: number
  readonly ownWaiting: number
  /** A message channel refuses requests instead of pausing, so each connection may have more waiting than a client sends by default. */
  readonly maxChannelWaiting: number
  /** On a message channel, a request that follows a result below this size waits only once the queue fills `smallResultShare`. */
  readonly smallResultBytes: number
  readonly smallResultShare: number
  /**
   * Each time that a channel's count has not fallen for the next of these times, its responses may fill more of the room that is left.
   * After the last, none waits. Together they are below the default `commandTimeoutMs`, or a stale count would fail calls that fit.
   */
  readonly patiencesMs: readonly number[]
  /** How often the count is read in each of those times. */
  readonly polls: number
}

export const gateLimits: GateLimits = {
  bytesPerTurn: 1_048_576,
  waitedRequestBytes: 1_024,
  queueShare: 1 / 32,
  ownBytes: 65_536,
  maxWaiting: 8_192,
  ownWaiting: 64,
  maxChannelWaiting: 16_384,
  smallResultBytes: 65_536,
  smallResultShare: 3 / 4,
  patiencesMs: [50, 500, 2_000],
  polls: 125,
}
