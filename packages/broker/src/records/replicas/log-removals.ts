import { afterOthers } from '@quorate/base/internal'
import { tasksInTurn } from '../../serial.ts'

/** Each removal syncs a directory. Two leave threads for the journal and for reads. */
const inBackground = 2
const inHaste = 32
/** Beyond this backlog, removals no longer yield to writes, which could otherwise create logs faster than they are removed. */
const maxBacklog = 10_000

interface Removal {
  readonly key: string
  readonly task: () => Promise<void>
  readonly outcome: PromiseWithResolvers<boolean>
}

/** What {@link LogRemovals} works with. */
export interface LogRemovalsOptions {
  readonly isDiskFull: () => boolean
  readonly onFailure: (key: string, error: unknown) => void
}

/**
 * Removes the logs of former replicas in the background, so that no role waits for the files of another partition. The queue is not
 * stored: a log stays whole until the storage deletes it atomically, and a start finds those that are left.
 */
export class LogRemovals {
  readonly #options: LogRemovalsOptions
  /** The last unfinished removal of each partition. */
  readonly #pending = new Map<string, Removal>()
  readonly #queued = new Set<Removal>()
  /** The part of `#queued` that a caller waits for. */
  readonly #awaited = new Set<Removal>()
  #running = 0
  #begun = 0
  #pause: Promise<void> | undefined

  constructor(options: LogRemovalsOptions) {
    this.#options = options
  }

  has(key: string): boolean {
    return this.#pending.has(key)
  }

  /** Queues the removal of a partition's logs. It runs after any earlier one of that partition. */
  add(key: string, remove: () => Promise<void>): void {
    const earlier = this.finish(key)
    const task = earlier === undefined ? remove : () => earlier.then(remove)
    const removal = { key, task, outcome: Promise.withResolvers<boolean>() }
    this.#pending.set(key, removal)
    this.#queued.add(removal)
    this.#pump()
  }

  /** Lets the removal of a partition go first, if there is one. @returns whether it succeeds */
  finish(key: string): Promise<boolean> | undefined {
    const removal = this.#pending.get(key)
    if (removal === undefined) return undefined
    if (this.#queued.has(removal)) this.#awaited.add(removal)
    this.#pump()
    return removal.outcome.promise
  }

  async finishAll(): Promise<void> {
    await Promise.all(Array.from(this.#pending.keys(), (key) => this.finish(key)!))
  }

  #pump(): void {
    for (;;) {
      const isAwaited = this.#awaited.size > 0
      const isUrgent = isAwaited || this.#queued.size > maxBacklog || this.#options.isDiskFull()
      if (this.#running >= (isUrgent ? inHaste : inBackground)) return
      const [next] = isAwaited ? this.#awaited : this.#queued
      if (next === undefined) return
      this.#awaited.delete(next)
      this.#queued.delete(next)
      void this.#run(next)
    }
  }

  async #run(removal: Removal): Promise<void> {
    const { key, task, outcome } = removal
    this.#running++
    try {
      // A storage in memory would otherwise remove all logs in one turn of the event loop.
      if (++this.#begun % tasksInTurn === 0) this.#pause = afterOthers()
      await this.#pause
      await task()
      outcome.resolve(true)
    } catch (error) {
      this.#options.onFailure(key, error)
      outcome.resolve(false)
    }
    this.#running--
    if (this.#pending.get(key) === removal) this.#pending.delete(key)
    this.#pump()
  }
}
