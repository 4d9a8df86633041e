import { DatabaseSync } from 'node:sqlite'
import { crc32 } from 'node:zlib'
import type { Batch, EpochStart, HardState, LogWrite, RaftLog } from '@quorate/base'

/** Everything but the batches. It is stored as one row of JSON, in the same transaction as they are. */
interface State {
  readonly startOffset: number
  readonly endOffset: number
  readonly epochs: readonly EpochStart[]
  readonly hardState?: HardState | undefined
}

const schema = `
  PRAGMA locking_mode = EXCLUSIVE;
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = FULL;
  CREATE TABLE IF NOT EXISTS state (id INTEGER PRIMARY KEY, json TEXT NOT NULL);
  CREATE TABLE IF NOT EXISTS batches (
    baseOffset INTEGER PRIMARY KEY, count INTEGER, epoch INTEGER, attributes INTEGER, timestampMs INTEGER, payload BLOB, crc INTEGER
  )`

/** A Raft log in one SQLite file. `node:sqlite` is synchronous, so calls take effect in order, and each sync blocks the process. */
export class SqliteLog implements RaftLog {
  // oxlint-disable-next-line typescript/unbound-method -- only compared
  readonly abstentionWrite: RaftLog['write'] = SqliteLog.prototype.write
  readonly #database: DatabaseSync
  #state: State
  #failure: Error | undefined

  constructor(file: string) {
    this.#database = new DatabaseSync(file)
    this.#database.exec(schema)
    const json = this.#database.prepare('SELECT json FROM state').get()?.['json']
    this.#state =
      typeof json === 'string' ? (JSON.parse(json) as State) : { startOffset: 0, endOffset: 0, epochs: [] }
  }

  get startOffset(): number {
    return this.#state.startOffset
  }
  get endOffset(): number {
    return this.#state.endOffset
  }
  get epochs(): readonly EpochStart[] {
    return this.#state.epochs
  }
  get hardState(): HardState | undefined {
    return this.#state.hardState
  }

  async write({
    truncateTo = this.endOffset,
    batches = [],
    hardState = this.hardState,
  }: LogWrite): Promise<void> {
    if (this.#boundary(truncateTo) !== truncateTo)
      throw new RangeError(`offset ${truncateTo} is inside a batch`)
    const epochs = this.epochs.filter(({ startOffset }) => startOffset < truncateTo)
    let endOffset = truncateTo
    for (const { baseOffset, count, epoch } of batches) {
      if (baseOffset !== endOffset)
        throw new RangeError(`a batch at ${baseOffset} cannot follow offset ${endOffset}`)
      if (epoch !== epochs.at(-1)?.epoch) epochs.push({ epoch, startOffset: baseOffset })
      endOffset += count
    }
    this.#commit({ startOffset: this.startOffset, endOffset, epochs, hardState }, () => {
      this.#database.prepare('DELETE FROM batches WHERE baseOffset >= ?').run(truncateTo)
      // SQLite may store an empty payload as NULL.
      const insert = this.#database.prepare("INSERT INTO batches VALUES (?, ?, ?, ?, ?, coalesce(?, x''), ?)")
      for (const batch of batches) insert.run(...headerOf(batch), batch.payload, checksumOf(batch))
    })
  }

  async read(from: number, { maxBytes = 1_048_576 } = {}): Promise<Batch[]> {
    const select = this.#database.prepare('SELECT * FROM batches WHERE baseOffset >= ? ORDER BY baseOffset')
    const batches: Batch[] = []
    let bytes = 0
    for (const row of select.iterate(this.#boundary(from))) {
      const { crc, ...batch } = row as unknown as Batch & { readonly crc: number }
      bytes += batch.payload.length
      if (bytes > maxBytes && batches.length > 0) break
      if (crc !== checksumOf(batch))
        throw new Error(`the batch at offset ${batch.baseOffset} fails its checksum`)
      batches.push(batch)
    }
    return batches
  }

  async deleteBefore(offset: number): Promise<number> {
    const start = this.#boundary(Math.max(offset, this.startOffset))
    const epochs = this.epochs
      .filter((_, i, all) => (all[i + 1]?.startOffset ?? this.endOffset) > start)
      .map(({ epoch, startOffset }) => ({ epoch, startOffset: Math.max(startOffset, start) }))
    this.#dropBefore({ ...this.#state, startOffset: start, epochs })
    return start
  }

  async reset(offset: number): Promise<void> {
    if (offset < this.endOffset) throw new RangeError(`offset ${offset} is before the end of the log`)
    this.#dropBefore({ ...this.#state, startOffset: offset, endOffset: offset, epochs: [] })
  }

  async close(): Promise<void> {
    if (this.#database.isOpen) this.#database.close()
  }

  /** The base offset of the batch that holds `offset`, or the end of the log. */
  #boundary(offset: number): number {
    if (offset < this.startOffset || offset > this.endOffset)
      throw new RangeError(`offset ${offset} is outside the log`)
    if (offset === this.endOffset) return offset
    const select = this.#database.prepare('SELECT max(baseOffset) AS base FROM batches WHERE baseOffset <= ?')
    return select.get(offset)?.['base'] as number
  }

  #dropBefore(state: State): void {
    this.#commit(state, () =>
      this.#database.prepare('DELETE FROM batches WHERE baseOffset < ?').run(state.startOffset),
    )
  }

  #commit(state: State, change: () => unknown): void {
    if (this.#failure !== undefined) throw this.#failure
    try {
      this.#database.exec('BEGIN')
      change()
      this.#database.prepare('REPLACE INTO state VALUES (1, ?)').run(JSON.stringify(state))
      this.#database.exec('COMMIT')
    } catch (cause) {
      // After a failed sync, what is on the disk is unknown until the log is reopened.
      this.#failure = new Error('a write failed, and the log accepts no more', { cause })
      throw this.#failure
    }
    this.#state = state
  }
}

function headerOf({ baseOffset, count, epoch, attributes, timestampMs }: Batch): number[] {
  return [baseOffset, count, epoch, attributes, timestampMs]
}

function checksumOf(batch: Batch): number {
  return crc32(Buffer.concat([Buffer.from(headerOf(batch).join()), batch.payload]))
}
