import type { Clock } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import type { HistoryEntry } from '../../protocol/history/history-entry.ts'
import type { ReturnPath } from '../../protocol/return-path.ts'

/** The work between two turns of the event loop, in events: about two milliseconds. A search and every 2 KiB count too. */
const workPerTurn = 512
const workPerSearch = 8
const workPerMs = workPerTurn / 2
/** The most work in one turn, however busy the event loop is. */
const maxWorkPerTurn = 8 * workPerTurn
/** Beyond this in one turn, readers of new events wait like those of a backlog. A thousand of them could otherwise depose a leader. */
const maxNewWorkPerTurn = 32 * workPerTurn
/** Readers of new events skip the shared pace once they are this many records behind, apart from one larger commit. */
const maxPacedLag = 4_096
const turnsPerMeasurement = 8
const bytesPerWork = 2_048
/** What a reader counts when its connection has room again. Its page is read later, and all others would wake in vain. */
const expectedPageBytes = 262_144

/**
 * Lets a group of readers search the index one at a time, and yields to the event loop between them. Neither a long scan nor an
 * event that wakes thousands of subscribers then delays a command.
 */
export class ReadPace {
  /** For the waits of these readers. */
  readonly timers: Pick<Clock, 'setTimer'>
  readonly #isFull: () => boolean
  readonly #outer: ReadPace | undefined
  readonly #queue: (() => void)[] = []
  #state: 'free' | 'busy' | 'full' = 'free'
  #work = 0
  /** The group keeps its outer turn for {@link workPerTurn}. Otherwise each small page would wait for a large one of every other group. */
  #outerTurn: ReadPace | undefined
  /** Paces the groups' reads of new events, which must not wait for the pages of every backlog. */
  #ofNew: ReadPace | undefined
  readonly #clock: Pick<Clock, 'now'> | undefined
  #maxWork = workPerTurn
  #turns = 0
  /** What the groups have read in this turn without this pace. */
  #newWork = 0
  /** The node's offset at the group's first read. */
  #firstOffset: number | undefined
  /** The node's offset at the newest read of any group, and the last step between two reads that exceeded {@link maxPacedLag}. */
  #offset = Infinity
  #burst = { from: 0, to: 0 }

  /**
   * @param isFull - whether the pages that were read must be taken first. Call {@link resume} when they were
   * @param outer - paces this group together with others
   * @param clock - lets the readers work for as long as a turn without them takes, so that a busy process does not starve them
   */
  constructor(
    timers: Pick<Clock, 'setTimer'>,
    isFull: () => boolean = () => false,
    outer?: ReadPace,
    clock?: Pick<Clock, 'now'>,
  ) {
    this.#clock = clock
    this.#outer = outer
    this.timers = timers
    this.#isFull = isFull
  }

  /**
   * The outer pace of a read after the offset `after`, if it has one. Writes have no limit, so under that pace, enough readers of new
   * events would fall behind forever. They skip it once the writes have left them behind, which one large commit does not show.
   */
  outerPace(after: number, offset: number): ReadPace | null {
    const outer = this.#outer
    if (outer === undefined) return null
    if (offset - outer.#offset > maxPacedLag) outer.#burst = { from: outer.#offset, to: offset }
    outer.#offset = offset
    const { from, to } = outer.#burst
    const lag = offset - after - Math.max(0, to - Math.max(from, after))
    if (after < (this.#firstOffset ??= offset)) return outer
    if (lag > maxPacedLag) return null
    return (outer.#ofNew ??= new ReadPace(outer.timers, undefined, undefined, outer.#clock))
  }

  /** Waits for the reader's turn, and for room on its connection, if it must. Unless that fails, the reader then calls {@link leave}. */
  enter(path?: ReturnPath, outer: ReadPace | null = this.#outer ?? null): Promise<void> | undefined {
    const turn = this.#enter()
    if (this.#outer !== undefined) return turn?.then(() => this.#enterOuter(outer)) ?? this.#enterOuter(outer)
    return path !== undefined && (turn !== undefined || path.gate.isBlocked)
      ? this.#withRoom(turn, path)
      : turn
  }

  /** A reader whose client does not read gives up its turn. */
  async #withRoom(turn: Promise<void> | undefined, { gate, context }: ReturnPath): Promise<void> {
    await turn
    while (gate.isBlocked) {
      this.#next()
      await gate.wait(() => gate.count(expectedPageBytes), context.signal)
      await this.#enter()
    }
  }

  #enterOuter(outer: ReadPace | null): Promise<void> | undefined {
    if (this.#outerTurn !== undefined) return undefined
    this.#outerTurn = outer ?? (this.#outer!.#newWork < maxNewWorkPerTurn ? undefined : this.#outer)
    return this.#outerTurn?.enter()
  }

  #enter(): Promise<void> | undefined {
    if (this.#state === 'free') this.#state = this.#isFull() ? 'full' : 'free'
    if (this.#state !== 'free') return new Promise((resolve) => this.#queue.push(resolve))
    this.#state = 'busy'
    return undefined
  }

  /** Ends a turn in which `entries` were read. @param rows - the rows of tables that were read, which have `rowBytes` */
  leave(entries: readonly HistoryEntry[] = [], rows = 0, rowBytes = 0): void {
    let work = workPerSearch + rows + rowBytes / bytesPerWork
    for (const entry of entries) work += 1 + ('record' in entry ? entry.record.length / bytesPerWork : 0)
    this.#work += work
    const outer = this.#outer
    const paced = this.#outerTurn
    if (paced !== undefined) {
      paced.#work += work
      if (this.#work >= workPerTurn || this.#queue.length === 0 || this.#isFull()) {
        this.#outerTurn = undefined
        paced.#endTurn()
      }
    } else if (outer !== undefined) {
      if (outer.#newWork === 0) void afterOthers().then(() => (outer.#newWork = 0))
      outer.#newWork += work
    }
    this.#endTurn()
  }

  #endTurn(): void {
    if (this.#work < this.#maxWork) return this.#next()
    this.#work = 0
    const clock = this.#turns++ % turnsPerMeasurement === 0 ? this.#clock : undefined
    void afterOthers().then(() => (clock === undefined ? this.#next() : this.#measure(clock)))
  }

  /** Skips a turn. The one after a read also sends its pages, so its length would raise the limit, which would lengthen the next. */
  #measure(clock: Pick<Clock, 'now'>): void {
    const startMs = clock.now()
    void afterOthers().then(() => {
      this.#maxWork = Math.min(maxWorkPerTurn, Math.max(workPerTurn, (clock.now() - startMs) * workPerMs))
      this.#next()
    })
  }

  resume(): void {
    if (this.#state === 'full') this.#next()
  }

  #next(): void {
    this.#state = this.#queue.length === 0 ? 'free' : this.#isFull() ? 'full' : 'busy'
    if (this.#state === 'busy') this.#queue.shift()!()
  }
}
