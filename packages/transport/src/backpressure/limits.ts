/** The limits of the backpressure for responses, on every transport that has it. */

/** A smaller result never waits for room: the limits on the number of requests bound its memory. */
export const largeResultBytes = 4_096
/** On a message channel, a request that follows a result below `bytes` waits only once the queue fills `share` of `maxWriteQueueBytes`. */
export const channelSmallResults = { bytes: 65_536, share: 3 / 4 } as const
/** A listener yields to the event loop after it has built this many bytes of responses. */
export const bytesPerTurn = 1_048_576
/** What a request that has waited counts beside its response, so that many small ones yield too. */
export const waitedRequestBytes = 1_024
/** The share of `maxWriteQueueBytes` at which a socket's responses wait. TCP stops reading only at a half, so Raft's requests still arrive. */
export const queueShare = 1 / 32
/** What a connection may queue however much the others hold. A peer that does not read therefore delays no other. */
export const ownBytes = 65_536
/** Beyond this many waiting requests on a listener, a TCP connection is full once it has {@link ownWaiting}. */
export const maxWaiting = 8_192
export const ownWaiting = 64
/** A message channel refuses requests instead of pausing, so each connection may have more waiting than a client sends by default. */
export const maxChannelWaiting = 16_384

/**
 * The share of `maxWriteQueueBytes` at which a message channel's responses wait. Its count may include the bytes in flight, so a
 * lower share would limit what a distant link carries in each round trip.
 */
export const channelShare = 1 / 2
export const channelPollMs = 1
/**
 * Once a channel's count has not fallen for this long, no response waits any more. It is below the default `commandTimeoutMs`, or a stale
 * count would fail calls that fit the hard limit.
 */
export const channelPatienceMs = 2_550
