/** A smaller result never waits for room: the limits on the number of requests bound its memory. */
export const largeResultBytes = 4_096

/** The limits of the gates, on every transport that has them. Only the simulator changes them. */
export interface GateLimits {
  /** A listener yields to the event loop after it has built this many bytes of responses. */
  readonly bytesPerTurn: number
  /** What a request that has waited counts beside its response, so that many small ones yield too. */
  readonly waitedRequestBytes: number
  /** The share of `maxWriteQueueBytes` at which a socket's responses wait. TCP stops reading only at a half, so Raft's requests still arrive. */
  readonly socketShare: number
  /** What a socket may queue however much the others hold. A peer that does not read therefore delays no other. */
  readonly ownBytes: number
  /** Beyond this many waiting requests on a listener, a socket is full once it has `ownWaiting`. */
  readonly maxWaiting: number
  readonly ownWaiting: number
  /** A message channel refuses requests instead of pausing, so each connection may have more waiting than a client sends by default. */
  readonly maxChannelWaiting: number
  /**
   * The share of `maxWriteQueueBytes` at which a message channel's responses wait. Its count may include the bytes in flight, so a
   * lower share would limit what a distant link carries in each round trip.
   */
  readonly channelShare: number
  /** On a message channel, a request that follows a result below this size waits only once the queue fills `smallResultShare`. */
  readonly smallResultBytes: number
  readonly smallResultShare: number
  readonly pollMs: number
  /**
   * Once a channel's count has not fallen for this long, no response waits any more. It is below the default `commandTimeoutMs`, or a stale
   * count would fail calls that fit the hard limit.
   */
  readonly patienceMs: number
}

export const gateLimits: GateLimits = {
  bytesPerTurn: 1_048_576,
  waitedRequestBytes: 1_024,
  socketShare: 1 / 32,
  ownBytes: 65_536,
  maxWaiting: 8_192,
  ownWaiting: 64,
  maxChannelWaiting: 16_384,
  channelShare: 1 / 2,
  smallResultBytes: 65_536,
  smallResultShare: 3 / 4,
  pollMs: 1,
  patienceMs: 2_550,
}
