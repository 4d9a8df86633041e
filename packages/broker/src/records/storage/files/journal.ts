/**
 * The journal has two files. One is current and takes the groups; the other is being covered by a checkpoint, or is free.
 *
 * - A write starts only when the one before it is durable, so only the last group can be incomplete. After a failed write there is no
 *   further one.
 * - A file is reused only after a checkpoint has covered all its groups. Until then it has the only durable copy of their changes.
 * - A log has at most one change in flight. The catalog knows a log's progress by one sequence number, which a group's changes share.
 * - A seal is an empty group after a quiet tick. It shows that the group before it was complete.
 * - The current file fills in step with the checkpoint of the other, so a slow disk delays many writes a little, and none for long.
 * - A wipe has each file zeroed after its next checkpoint, and switches files as soon as the other is free, so that deleted records do
 *   not stay in a quiet journal. No write waits for it.
 */
import { join } from 'node:path'
import { afterOthers, assertInvariant } from '@quorate/base/internal'
import type { CatalogPlace } from './catalog.ts'
import { Progress } from './checkpoints.ts'
import { byteLengthOf, type DiskFile } from './disk.ts'
import { isShortage } from './disk-errors.ts'
import { changeBytes, dataBytes, encodeGroup, groupOverheadBytes } from './journal-format.ts'
import { Entry } from './layout.ts'
import type { Change } from './log-state.ts'
import type { JournalEnd, TornGroup } from './replay.ts'
import type { WaitTime } from './wait-time.ts'

/** What a journal works with. */
export interface JournalContext extends CatalogPlace {
  readonly marker: Uint8Array
  /** The size of a file with the changes of few logs, and with those of many. */
  readonly fileBytes: number
  readonly maxFileBytes: number
  /** The number of logs that the next checkpoint will have. */
  readonly changedLogs: () => number
  /** Whether the catalog needs nothing of the file that is not current at the start. */
  readonly isOtherFree: boolean
  /** Makes the changes before a sequence number durable outside the journal, or returns false. It must not wait for the journal. */
  readonly checkpoint: (sequence: number, progress: Progress) => Promise<boolean>
  readonly waitTime: WaitTime
  /** A group with changes has become durable. */
  readonly onGroup: (sequence: number) => void
  /** Receives a failure, and returns the error for the callers. After any but a shortage, the journal is not used again. */
  readonly explain: (error: unknown) => Error
}

interface Request {
  readonly change: Change
  readonly bytes: number
  readonly onDurable: (sequence: number) => Promise<void> | undefined
  readonly resolve: (applied: Promise<void> | undefined) => void
  readonly reject: (error: Error) => void
}

interface JournalFile {
  readonly handle: DiskFile
  /** What is allocated. A write within it changes no metadata, which makes its sync cheap, and needs no free space. */
  byteLength: number
  /** Only zeros follow. */
  usedBytes: number
  isWipeDue: boolean
}

/** A running checkpoint of the other file. */
interface Freeing {
  readonly done: Promise<void>
  readonly progress: Progress
  /** The position in the current file at which it began. */
  readonly from: number
}

const maxGroupBytes = 4 * 1024 * 1024
const maxGrowthSteps = 4
const sectorBytes = 4096
/** The share of its room that the current file may fill ahead of the checkpoint, so that a burst does not wait. */
const headStart = 1 / 4

/**
 * Makes the changes of all logs durable, with one synced write for all that arrived during the last one. It fills its two files in
 * turn, and reuses a file after a checkpoint has covered it.
 */
export class Journal {
  nextSequence: number
  readonly #context: JournalContext
  readonly #files: readonly JournalFile[]
  #current: number
  #position: number
  /** The sequence number at which the current file starts. */
  #firstSequence: number
  #isOtherFree: boolean
  #freeing: Freeing | undefined
  #hasTakenBatches = false
  #queue: Request[] = []
  /** The ids of the logs in the queue or in the current write. */
  readonly #inFlight = new Set<number>()
  #failure: Error | undefined
  #writing: Promise<void> | undefined
  #scratch: Buffer = Buffer.alloc(0)
  #wantsWipe = false
  #wantsSeal = false
  /** Whether the last group holds changes, and whether it was written since the last tick. */
  #last: 'empty' | 'new' | 'old' = 'empty'

