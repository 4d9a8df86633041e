import type { CheckedRows } from './checked-rows.ts'
import { below, type Bounds } from './format.ts'

type Task = () => Promise<void>

/** Deletes the rows that nothing reads any more, and frees their space, in the background and on this server alone. */
export class Cleaner {
  readonly #rows: CheckedRows
  readonly #fail: (error: unknown) => void
  /** By the prefix of their rows. A task replaces one that has not begun. Receipts must not wait for a long compaction. */
  readonly #tasks = { sweeps: new Map<string, Task>(), slow: new Map<string, Task>() }
  readonly #running = new Map<Map<string, Task>, Promise<void>>()
  /** The generations, or their receipts or events, that may have deleted rows which still take space. */
  readonly #uncompacted = new Set<string>()
  #isClosed = false

  constructor(rows: CheckedRows, fail: (error: unknown) => void) {
    this.#rows = rows
    this.#fail = fail
  }

  /** Deletes expired rows below `prefix`. @param boundsNow - called when the task begins */
  sweep(prefix: string, boundsNow: () => Bounds): void {
    this.#add(this.#tasks.sweeps, prefix, async () => {
      if (await this.#clear(boundsNow())) this.hasDeletions(prefix)
    })
  }

  /** Deletes a generation that is marked as unused. If it is interrupted, the next start continues. */
  discard(generation: string): void {
    this.#uncompacted.delete(generation)
    this.#add(this.#tasks.slow, generation, async () => {
      // No later write reaches these keys, so LevelDB might never compact them by itself.
      if (await this.#clear(below(generation))) await this.#rows.compact(below(generation))
      if (!this.#isClosed) await this.#rows.write([[`unused/${generation}`, undefined]])
    })
  }

  hasDeletions(prefix: string): void {
    this.#uncompacted.add(prefix)
  }

  /** LevelDB compacts only as writes arrive, and a full disk takes few. */
  reclaim(): void {
    for (const prefix of this.#uncompacted)
      this.#add(this.#tasks.slow, prefix, () => this.#rows.compact(below(prefix)))
    this.#uncompacted.clear()
  }

  /** It waits for a running compaction, which LevelDB cannot interrupt. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.#running.values())
  }

  #add(tasks: Map<string, Task>, name: string, task: Task): void {
    tasks.set(name, task)
    if (!this.#running.has(tasks)) this.#running.set(tasks, this.#run(tasks))
  }

  async #run(tasks: Map<string, Task>): Promise<void> {
    // `#add` must have recorded this run before it ends.
    await Promise.resolve()
    for (const [name, task] of tasks) {
      tasks.delete(name)
      if (this.#isClosed) break
      await task().catch(this.#fail)
    }
    this.#running.delete(tasks)
  }

  /** LevelDB's own `clear` would write beside the queue. @returns whether it has deleted rows, and all of them */
  async #clear(bounds: Bounds): Promise<boolean> {
    let hasRows = false
    for await (const page of this.#rows.pages(bounds)) {
      if (this.#isClosed) return false
      await this.#rows.write(page.map(([key]) => [key, undefined]))
      hasRows = true
    }
    return hasRows
  }
}
