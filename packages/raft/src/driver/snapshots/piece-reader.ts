import { isInstance } from '@quorate/base/internal'
import { RaftError } from '../../errors.ts'
import type { StateMachine } from '../../ports.ts'
import type { StallWatch } from '../state-machine/stall-watch.ts'

/** Lets a {@link PieceReader} read a small snapshot to its end before the state changes. */
export interface ReadAhead {
  /** The first read joins pieces until it has more bytes than this. */
  readonly bytes: number
  /** Called if an iterator does not deliver them synchronously. `read` resolves when it has, or has failed. */
  readonly onPending: (read: Promise<unknown>) => void
}

/**
 * Reads the pieces of one call of `StateMachine.snapshot`.
 *
 * The constructor requests the first piece, because the body of a generator does not run before that. Any later, the generator
 * would capture batches that the snapshot's offset does not cover, and a restart would apply them twice.
 */
export class PieceReader {
  readonly #iterator: Iterator<unknown> | AsyncIterator<unknown>
  readonly #isAsync: boolean
  readonly #isArray: boolean
  readonly #watch: StallWatch | undefined
  /** Whether a read has had to wait for a promise. */
  #hasWaited = false
  #first: Promise<Uint8Array | undefined> | undefined
  /** The result of the last call of an async iterator's `next`, until it settles. */
  #reading: Promise<IteratorResult<unknown>> | undefined
  #isFinished = false
  #isReleased = false
  #released: Promise<void> | undefined

  /**
   * @param watch - times each wait for a piece, and for `return`
   * @throws what `snapshot` throws; RAFT_STATE_MACHINE_INVALID if it returns anything but an iterable: `undefined` would count as
   *   an empty state, and the log would be compacted
   */
  constructor(stateMachine: StateMachine, ahead?: ReadAhead, watch?: StallWatch) {
    const pieces: unknown = stateMachine.snapshot?.()
    if (!isPieces(pieces)) {
      // An unhandled rejection of an `async snapshot` would end the process.
      if (isInstance(pieces, Promise)) pieces.catch(() => undefined)
      throw invalid(`an iterable of pieces of bytes, not ${typeOf(pieces)}`)
    }
    this.#watch = watch
    this.#isArray = Array.isArray(pieces)
    this.#isAsync = Symbol.asyncIterator in pieces
    this.#iterator =
      Symbol.asyncIterator in pieces ? pieces[Symbol.asyncIterator]() : pieces[Symbol.iterator]()
    this.#first = this.#read(ahead?.bytes)
    // `next` reports it, which may be called much later.
    const read = this.#first.catch(() => undefined)
    if (this.#hasWaited && !this.#isArray) ahead?.onPending(read)
  }

  /**
   * A copy of the next piece, or `undefined` after the last.
   *
   * @throws what the iterator throws; RAFT_STATE_MACHINE_INVALID for a piece that is not a Uint8Array
   */
  next(): Promise<Uint8Array | undefined> {
    const first = this.#first
    this.#first = undefined
    return first ?? this.#read()
  }

  /** Whether code of the state machine may still run, for a further piece or in `return`. */
  get isIterating(): boolean {
    return !this.#isArray && (!this.#isFinished || this.#isReleased)
  }

  /** Whether an async iterator has yet to deliver a piece, which may never come. */
  get isReading(): boolean {
    return this.#reading !== undefined
  }

  /** Lets an unfinished iterator release what it holds. @throws what its `return` throws */
  release(): Promise<void> {
    return (this.#released ??= this.#release())
  }

  async #release(): Promise<void> {
    this.#isReleased = true
    // Only a generator queues its calls. The failure of an abandoned read does not matter.
    if (this.#reading !== undefined) await this.#reading.catch(() => undefined)
    if (this.#isFinished) return
    this.#isFinished = true
    await this.#awaited(this.#iterator.return?.())
  }

  /** Joins pieces until they exceed `aheadBytes`. It awaits only promises, so no other code runs between synchronous pieces. */
  async #read(aheadBytes: number = -1): Promise<Uint8Array | undefined> {
    const pieces: Uint8Array[] = []
    let bytes = 0
    while (!this.#isFinished && !this.#isReleased) {
      let step: IteratorResult<unknown>
      try {
        const result = this.#iterator.next()
        step = this.#isAsync
          ? await (this.#reading = this.#awaited(result))
          : (result as IteratorResult<unknown>)
      } catch (error) {
        // As in `for await`, an async iterator that has failed is not returned.
        this.#isFinished = this.#isAsync
        throw error
      } finally {
        this.#reading = undefined
      }
      if (step.done === true) {
        this.#isFinished = true
        break
      }
      // As in `for await`, a synchronous iterator may yield promises.
      const piece: unknown = step.value instanceof Uint8Array ? step.value : await this.#awaited(step.value)
      if (!(piece instanceof Uint8Array)) throw invalid(`pieces that are Uint8Arrays, not ${typeOf(piece)}`)
      // The state machine may reuse or modify its buffer. `slice` of a Buffer would not copy.
      pieces.push(new Uint8Array(piece))
      bytes += piece.byteLength
      if (bytes > aheadBytes) break
    }
    this.#watch?.end()
    return pieces.length > 1 ? Buffer.concat(pieces) : pieces[0]
  }

  #awaited<Value>(value: Value): Promise<Awaited<Value>> {
    this.#hasWaited = true
    this.#watch?.begin()
    return Promise.resolve(value)
  }
}

function isPieces(value: unknown): value is Iterable<unknown> | AsyncIterable<unknown> {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false
  return Symbol.iterator in value || Symbol.asyncIterator in value
}

function typeOf(value: unknown): string {
  return value?.constructor?.name ?? (typeof value === 'object' && value !== null ? 'Object' : String(value))
}

function invalid(expected: string): RaftError {
  return new RaftError('RAFT_STATE_MACHINE_INVALID', `\`snapshot\` has to return ${expected}`)
}
