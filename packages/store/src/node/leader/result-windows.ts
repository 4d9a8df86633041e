import type { Cancel, Clock } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { BackpressureLimits } from '../../protocol/backpressure-limits.ts'
import type { BundledReply } from '../../protocol/messages/command-messages.ts'
import type { CommandRequest } from '../../protocol/reply.ts'
import type { StoreMeter } from '../metrics/store-meter.ts'
import type { PendingCommand } from './pending-command.ts'

/** Dependencies of {@link ResultWindows}. */
export interface ResultWindowsOptions {
  readonly clock: Clock
  readonly limits: BackpressureLimits
  /** Runs a command that was deferred. */
  readonly resume: (waiting: PendingCommand) => void
  /** Ends a deferred command whose caller no longer waits. */
  readonly abandon: (waiting: PendingCommand) => void
  readonly meter: Pick<StoreMeter, 'set'> | undefined
  /** A result no longer counts here. */
  readonly onLeft: (result: LargeResult) => void
}

/** Names a result without retaining it. */
export interface LargeResult extends Pick<CommandRequest, 'session' | 'sequence'> {
  readonly bytes: number
}

interface Window {
  readonly id: number
  /** By sequence. */
  readonly unsent: Map<number, LargeResult>
  /** In the order of their arrival. */
  readonly deferred: Set<PendingCommand>
  bytes: number
  acknowledged: number
  askedMs: number
  /** When a result last entered or left. */
  movedMs: number
  isScheduled: boolean
}

/**
 * Limits the large results that a leader has computed for other processes and not yet sent. While a session has too many, its further
 * commands wait here, unexecuted and in order. A command without a result holds no room, however long it takes.
 */
export class ResultWindows {
  /** The deferred commands of all sessions. */
  deferredCount = 0
  readonly #options: ResultWindowsOptions
  /** By session. Only one with unsent results or deferred commands has a window. */
  readonly #windows = new Map<number, Window>()
  #bytes = 0
  #cancelSweep: Cancel | undefined
  #resuming: PendingCommand | undefined

  constructor(options: ResultWindowsOptions) {
    this.#options = options
  }

  get isEmpty(): boolean {
    return this.#windows.size === 0
  }

