import { defer } from '@quorate/base/internal'
import type { LogDatabase, Operation } from '../database.ts'
import { isUnobserved } from './level.ts'

/** The size up to which LevelDB itself groups writes. */
const maxGroupBytes = 1024 * 1024

type Write = (database: LogDatabase, operations: Operation[]) => Promise<void>

/** The writes that wait for the next batch. */
interface Group {
  readonly writes: Operation[][]
  bytes: number
  readonly written: Promise<void>
}

/**
 * Group commit for the logs of one root database: the writes of one tick share a batch.
 *
 * Separate batches would cost a sync each, and each would have to wait for the outcome of the others. Overlapping writes
 * resolve together, so logs that write again at once do so in the same tick. No write waits longer, because the caller may
 * close the database.
 */
export class SharedBatches {
  readonly #root: LogDatabase
  readonly #write: Write
  #inFlight = 0
  #waiting: Group | undefined
  /** The last group had several writes, whose callers may all write again in one tick. */
  #wasShared = false

  constructor(root: LogDatabase, write: Write) {
    this.#root = root
    this.#write = write
  }

  /** Writes to the root or to a sublevel. The writes of one batch succeed or fail together. */
  write(database: LogDatabase, operations: Operation[]): Promise<void> {
    if (!isUnobserved(database, this.#root)) return this.#write(database, operations)
    if (this.#inFlight === 0 && this.#waiting === undefined && !this.#wasShared)
      return this.#start(database, operations)
    const bytes = operations.reduce((sum, each) => sum + sizeOf(each), this.#waiting?.bytes ?? 0)
    if (bytes > maxGroupBytes) return this.#write(database, operations)
    const group = (this.#waiting ??= { writes: [], bytes: 0, written: this.#writeWaiting() })
    group.bytes = bytes
    group.writes.push(
      database === this.#root ? operations : operations.map((each) => ({ ...each, sublevel: database })),
    )
    return group.written
  }

  async #writeWaiting(): Promise<void> {
    // The callers that were just answered may have more to write.
    await new Promise<void>((resolve) => defer.tick(resolve))
    const { writes } = this.#waiting!
    this.#waiting = undefined
    this.#wasShared = writes.length > 1
    await this.#start(this.#root, writes.flat())
  }

  #start(database: LogDatabase, operations: Operation[]): Promise<void> {
    const writing = this.#write(database, operations)
    const end = (): void => void (this.#inFlight -= 1)
    this.#inFlight += 1
    writing.then(end, end)
    return writing
  }
}

function sizeOf(operation: Operation): number {
  return operation.key.length + (operation.type === 'put' ? operation.value.length : 0)
}