  private constructor(context: JournalContext, files: readonly JournalFile[], end: JournalEnd) {
    this.#context = context
    this.#files = files
    this.#current = end.file
    this.#isOtherFree = context.isOtherFree
    this.#position = end.position
    this.#firstSequence = end.firstSequence
    this.nextSequence = end.nextSequence
  }

  /** Opens the files, or creates them, and continues at `end`. Erase its torn group before the first change. */
  static async open(context: JournalContext, end: JournalEnd): Promise<Journal> {
    const { path, disk } = context
    const files: JournalFile[] = []
    const journal = new Journal(context, files, end)
    try {
      for (const name of Entry.journals) {
        const handle = await disk.open(join(path, name), 'synced')
        const file = { handle, byteLength: 0, usedBytes: 0, isWipeDue: false }
        files.push(file)
        file.usedBytes = file.byteLength = await file.handle.size()
        await file.handle.sync()
        await journal.#allocate(file, 1)
      }
      await disk.syncDirectory(path)
      // The replay may have read the last group from the page cache, after its write was interrupted or had failed.
      if (end.last) await files[end.file]!.handle.write(end.position - end.last.length, [end.last])
      return journal
    } catch (error) {
      await journal.close()
      throw error
    }
  }

  /** Makes an incomplete group unrecognizable, so that its sequence number can be used again. */
  erase({ file, position }: TornGroup): Promise<void> {
    return this.#files[file]!.handle.write(position, [Buffer.alloc(this.#context.marker.length)])
  }

