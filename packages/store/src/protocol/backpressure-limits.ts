/** The limits on the large results of commands, at a leader and at its callers. Only the simulator changes them. */
export interface BackpressureLimits {
  /** The unsent results of one session. Four frames by default, so that the deferred commands of a distant caller run before their responses are due. */
  readonly sessionBytes: number
  /** The unsent results of all sessions. The requests that are held for their numbers may take as much again. */
  readonly totalBytes: number
  /** What a session may have however much the others hold. A caller that does not read therefore blocks no other. */
  readonly ownBytes: number
  /** The result of a write counts this many times. It is also replicated and kept in snapshots, and other writes commit after it. */
  readonly writtenWeight: number
  /** A session that has asked for nothing for this long gives up its room. */
  readonly abandonedMs: number
  /** The results that a leader retains after it has sent them. */
  readonly sentBytes: number
  /** The results of ended commands that the list of pending ones may still retain. */
  readonly endedBytes: number
  /** The deferred commands of all sessions, as a multiple of `maxPendingCommands`. */
  readonly deferredShare: number
  /** How long deferred commands hold their request while no result of their session moves. It grows with the cost of sending them again. */
  readonly minHoldMs: number
  readonly maxHoldMs: number
  /** So many bytes of inputs lengthen that hold, and the wait of a caller, by a millisecond. */
  readonly inputBytesPerMs: number
  /** A caller sends deferred commands with the request that follows a response, if that had this many times their bytes in results. */
  readonly resultsPerInput: number
  /** Its wait before it sends them in any other case. It doubles while that brings no result. */
  readonly minWaitMs: number
  readonly maxWaitMs: number
  /** Large inputs wait up to this much longer, because they would be sent with every further request for the earlier results. */
  readonly maxInputWaitMs: number
}

const mebibyte = 1_048_576

export const backpressureLimits: BackpressureLimits = {
  sessionBytes: 64 * mebibyte,
  totalBytes: 256 * mebibyte,
  ownBytes: mebibyte / 4,
  writtenWeight: 4,
  abandonedMs: 60_000,
  sentBytes: 64 * mebibyte,
  endedBytes: 4 * mebibyte,
  deferredShare: 4,
  minHoldMs: 50,
  maxHoldMs: 250,
  inputBytesPerMs: 4_096,
  resultsPerInput: 8,
  minWaitMs: 250,
  maxWaitMs: 8_000,
  maxInputWaitMs: 1_000,
}
