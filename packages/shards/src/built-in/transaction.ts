import { ProcedureError, ShardError } from '../errors.ts'
import type { Host } from '../server/extension.ts'
import type { Bounds, Row } from './format.ts'
import type { Overlay } from './overlay.ts'

/** For all ranges of a call, which holds its shard while it reads them. */
const maxRangeBytes = 4 * 1_048_576
/** For all `get`s of a call, whose values may stay in memory until it has built its result. */
const maxGetBytes = 32 * 1_048_576
/** These bound the numbers of ranges and of rows. */
const rangeOverheadBytes = 1_024
const rowOverheadBytes = 64

/**
 * One run of a command or a query.
 *
 * Code that it has not awaited, as in `forEach(async ...)`, may continue after its end. An error would be an unhandled rejection
 * there, and end the process of each leader in turn. So a range then never settles, and a write has no effect. It is reported
 * unless the run has failed, which is reported itself.
 */
export class Transaction {
  state: 'failed' | 'open' | 'returned' | 'timed out' = 'open'
  pendingRanges = 0
  readonly overlay: Overlay
  /** Of its writes; zero for a query. */
  readonly maxBytes: number
  readonly #name: string
  readonly #ports: Pick<Host, 'clock' | 'metrics' | 'report'>
  #rangeBytes = 0
  #getBytes = 0
  #endedRangeMs = 0
  #pendingSinceMs = 0

  constructor(
    name: string,
    overlay: Overlay,
    maxBytes: number,
    ports: Pick<Host, 'clock' | 'metrics' | 'report'>,
  ) {
    this.#name = name
    this.overlay = overlay
    this.maxBytes = maxBytes
    this.#ports = ports
  }

  /** The time for which a range has been pending. */
  get rangeMs(): number {
    return this.#endedRangeMs + (this.pendingRanges > 0 ? this.#ports.clock.now() - this.#pendingSinceMs : 0)
  }

  /** @throws SHARD_LIMIT_EXCEEDED */
  get(row: string): Uint8Array | undefined {
    this.#throwIfTimedOut()
    const value = this.overlay.get(row)
    if (this.state !== 'open' || (this.#getBytes += value?.length ?? 0) <= maxGetBytes) return value
    const message = `the rows that it gets have more than ${maxGetBytes} bytes; split it into several calls`
    throw new ShardError('SHARD_LIMIT_EXCEEDED', message)
  }

  /** Ask before the row is validated, which can throw too. */
  takesWrite(): boolean {
    this.#throwIfTimedOut()
    if (this.state === 'returned') this.#reportLate()
    if (this.state !== 'open') return false
    if (this.maxBytes === 0) throw new TypeError('a query cannot write; declare it with shardCommand')
    return true
  }

  write(row: string, value: Uint8Array | undefined): void {
    this.overlay.set(row, value)
    if (this.overlay.bytes > this.maxBytes) throw tooLarge(this.maxBytes)
  }

  emit(label: string, data: Uint8Array): void {
    this.overlay.emit([label, data])
    if (this.overlay.bytes > this.maxBytes) throw tooLarge(this.maxBytes)
  }

  /** Runs `read`, which calls {@link rows} once. */
  range<Result>(read: () => Promise<Result>): Promise<Result> {
    const { promise, resolve } = Promise.withResolvers<Result>()
    if (this.state === 'returned') this.#reportLate()
    if (this.state !== 'open') return promise
    if (this.pendingRanges++ === 0) this.#pendingSinceMs = this.#ports.clock.now()
    const reading = read()
    const end = (): void => {
      if (this.pendingRanges === 1) this.#endedRangeMs = this.rangeMs
      this.pendingRanges -= 1
      if (this.state === 'open') resolve(reading)
    }
    reading.then(end, end)
    // The command may await it later.
    promise.catch(() => undefined)
    return promise
  }

  /** @throws SHARD_LIMIT_EXCEEDED */
  rows(bounds: Bounds, reverse: boolean, limit: number): Promise<Row[]> {
    this.#countRead(rangeOverheadBytes)
    return this.overlay.range(bounds, reverse, limit, ([row, value]) =>
      this.#countRead(Buffer.byteLength(row) + value.length + rowOverheadBytes),
    )
  }

  #countRead(bytes: number): void {
    if ((this.#rangeBytes += bytes) <= maxRangeBytes) return
    const message = `its ranges have more than ${maxRangeBytes} bytes; read them in pages, with limit and gt, and one call for each`
    throw new ShardError('SHARD_LIMIT_EXCEEDED', message)
  }

  /** This stops the run. Its promise has a handler. */
  #throwIfTimedOut(): void {
    if (this.state === 'timed out') throw new Error(`${this.#name} uses tx after it has timed out`)
  }

  #reportLate(): void {
    const message = `${this.#name} uses tx after it has returned, which has no effect; await each promise`
    this.#ports.metrics.add('shard_command_errors', 1)
    this.#ports.report(new ProcedureError(this.#name, 'SHARD_COMMAND_FAILED', message))
  }
}

export function tooLarge(maxBytes: number): ShardError {
  return new ShardError(
    'SHARD_LIMIT_EXCEEDED',
    `its writes, events and result take more than ${maxBytes} bytes`,
  )
}
