import dns from 'node:dns'
import type { LookupFunction } from 'node:net'

type Callback = Parameters<LookupFunction>[2]

/** The callbacks of each unfinished lookup. All transports share them, because they share the process's threads. */
const unfinished = new Map<string, Set<Callback>>()

/**
 * Resolves the host name of one connection, by joining an unfinished lookup of that name if there is one. It caches nothing.
 *
 * A lookup cannot be cancelled, and libuv runs only two at a time. If each attempt to connect started its own, those of one name
 * without an answer would fill the queue, and no other name would resolve.
 */
export class NameLookup {
  #waiting: { readonly callbacks: Set<Callback>; readonly callback: Callback } | undefined

  /** Whether the connection still waits for its address. */
  get isPending(): boolean {
    return this.#waiting?.callbacks.has(this.#waiting.callback) === true
  }

  /** The option `lookup` of a socket. */
  readonly lookup: LookupFunction = (host, options, callback) => {
    const key = JSON.stringify([host, options])
    const joined = unfinished.get(key)
    const callbacks = (joined ?? new Set<Callback>()).add(callback)
    this.#waiting = { callbacks, callback }
    if (joined !== undefined) return
    unfinished.set(key, callbacks)
    try {
      dns.lookup(host, options, (...result) => {
        unfinished.delete(key)
        for (const each of callbacks) {
          callbacks.delete(each)
          each(...result)
        }
      })
    } catch (error) {
      unfinished.delete(key)
      throw error
    }
  }

  /** The attempt has ended, so a lookup that hangs must not retain its socket. */
  leave(): void {
    this.#waiting?.callbacks.delete(this.#waiting.callback)
  }
}
