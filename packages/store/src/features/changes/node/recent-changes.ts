import { afterOthers } from '@quorate/base/internal'
import type { State } from '../../../state-machine/image/state.ts'
import { prefixIds, type RowSelection } from '../row-selection.ts'
import type { TableHandler } from '../../../state-machine/parts/table-handler.ts'
import { type ChangedKey, isMigrating, keysBetween } from './stored-rows.ts'

/** A changed key that is kept. The row itself is read from a state when it is sent. */
export interface RecentKey extends ChangedKey {
  /** Identifies the table and the key. */
  readonly id: string
  /** The offset after the change. */
  readonly offset: number
  /** Roughly its memory. */
  readonly bytes: number
}

/** Is told of the changed keys that it has selected. */
export interface Watcher {
  readonly selection: RowSelection
  add(key: RecentKey): void
  /** The changes of one of its tables cannot be found. It must stop watching. */
  fail(error: unknown): void
}

/** Dependencies of {@link RecentChanges}. */
export interface RecentChangesOptions {
  /** The node's committed state. */
  readonly current: () => State
  /** A state that has the table in `slot` as it was at `offset`. */
  readonly stateAt: (offset: number, slot: number) => State | undefined
  /** The offset of the last erasure; 0 if there was none. */
  readonly erasedAt: () => number
  /** The memory of the keys of one table. */
  readonly maxTableBytes: number
}

/** The keys of one table that have changed after `start`, oldest first. */
interface Journal {
  start: number
  /** The keys up to this offset are from a migration, and lack the values of their rows. */
  migratedAt: number
  keys: RecentKey[]
  bytes: number
  watchers: number
  /** The calls of `dropUnwatched` since it last got a watcher, at which it had none. */
  idleRounds: number
}

/** A state to compare with the one before it, or a function that waits for the states before it. */
type Task = { readonly state: State; readonly skips: boolean } | (() => void)

/** The keys and deliveries between two turns of the event loop: a few milliseconds. */
const workPerTurn = 2_048
/** Beyond this many waiting states, only the newest is compared. */
const maxQueuedStates = 4_096
const keyOverheadBytes = 160
const valueOverheadBytes = 96

/**
 * Finds the keys that each commit changes in the tables that clients follow. It passes each key to the watchers of its prefixes, and
 * keeps the recent ones for clients that resume.
 *
 * It compares the states of consecutive transactions, which are the same on every node. Steps are not: a row that changes and changes
 * back within one step would be missed for a client that has seen the state in between on another node.
 */
export class RecentChanges {
  readonly #options: RecentChangesOptions
  readonly #journals = new Map<TableHandler, Journal>()
  /** By the id of a prefix. */
  readonly #watchers = new Map<string, Set<Watcher>>()
  #queue: Task[] = []
  #queuedStates = 0
  /** The last state that was compared. Undefined while no table is followed. */
  #head: State | undefined
  #isRunning = false

  constructor(options: RecentChangesOptions) {
    this.#options = options
  }

  get isIdle(): boolean {
    return this.#head === undefined
  }

  /** The offset up to which the watchers have every key. */
  get offset(): number | undefined {
    return this.#head?.offset
  }

  /** Whether the watchers have the keys of every commit so far. */
  get isSettled(): boolean {
    return !this.#isRunning
  }

