import type { Clock, Logger } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import { memberFactsOf } from '../../protocol/announcements.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { StoreMeter } from '../metrics/store-meter.ts'
import { timeSlice } from '../time-slice.ts'
import { type Heap, HeapCheck } from './heap-check.ts'
import type { Trouble } from '../../problems/problem.ts'

/** Dependencies of a {@link MemoryGuard}. */
export interface MemoryGuardOptions {
  readonly engine: Pick<Machine, 'empty' | 'growth' | 'heapPart'>
  readonly clock: Clock
  readonly logger: Logger
  readonly meter?: StoreMeter | undefined
  /** The lowest `maxImageBytes` among the voters. */
  readonly limit: () => number
  /** This process's heap, which bounds the image. @default unknown */
  readonly heap?: Heap | undefined
  /** The bytes in use in it, if `heap` is not given. @default unknown */
  readonly heapBytes?: (() => number) | undefined
}

/** The share of the limit from which the leader warns, and weighs every write. */
const warningShare = 0.8
const refreshIntervalMs = 1000
const warningIntervalMs = 60_000
/** Further from the limit, writes are weighed together: at least this often, and before their records could fill the room. */
const maxUnweighedCommands = 256
const maxUnweighedBytes = 256 * 1024
const maxHeapBytesPerRecordByte = 64
/** The rows that a new leader weighs in one tick. */
const rowsPerTick = 20_000

/**
 * Refuses the writes that would grow the image beyond the limit. Every voter holds the same image, so the leader can estimate it
 * for all. Unlike the heap's own figures, the estimate follows a deletion at once. The leader also refuses growth while its
 * real heap is full, whatever the estimate says.
 */
export class MemoryGuard {
  readonly #options: MemoryGuardOptions
  /** The state that `#bytes` describes, once the first weighing is complete. Undefined while nothing is weighed. */
  #weighed: State | undefined
  readonly #heap: HeapCheck | undefined
  #bytes = 0
  /** The live objects of the heap, once it has been nearly full. */
  #liveBytes = 0
  #heapRoom = Infinity
  #limit: number
  #unweighedCommands = 0
  #unweighedBytes = 0
  #commandsPerWeighing = 1
  #refreshedAtMs = -Infinity
  #warnedAtMs = -Infinity
  #cancel: (() => void) | undefined

  constructor(options: MemoryGuardOptions, state: State) {
    this.#options = options
    this.#limit = options.limit()
    this.#heap = options.heap && new HeapCheck(options.heap, options.clock)
    this.#beginIfNeeded(state)
  }

