import type { Cancel, Clock } from '@quorate/base'
import type { VirtualTime } from './virtual-time.ts'

/** Wall-clock milliseconds at which every run begins. */
const startWallTimeMs = 1_700_000_000_000

/** What is wrong with a machine's clock; it outlives the processes on the machine. */
export interface ClockFault {
  /** Milliseconds this clock counts for one of true time. */
  readonly rate: number
  /** How far the wall clock was set forward or back. Timeouts must not notice. */
  wallOffsetMs: number
  /** Once set, a time daemon keeps the wall clock this far ahead of the true time, whatever the two others are. */
  syncedOffsetMs?: number
}

/**
 * A process's clock, through which all events reach it. A paused process receives none although time advances, and a dead one
 * never does.
 */
export class NodeClock implements Clock {
  readonly #time: VirtualTime
  readonly #fault: ClockFault
  #state: 'running' | 'stopped' | 'dead' = 'running'
  /** What happened to the process while it was stopped, in order. */
  #backlog: (() => void)[] = []
  /** True time at which it last began to run, in milliseconds. */
  runningSinceMs: number

  constructor(time: VirtualTime, fault: ClockFault) {
    this.#time = time
    this.#fault = fault
    this.runningSinceMs = time.nowMs
  }

  get isStopped(): boolean {
    return this.#state === 'stopped'
  }

  now(): number {
    return this.#time.nowMs * this.#fault.rate
  }

  wallTime(): number {
    const { wallOffsetMs, syncedOffsetMs } = this.#fault
    const elapsedMs =
      syncedOffsetMs === undefined ? this.now() + wallOffsetMs : this.#time.nowMs + syncedOffsetMs
    return Math.max(0, Math.floor(startWallTimeMs + elapsedMs))
  }

  setTimer(delayMs: number, callback: () => void): Cancel {
    let isCancelled = false
    const cancel = this.#time.setTimer(delayMs / this.#fault.rate, () =>
      this.enter(() => {
        if (!isCancelled) callback()
      }),
    )
    return () => {
      isCancelled = true
      cancel()
    }
  }

  /** Calls `happening` now, or when the process runs again. */
  enter(happening: () => void): void {
    if (this.#state === 'running') happening()
    else if (this.#state === 'stopped') this.#backlog.push(happening)
  }

  /** As SIGSTOP does. */
  stop(): void {
    if (this.#state === 'running') this.#state = 'stopped'
  }

  /** As SIGCONT does: the events that arrived meanwhile are delivered now, in order. */
  resume(): void {
    if (this.#state !== 'stopped') return
    this.#state = 'running'
    this.runningSinceMs = this.#time.nowMs
    const backlog = this.#backlog
    this.#backlog = []
    // Node.js runs the promise jobs of one event before the next, so work that slept may resume before the timer that would
    // stop it.
    for (const happening of backlog) this.#time.setTimer(0, () => this.enter(happening))
  }

  /** Kills the process and discards its undelivered events. */
  kill(): void {
    this.#state = 'dead'
    this.#backlog = []
  }
}
