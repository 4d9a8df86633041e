/** What the holder of a lock, or the owner of a unit, receives. */
export interface Hold {
  /**
   * The fencing token. It increases from holder to holder, also across a restore or recovery, and may need 53 bits. Send it
   * with every write, and have the resource refuse a smaller token than it has seen: a paused process may not know that it has
   * lost the lock.
   */
  readonly token: number
  /** Aborts before another caller can get the lock: stop then. `aborted` reads the clock, so it is true right after a pause. */
  readonly signal: AbortSignal
}

const { get: isAborted } = Object.getOwnPropertyDescriptor(AbortSignal.prototype, 'aborted') as {
  get: () => boolean
}

/** The signal of `controller`. It calls `check` before it reports that it is not aborted. */
export function checkedSignal({ signal }: AbortController, check: () => void): AbortSignal {
  const aborted = (): boolean => {
    if (!isAborted.call(signal)) check()
    return isAborted.call(signal)
  }
  return Object.defineProperties(signal, {
    aborted: { get: aborted },
    throwIfAborted: {
      value: () => {
        if (aborted()) throw signal.reason
      },
    },
  })
}