  get trouble(): Trouble | undefined {
    if (this.#bytes < this.#limit * warningShare && this.#heapShare < warningShare) return undefined
    const message = `${this.#usage}, and writes that exceed that will be refused; ${remedy}`
    return { code: 'STORE_MEMORY_LOW', message, isLogged: true }
  }

  /** The voters or their limits may have changed. */
  refresh(): void {
    this.#refreshedAtMs = this.#options.clock.now()
    this.#limit = this.#options.limit()
  }

  /** A command has led from `before` to `after`, with records of `recordBytes`. @returns STORE_MEMORY_FULL, unless `isExempt` */
  admit(before: State, after: State, recordBytes: number, isExempt: boolean): StoreError | undefined {
    this.#unweighedCommands += 1
    this.#unweighedBytes += recordBytes
    const room = Math.min(this.#limit * warningShare - this.#bytes, this.#heapRoom)
    const isDue =
      this.#unweighedCommands >= this.#commandsPerWeighing ||
      this.#unweighedBytes >= Math.min(maxUnweighedBytes, room / maxHeapBytesPerRecordByte)
    if (!isDue) return undefined
    // Voters may have joined or left.
    if (this.#options.clock.now() >= this.#refreshedAtMs + refreshIntervalMs) this.refresh()
    this.#beginIfNeeded(before)
    if (this.#weighed === undefined) {
      this.#commandsPerWeighing = Math.min(2 * this.#unweighedCommands, maxUnweighedCommands)
      this.#unweighedCommands = this.#unweighedBytes = 0
      return undefined
    }
    const earlier = this.#growth(this.#weighed, before)
    const growth = this.#growth(before, after)
    // A small event may add much, so the interval also follows the growth so far.
    const perCommand = Math.max(1, growth, earlier / this.#unweighedCommands)
    this.#commandsPerWeighing = Math.min(
      2 * this.#unweighedCommands,
      maxUnweighedCommands,
      room / (4 * perCommand),
    )
    this.#unweighedCommands = this.#unweighedBytes = 0
    this.#bytes += earlier
    const { engine } = this.#options
    this.#weighed = engine.heapPart(before)
    this.#checkHeap()
    const isRefused = !isExempt && growth > 0 && (this.#bytes + growth > this.#limit || this.#heapShare >= 1)
    if (!isRefused) {
      this.#weighed = engine.heapPart(after)
      this.#bytes = this.#bytes + growth
    }
    this.#report()
    if (!isRefused) return undefined
    const message = `${this.#usage}, and this command would add ${Math.ceil(growth)} bytes; ${remedy}`
    return new StoreError('STORE_MEMORY_FULL', message, { bytes: this.#bytes, limitBytes: this.#limit })
  }

  stop(): void {
    this.#cancel?.()
  }

  /** Weighing slows small commands, so it is skipped while the whole heap is far below the limit and no metric needs it. */
  #beginIfNeeded(state: State): void {
    const { engine, meter, heap, heapBytes } = this.#options
    if (this.#weighed !== undefined) return
    const usedBytes = heap?.usedBytes() ?? heapBytes?.() ?? Infinity
    const roomBytes =
      this.#limit === Infinity ? Infinity : Math.min(this.#limit, heap?.usableBytes ?? Infinity)
    if (meter === undefined && usedBytes < roomBytes / 2) return
    this.#weighed = engine.heapPart(state)
    this.#weighSome(engine.growth(engine.empty, this.#weighed))
  }

  #checkHeap(): void {
    if (this.#heap === undefined || this.#limit === Infinity) return
    this.#liveBytes = this.#heap.liveBytes(this.#bytes)
    this.#heapRoom = this.#heapShare >= warningShare ? 0 : this.#heap.roomBytes
  }

  get #heapShare(): number {
    return this.#liveBytes / (this.#heap?.heap.usableBytes ?? Infinity)
  }

  get #usage(): string {
    if (this.#heapShare > this.#bytes / this.#limit) {
      const [live, image, usable] = [this.#liveBytes, this.#bytes, this.#heap?.heap.usableBytes ?? 0].map(
        mebibytes,
      )
      return `the leader's heap, with an image estimated at ${image} MiB, holds ${live} of the ${usable} MiB that it can`
    }
    const [used, limit] = [this.#bytes, this.#limit].map(mebibytes)
    return `the image takes about ${used} of the ${limit} MiB that the smallest voter allows (maxImageBytes)`
  }

  #growth(older: State, newer: State): number {
    let sum = 0
    if (older !== newer) for (const bytes of this.#options.engine.growth(older, newer)) sum += bytes
    return sum
  }

  #weighSome(terms: Iterator<number, void>): void {
    // The timer holds `terms`, and so the image with which the term began.
    this.#cancel = undefined
    const hasRoom = timeSlice(this.#options.clock, rowsPerTick)
    do {
      const term = terms.next()
      if (term.done === true) return this.#report()
      this.#bytes += term.value
    } while (hasRoom())
    this.#cancel = this.#options.clock.setTimer(0, () => this.#weighSome(terms))
  }

  #report(): void {
    const { clock, logger, meter } = this.#options
    const bytes = this.#bytes
    const limitBytes = this.#limit
    meter?.set('store_image_bytes', bytes)
    meter?.set('store_image_limit_bytes', limitBytes)
    const { trouble } = this
    if (trouble === undefined || clock.now() < this.#warnedAtMs + warningIntervalMs) return
    this.#warnedAtMs = clock.now()
    logger.warn({ code: trouble.code, bytes, limitBytes }, trouble.message)
  }
}

/** The lowest of this node's limit and those that the voters have announced. */
export function smallestLimit(
  own: number | undefined,
  { members }: Pick<Ordering, 'members'>,
  memberSchemas: ReadonlyMap<number, string>,
): number {
  const facts = memberFactsOf(memberSchemas)
  const announced = (members?.view().members ?? []).map(
    ({ id, isVoter }) => isVoter && facts.get(id)?.maxImageBytes,
  )
  return Math.min(own ?? Infinity, ...announced.filter((limit) => typeof limit === 'number'))
}

const mebibytes = (bytes: number): string => (bytes / 2 ** 20).toFixed(1)

const remedy = 'delete rows, or restart the voters with a larger --max-old-space-size'