  /**
   * Writes a change, and calls `onDurable` before any later checkpoint starts.
   *
   * @returns what `onDurable` returns
   */
  commit(change: Change, onDurable: Request['onDurable']): Promise<void> {
    assertInvariant(!this.#inFlight.has(change.id), 'a log has at most one change in flight')
    this.#inFlight.add(change.id)
    return new Promise((resolve, reject) => {
      this.#queue.push({ change, bytes: changeBytes(change), onDurable, resolve, reject })
      this.#wake()
    })
  }

  /** After a quiet tick, writes an empty group. Damage to the last group would look like an interrupted write. */
  tick(): void {
    if (this.#last === 'new') this.#last = 'old'
    else if (this.#last === 'old') {
      this.#wantsSeal = true
      this.#wake()
    }
  }

  /** Ends the current file and overwrites it with zeros, so that deleted records do not stay in a quiet journal. */
  wipe(): void {
    for (const file of this.#files) file.isWipeDue = file.usedBytes > 0
    this.#wantsWipe = this.#files.some(({ isWipeDue }) => isWipeDue)
    if (!this.#wantsWipe) return
    if (this.#isOtherFree) this.#wake()
    else this.#free()
  }

  /** Writes an empty group now, if it fits. Call it while the journal is idle. */
  async seal(): Promise<void> {
    const fits = sealPosition(this.#position) + groupOverheadBytes <= this.#files[this.#current]!.byteLength
    if (fits && this.#failure === undefined) await this.#writeGroup([])
  }

  /** Whether a restart would find both files. */
  async hasNames(): Promise<boolean> {
    return (await Promise.all(this.#files.map(({ handle }) => handle.hasName()))).every(Boolean)
  }

  /** Drops a wipe that has not begun, and waits for the writes that have. */
  async finishWrites(): Promise<void> {
    this.#wantsWipe = false
    while (this.#writing !== undefined) await this.#writing
  }

  /** The same, and waits for the checkpoint too. */
  async idle(): Promise<void> {
    await this.finishWrites()
    // A failure has been reported to `explain`.
    await this.#freeing?.done.catch(() => undefined)
  }

  async close(): Promise<void> {
    await this.idle()
    for (const { handle } of this.#files) await handle[Symbol.asyncDispose]()
  }

  get #canWipe(): boolean {
    return this.#wantsWipe && this.#isOtherFree
  }

  /** The size at which the current file is full. A checkpoint costs more with every log, so many logs get more room between two. */
  get #limit(): number {
    const { fileBytes, maxFileBytes, changedLogs, tuning } = this.#context
    const logs = Math.max(this.#freeing?.progress.total ?? 0, changedLogs())
    return Math.min(fileBytes + logs * tuning.journalBytesPerLog, maxFileBytes)
  }

  #wake(): void {
    this.#writing ??= this.#run()
  }

  async #run(): Promise<void> {
    do {
      // The requests of this turn of the event loop share a sync.
      await afterOthers()
      const requests = this.#take()
      try {
        if (this.#failure !== undefined) throw this.#failure
        await this.#write(requests)
      } catch (error) {
        const reason = this.#context.explain(error)
        if (!isShortage(error)) this.#failure = reason
        for (const { change, reject } of requests) {
          this.#inFlight.delete(change.id)
          reject(reason)
        }
      }
    } while (this.#queue.length > 0 || (this.#canWipe && this.#failure === undefined))
    this.#writing = undefined
  }

  #take(): Request[] {
    let count = 0
    for (let bytes = 0; count < this.#queue.length && bytes < maxGroupBytes;)
      bytes += this.#queue[count++]!.bytes
    return this.#queue.splice(0, count)
  }

  async #write(all: readonly Request[]): Promise<void> {
    const { fileBytes, tuning, waitTime } = this.#context
    if (!this.#hasTakenBatches && all.some(({ change }) => change.batches.length > 0)) {
      this.#hasTakenBatches = true
      // It resumes the checkpoint of the last process. Any earlier, its syncs would delay the opening of the logs.
      if (!this.#isOtherFree) this.#free()
    }
    const paced = all.length > 0 ? this.#pace() : undefined
    if (paced !== undefined) await waitTime.during(paced)
    // Batches leave the end of a file free, so that deletions can be recorded on a full disk.
    const neededBytes = groupBytes(all) + tuning.journalStepBytes / 2
    const endBytes = Math.min(this.#files[this.#current]!.byteLength, fileBytes)
    const hasRoom = !this.#canWipe && this.#position + neededBytes <= endBytes
    const requests = hasRoom
      ? all
      : await this.#makeRoom(neededBytes).then(
          () => all,
          (error: unknown) => this.#fitting(all, error),
        )
    const isSeal =
      this.#wantsSeal &&
      this.#position > 0 &&
      all.length === 0 &&
      this.#position + neededBytes <= this.#files[this.#current]!.byteLength
    this.#wantsSeal = false
    if (requests.length > 0 || isSeal) await this.#writeGroup(requests)
  }

  /** A promise while the current file is further than the checkpoint of the other allows. */
  #pace(): Promise<void> | undefined {
    if (this.#freeing === undefined) return undefined
    const { progress, from } = this.#freeing
    const filled = Math.min(1, (this.#position - from) / Math.max(1, this.#limit - from))
    return progress.reached((filled - headStart) / (1 - headStart))
  }

  async #writeGroup(requests: readonly Request[]): Promise<void> {
    const { marker } = this.#context
    const isSeal = requests.length === 0
    if (isSeal) this.#position = sealPosition(this.#position)
    const file = this.#files[this.#current]!
    const changes = requests.map(({ change }) => change)
    const sequence = this.nextSequence
    const pieces = encodeGroup(
      marker,
      { sequence, fileBytes: file.byteLength },
      changes,
      this.#scratchFor(changes),
    )
    // The outcome is unknown, whatever the error says.
    await file.handle.write(this.#position, pieces).catch((cause: unknown) => {
      throw new Error(`cannot write the journal: ${(cause as Error).message}`, { cause })
    })
    this.nextSequence++
    this.#position += byteLengthOf(pieces)
    file.usedBytes = Math.max(file.usedBytes, this.#position)
    this.#last = isSeal ? 'empty' : 'new'
    if (!isSeal) this.#context.onGroup(sequence)
    for (const { change, onDurable, resolve } of requests) {
      this.#inFlight.delete(change.id)
      resolve(onDurable(sequence))
    }
  }

  /** The requests that can be written although the journal cannot grow. It rejects the others. */
  #fitting(requests: readonly Request[], error: unknown): Request[] {
    if (!isShortage(error)) throw error
    const reason = this.#context.explain(error)
    let room = this.#files[this.#current]!.byteLength - this.#position - 2 * groupOverheadBytes
    return requests.filter(({ change, bytes, reject }) => {
      const fits = change.batches.length === 0 && bytes <= room
      if (fits) room -= bytes
      else {
        this.#inFlight.delete(change.id)
        reject(reason)
      }
      return fits
    })
  }

  async #makeRoom(bytes: number): Promise<void> {
    const exceeds = (limit: number): boolean => this.#position > 0 && this.#position + bytes > limit
    // After a failure, no checkpoint may be running.
    if (!this.#isOtherFree && exceeds(this.#context.fileBytes)) this.#free()
    if (this.#canWipe || exceeds(this.#limit)) await this.#switchFile()
    await this.#allocate(this.#files[this.#current]!, this.#position + bytes).catch(
      async (error: unknown) => {
        if (!isShortage(error) || this.#position === 0) throw error
        await this.#switchFile()
        await this.#allocate(this.#files[this.#current]!, bytes)
      },
    )
  }

  async #switchFile(): Promise<void> {
    if (!this.#isOtherFree) await this.#context.waitTime.during(this.#free().done)
    assertInvariant(this.#isOtherFree, 'a file is reused only after a complete checkpoint')
    this.#isOtherFree = this.#wantsWipe = false
    this.#current = 1 - this.#current
    this.#position = 0
    this.#firstSequence = this.nextSequence
    this.#free()
  }

  /** Begins the checkpoint of the other file, unless it is running. */
  #free(): Freeing {
    if (this.#freeing !== undefined) return this.#freeing
    const progress = new Progress()
    const done = this.#cover(this.#files[1 - this.#current]!, progress)
    done.catch(this.#context.explain)
    return (this.#freeing = { done, progress, from: this.#position })
  }

  async #cover(file: JournalFile, progress: Progress): Promise<void> {
    try {
      if (!(await this.#context.checkpoint(this.#firstSequence, progress))) return
      if (file.isWipeDue) {
        await this.#fill(file, 0, file.usedBytes)
        file.usedBytes = 0
        file.isWipeDue = false
      }
      this.#isOtherFree = true
      if (this.#wantsWipe) this.#wake()
    } finally {
      this.#freeing = undefined
    }
  }

  /** Grows a file to at least `bytes`. */
  async #allocate(file: JournalFile, bytes: number): Promise<void> {
    const step = this.#context.tuning.journalStepBytes
    if (Math.max(bytes, step) <= file.byteLength) return
    const doubled = Math.min(file.byteLength + Math.min(file.byteLength, maxGrowthSteps * step), this.#limit)
    const byteLength = Math.max(Math.ceil(bytes / step) * step, doubled)
    try {
      await this.#fill(file, file.byteLength, byteLength)
    } catch (error) {
      await file.handle.truncate(file.byteLength)
      throw error
    }
    file.byteLength = byteLength
  }

  async #fill({ handle }: JournalFile, from: number, to: number): Promise<void> {
    const zeros = Buffer.alloc(Math.min(to - from, maxGroupBytes))
    for (let at = from; at < to; at += zeros.length) await handle.write(at, [zeros.subarray(0, to - at)])
  }

  #scratchFor(changes: readonly Change[]): Buffer {
    const bytes = changes.reduce((sum, change) => sum + dataBytes(change), 0)
    if (bytes > 2 * maxGroupBytes) return Buffer.allocUnsafeSlow(bytes)
    if (bytes > this.#scratch.length)
      this.#scratch = Buffer.allocUnsafeSlow(Math.min(2 * bytes, 2 * maxGroupBytes))
    return this.#scratch
  }
}

/** One damaged sector must not take the last changes together with the evidence of them. */
function sealPosition(position: number): number {
  return Math.ceil(position / sectorBytes) * sectorBytes
}

function groupBytes(requests: readonly Request[]): number {
  return requests.reduce((sum, { bytes }) => sum + bytes, groupOverheadBytes)
}