  /** A transaction has led to `state`. */
  add(state: State): void {
    if (this.#head === undefined) return
    const skips = ++this.#queuedStates > maxQueuedStates
    if (skips) this.#dropStates()
    // It stands in for the dropped states, for which functions may be waiting.
    this.#queue[skips ? 'unshift' : 'push']({ state, skips })
    if (!this.#isRunning) void this.#run()
  }

  /** Forgets everything. No watcher may be left. */
  clear(): void {
    this.#journals.clear()
    this.#head = undefined
    this.#dropStates()
  }

  /**
   * Calls `use` between two comparisons, when the watchers have every key up to the state that it gets, and none of a later one.
   * Only there may it call {@link watch} and {@link since}.
   *
   * @param mayLag - the state need not have every commit so far, so `use` waits for one comparison at most. It always has the last erasure
   */
  settled<Result>(use: (state: State) => Result, mayLag = false): Promise<Result> {
    return new Promise((resolve) => {
      // The inner promise takes an exception of `use`.
      const task = (): void =>
        resolve(new Promise((inner) => inner(use(this.#head ?? this.#options.current()))))
      if (!this.#isRunning) task()
      else if (mayLag && (this.#head?.offset ?? 0) >= this.#options.erasedAt()) this.#queue.unshift(task)
      else this.#queue.push(task)
    })
  }

  watch(watcher: Watcher, state: State): void {
    const { tables, disjoint } = watcher.selection
    this.#head = state
    for (const table of tables) {
      const journal = this.#journals.get(table) ?? {
        start: state.offset,
        migratedAt: 0,
        keys: [],
        bytes: 0,
        watchers: 0,
        idleRounds: 0,
      }
      journal.watchers += 1
      journal.idleRounds = 0
      this.#journals.set(table, journal)
    }
    for (const id of disjoint.keys()) this.#watchers.getOrInsertComputed(id, () => new Set()).add(watcher)
  }

  unwatch(watcher: Watcher): void {
    const { tables, disjoint } = watcher.selection
    for (const table of tables) this.#journals.get(table)!.watchers -= 1
    for (const id of disjoint.keys()) {
      const watchers = this.#watchers.get(id)!
      watchers.delete(watcher)
      if (watchers.size === 0) this.#watchers.delete(id)
    }
  }

  /** Stops following the tables that have had no watcher at more than `rounds` calls in a row. */
  dropUnwatched(rounds: number): void {
    for (const [table, journal] of this.#journals)
      if (journal.watchers === 0 && ++journal.idleRounds > rounds) this.#journals.delete(table)
    if (this.#journals.size === 0) this.clear()
  }

  /** The keys of a watcher's tables that have changed from `after` to `state`, oldest first; undefined if they are not all known. */
  since(selection: RowSelection, after: number, state: State): Iterable<ChangedKey>[] | undefined {
    const { stateAt, erasedAt } = this.#options
    // The key of a deleted row may be what was erased.
    if (after < erasedAt()) return undefined
    const found = Array.from(selection.tables, (table) => {
      const { start, migratedAt, keys } = this.#journals.get(table)!
      const isByValue = selection.isByValue(table)
      if (isByValue && after < migratedAt) return undefined
      if (start <= after) return keysAfter(after, keys, keys.length)
      const earlier = after === 0 ? undefined : stateAt(after, table.slot.index)
      if (earlier === undefined || (isByValue && isMigrating(earlier, table))) return undefined
      return keysBetween(table, earlier, state)
    })
    return found.every((keys) => keys !== undefined) ? found : undefined
  }

  #dropStates(): void {
    this.#queue = this.#queue.filter((task) => typeof task === 'function')
    this.#queuedStates = 0
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    // It starts inside `apply`.
    await Promise.resolve()
    let work = 0
    for (let task; (task = this.#queue.shift()) !== undefined;) {
      if (typeof task === 'function') task()
      else
        for (const done of this.#compare(task.state, task.skips)) {
          if ((work += done) < workPerTurn) continue
          work = 0
          await afterOthers()
        }
    }
    this.#queuedStates = 0
    this.#isRunning = false
  }

  /** Yields the work that it has done. @param skips - the states before this one were not compared */
  *#compare(state: State, skips: boolean): Generator<number> {
    const older = this.#head!
    const { offset } = state
    for (const [table, journal] of this.#journals) {
      try {
        for (const changed of keysBetween(table, older, state)) {
          const { key, oldIds = [], newIds = [] } = changed
          const values = [...oldIds, ...newIds]
          const ids = prefixIds(table, key)
          const id = ids.at(-1)!
          const bytes = values.reduce(
            (sum, value) => sum + valueOverheadBytes + 2 * value.length,
            keyOverheadBytes + 4 * id.length,
          )
          const recent = { ...changed, id, offset, bytes }
          yield this.#deliver(recent, [...ids, ...values], journal) + (table.isOnDisk ? 8 : 1)
          if (this.#head !== older) return
        }
      } catch (error) {
        this.#fail(table, error)
      }
      if (isMigrating(older, table)) journal.migratedAt = offset
      forget(journal, skips ? offset : Math.min(offset, this.#options.erasedAt()))
    }
    this.#head = state
    this.#queuedStates = Math.max(0, this.#queuedStates - 1)
    yield 1
  }

  /** @returns the number of watchers that got the key */
  #deliver(recent: RecentKey, ids: readonly string[], journal: Journal): number {
    const { keys } = journal
    let count = 0
    if (journal.start < recent.offset) {
      keys.push(recent)
      // Half of them at once, so that a key costs the same however many are kept.
      if ((journal.bytes += recent.bytes) > this.#options.maxTableBytes)
        forget(journal, keys[keys.length >> 1]!.offset)
    }
    for (const id of ids)
      for (const watcher of this.#watchers.get(id) ?? []) {
        watcher.add(recent)
        count += 1
      }
    return count
  }

  #fail(table: TableHandler, error: unknown): void {
    for (const watchers of this.#watchers.values())
      for (const watcher of watchers) if (watcher.selection.tables.has(table)) watcher.fail(error)
    this.#journals.delete(table)
  }
}

/** Lazy, so that the cost counts against the pace of pages. Keys are only appended to the array. */
function* keysAfter(after: number, keys: readonly RecentKey[], end: number): Generator<RecentKey> {
  for (let at = keys.findLastIndex(({ offset }) => offset <= after) + 1; at < end; at++) yield keys[at]!
}

/** Drops the keys up to `offset`. */
function forget(journal: Journal, offset: number): void {
  if (offset <= journal.start) return
  journal.start = offset
  journal.keys = journal.keys.filter((key) => key.offset > offset)
  journal.bytes = journal.keys.reduce((sum, { bytes }) => sum + bytes, 0)
}