  deferredIn({ session }: PendingCommand['request']): number {
    return (session && this.#windows.get(session.id)?.deferred.size) ?? 0
  }

  /** An attempt has arrived. Its acknowledgement frees the room of the calls that have timed out. */
  asked({ session, acknowledged }: CommandRequest): void {
    const window = this.#windows.get(session.id)
    if (window === undefined) return
    window.askedMs = this.#options.clock.now()
    this.#acknowledge(window, acknowledged)
  }

  /** @returns whether `waiting` must not run now. It is then resumed later */
  defers(waiting: PendingCommand): boolean {
    const window = this.#windows.get(waiting.request.session!.id)
    if (window === undefined || waiting === this.#resuming) return false
    if (window.deferred.size === 0 && this.#hasRoom(window)) return false
    window.deferred.add(waiting)
    this.#countDeferred(1)
    waiting.shared.defer(waiting.request.sequence!, window, waiting.bundle!)
    return true
  }

  /** A command has computed a large result. */
  add({ session, sequence, acknowledged }: CommandRequest, bytes: number): void {
    const { id } = session
    const window = this.#windows.get(id) ?? {
      id,
      unsent: new Map(),
      deferred: new Set(),
      bytes: 0,
      acknowledged,
      askedMs: this.#options.clock.now(),
      movedMs: 0,
      isScheduled: false,
    }
    this.#windows.set(id, window)
    this.#free(window, sequence)
    window.unsent.set(sequence, { session, sequence, bytes })
    window.movedMs = this.#options.clock.now()
    window.bytes += bytes
    this.#bytes += bytes
    this.#sweepLater()
    if (sequence >= window.acknowledged) return
    this.#free(window, sequence)
    this.#review(window)
  }

  /** A response has taken these replies, which are of one session. */
  sent(requests: readonly CommandRequest[], replies: readonly BundledReply[]): void {
    const window = this.isEmpty ? undefined : this.#windows.get(requests[0]!.session.id)
    if (window === undefined) return
    for (const [index, { sequence }] of requests.entries())
      if (replies[index]!.kind !== 'pending') this.#free(window, sequence)
    this.#review(window)
  }

  /** An execution is void. No response may ever take its result, and the next attempt must not wait for that room. */
  voided({ session, sequence = 0 }: PendingCommand['request']): void {
    const window = session && this.#windows.get(session.id)
    if (window === undefined) return
    this.#free(window, sequence)
    this.#review(window)
  }

  /** Every pending command has had its reply. */
  clear(): void {
    this.#cancelSweep?.()
    this.#cancelSweep = undefined
    for (const window of this.#windows.values()) this.#end(window)
  }

  #sweepLater(): void {
    const { clock, limits } = this.#options
    this.#cancelSweep ??= clock.setTimer(limits.abandonedMs / 4, () => {
      const nowMs = clock.now()
      this.#cancelSweep = undefined
      for (const other of this.#windows.values())
        if (nowMs - other.askedMs >= limits.abandonedMs) this.#end(other)
      if (!this.isEmpty) this.#sweepLater()
    })
  }

  #hasRoom({ bytes }: Window): boolean {
    const { sessionBytes, totalBytes, ownBytes } = this.#options.limits
    // A session takes at most half of the free room, so that a few callers that have died do not hold all of it.
    return bytes < Math.min(sessionBytes, Math.max(ownBytes, totalBytes - this.#bytes))
  }

  #acknowledge(window: Window, acknowledged: number): void {
    if (acknowledged <= window.acknowledged) return
    window.acknowledged = acknowledged
    for (const sequence of window.unsent.keys()) if (sequence < acknowledged) this.#free(window, sequence)
    this.#review(window)
  }

  #free(window: Window, sequence: number): void {
    const result = window.unsent.get(sequence)
    if (result === undefined) return
    window.unsent.delete(sequence)
    window.movedMs = this.#options.clock.now()
    window.bytes -= result.bytes
    this.#bytes -= result.bytes
    assertInvariant(
      window.bytes >= 0 && window.bytes <= this.#bytes,
      'a session holds a part of all unsent bytes',
    )
    this.#options.onLeft(result)
  }

  #review(window: Window): void {
    if (window.deferred.size === 0 && window.unsent.size === 0) this.#windows.delete(window.id)
    this.#assertCounts(window)
    if (window.deferred.size === 0 || window.isScheduled || !this.#hasRoom(window)) return
    window.isScheduled = true
    // After the response that has made the room is on its way.
    this.#options.clock.setTimer(0, () => this.#drain(window))
  }

  #drain(window: Window): void {
    window.isScheduled = false
    for (const waiting of window.deferred) {
      if (!this.#hasRoom(window)) return
      window.deferred.delete(waiting)
      this.#countDeferred(-1)
      // The log then lets every node discard the results that have arrived meanwhile.
      waiting.acknowledged = window.acknowledged
      waiting.shared.resume()
      this.#resuming = waiting
      if (waiting.request.sequence! < window.acknowledged) this.#options.abandon(waiting)
      else this.#options.resume(waiting)
      this.#resuming = undefined
    }
    if (this.#windows.get(window.id) === window) this.#review(window)
  }

  #end(window: Window): void {
    this.#windows.delete(window.id)
    for (const sequence of window.unsent.keys()) this.#free(window, sequence)
    for (const waiting of window.deferred) this.#options.abandon(waiting)
    this.#countDeferred(-window.deferred.size)
    window.deferred.clear()
    this.#assertCounts(window)
  }

  #countDeferred(change: number): void {
    this.deferredCount += change
    this.#options.meter?.set('store_deferred_commands', this.deferredCount)
  }

  #assertCounts({ unsent, bytes, deferred }: Window): void {
    assertInvariant(unsent.size > 0 === bytes > 0, 'only unsent results take room')
    assertInvariant(deferred.size <= this.deferredCount, 'a session holds a part of all deferred commands')
    assertInvariant(
      !this.isEmpty || (this.deferredCount === 0 && this.#bytes === 0),
      'only a window defers commands or takes room',
    )
  }
}
