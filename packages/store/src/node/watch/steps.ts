import type { State } from '../../state-machine/image/state.ts'
import type { Step } from '../replica/replica.ts'

/** How much of the past is kept for readers that resume or are slow. */
export interface StepLimits {
  readonly maxSteps: number
  /** Bytes of records. */
  readonly maxBytes: number
  /**
   * Bytes of the newest records for which the states are kept too. A state shares with the next one what did not change; the
   * rest costs much more than its records, and most of it in the garbage collector.
   */
  readonly maxStateBytes: number
}

interface KeptStep {
  /** Where it ended. */
  readonly offset: number
  readonly records: readonly Uint8Array[]
  readonly bytes: number
  state: State | undefined
}

/** The last steps of a store, oldest first. */
export class Steps {
  readonly #limits: StepLimits
  /** The first step covers everything before the others. */
  #steps: KeptStep[]
  #bytes = 0
  /** Index of the first step whose state is kept. */
  #firstState = 0
  #stateBytes = 0

  constructor(initial: State, limits: StepLimits) {
    this.#steps = [startAt(initial)]
    this.#limits = limits
  }

  add({ state, records }: Step): void {
    const bytes = records.reduce((sum, { length }) => sum + length, 0)
    this.#steps.push({ offset: state.offset, records, bytes, state })
    this.#bytes += bytes
    this.#stateBytes += bytes
    const { maxSteps, maxBytes, maxStateBytes } = this.#limits
    this.forgetStates(maxStateBytes)
    if (this.#steps.length > maxSteps + 1 || this.#bytes > maxBytes) this.#forgetHalf()
  }

  /** Forgets the oldest states until the rest is within `maxStateBytes`. By default only the newest remains. */
  forgetStates(maxStateBytes = -1): void {
    while (this.#stateBytes > maxStateBytes && this.#firstState < this.#steps.length - 1) {
      const oldest = this.#steps[this.#firstState++] as KeptStep
      oldest.state = undefined
      this.#stateBytes -= oldest.bytes
    }
  }

  /** Restarts from a snapshot. */
  reset(state: State): void {
    this.#steps = [startAt(state)]
    this.#bytes = 0
    this.#firstState = 0
    this.#stateBytes = 0
  }

  /** The state at `offset`, if a step ended there lately. */
  at(offset: number): State | undefined {
    const step = this.#steps[this.#firstBehind(offset - 1)]
    return step?.offset === offset ? step.state : undefined
  }

  /** The newest kept state at or before `offset`. */
  before(offset: number): State | undefined {
    return this.#steps[this.#firstBehind(offset) - 1]?.state
  }

  /** What was folded from `offset` to `end`, where steps end, batch by batch; undefined if not all of it is kept. */
  recordsBetween(offset: number, end: number): Uint8Array[] | undefined {
    if (this.#steps[this.#firstBehind(offset - 1)]?.offset !== offset) return undefined
    const steps = this.#steps.slice(this.#firstBehind(offset), this.#firstBehind(end))
    return steps.flatMap(({ records }) => records)
  }

  /** Half of them in one go, so that a step costs the same however many are kept. */
  #forgetHalf(): void {
    const forgotten = this.#steps.splice(0, this.#steps.length >> 1)
    this.#bytes -= forgotten.reduce((sum, { bytes }) => sum + bytes, 0)
    for (const { bytes } of forgotten.slice(this.#firstState)) this.#stateBytes -= bytes
    this.#firstState = Math.max(0, this.#firstState - forgotten.length)
  }

  /** Index of the first step that ends after `offset`. */
  #firstBehind(offset: number): number {
    let low = 0
    let high = this.#steps.length
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.#steps[middle]?.offset ?? Infinity) > offset) high = middle
      else low = middle + 1
    }
    return low
  }
}

function startAt(state: State): KeptStep {
  return { offset: state.offset, records: [], bytes: 0, state }
}
