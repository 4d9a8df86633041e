import { encodedBytes } from '@quorate/base'
import type { Clock } from '@quorate/base'
import type { Admission } from '../disk/disk-space.ts'
import type { HighWater } from '../recovery/high-water.ts'
import { closedError, failedError, outdatedError } from '../refusals.ts'
import type { Opener } from '../sharing/opener.ts'
import type { Volume } from '../volume/volume.ts'
import type { EncodeBuffers } from './encode-buffers.ts'
import type { Entry, Part } from './entry.ts'
import { PayloadBuffer } from './payload-buffer.ts'
import { QueueRoom } from './queue-room.ts'
import { isForCaller } from './request.ts'
import type { VolumeDisk } from './volume-disk.ts'
import { WritePlan } from './write-plan.ts'
import { WriteQueue } from './write-queue.ts'
import type { WriteLimits } from './write-queue.ts'
import type { WriterMeter } from './writer-meter.ts'

/** How much may wait, and how much of it one write may carry. */
export interface WriterLimits extends WriteLimits {
  /** Bytes that may wait or be in flight. */
  readonly maxQueueBytes: number
}

/** Dependencies of a {@link GroupWriter}. */
export interface WriterParts {
  readonly volume: Volume
  readonly disk: VolumeDisk
  /** Present in a caller's database. */
  readonly opener: Opener | undefined
  readonly limits: WriterLimits
  readonly buffers: EncodeBuffers
  readonly clock: Clock
  /** Without it, batches are written until the disk is full. */
  readonly admission: Admission | undefined
  readonly highWater: HighWater | undefined
  readonly meter: WriterMeter | undefined
  readonly events: WriterEvents
}

/** What the writer reports to its owner. */
interface WriterEvents {
  /** A write is durable and visible. */
  committed(plan: WritePlan): void
  /** A full segment was sealed. */
  sealed(): void
  /** Batches were refused for lack of disk space. */
  refused(): void
  failed(failure: Error): void
}

/** A write whose callers have not been answered yet. */
interface GroupWrite {
  readonly entries: readonly Entry[]
  readonly plan: WritePlan
  /** The high-water mark that it carries, if it carries a vote. */
  mark: number
}

interface Task {
  readonly run: () => Promise<void>
  readonly resolve: () => void
  readonly reject: (reason: unknown) => void
}

/**
 * The only writer of a volume. It performs one write at a time, and requests that arrive meanwhile share the next (group
 * commit). Under load the next write is encoded while one is in flight, but it starts only when that one is durable, so
 * a crash never leaves a hole.
 *
 * Requests keep their order. The first failed write is final: it and all later requests of every log reject with LOG_FAILED.
 */
export class GroupWriter {
  readonly #parts: WriterParts
  readonly #room: QueueRoom
  readonly #payloads = new PayloadBuffer()
  readonly #queue: WriteQueue
  readonly #tasks: Task[] = []
  #running: Promise<void> | undefined
  #hasLock = false
  #closed = false
  #failure: Error | undefined

  constructor(parts: WriterParts) {
    this.#parts = parts
    this.#room = new QueueRoom(parts.limits.maxQueueBytes)
    this.#queue = new WriteQueue(parts.limits, (entry, reason) => {
      this.#leave(entry)
      entry.reject(reason)
    })
  }

  /** Nothing waits and nothing is in flight. */
  get idle(): boolean {
    return this.#running === undefined
  }

  get failure(): Error | undefined {
    return this.#failure
  }

  /**
   * Queues `entry` and copies its payloads.
   *
   * @throws LOG_FAILED, LOG_CLOSED, LOG_QUEUE_FULL, LOG_BATCH_TOO_LARGE, LOG_DISK_FULL, or the signal's reason
   */
  submit(entry: Entry): void {
    this.#checkOpen()
    entry.signal?.throwIfAborted()
    const { bytes, batchCount } = entry.size
    // Votes, truncations and everything that frees space are accepted on a full disk.
    if (batchCount > 0) this.#admit(bytes)
    this.#room.enter(bytes)
    this.#copyPayloads(entry)
    if (entry.others !== undefined) for (const part of entry.others) this.#copyPayloads(part)
    this.#parts.meter?.submitted(entry)
    this.#queue.push(entry)
    this.#running ??= this.#run()
  }

  /** Runs `task` between two writes, when everything that was planned is durable. @throws LOG_FAILED, LOG_CLOSED */
  exclusive(task: () => Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#checkOpen()
      this.#tasks.push({ run: task, resolve, reject })
      this.#running ??= this.#run()
    })
  }

  /** Refuses further requests, and waits until the earlier ones are settled. */
  async close(): Promise<void> {
    this.#closed = true
    await this.#running
  }

  /** Refuses further requests and rejects those that wait. A write in flight still completes. */
  fail(cause: unknown): Error {
    return this.#failure ?? this.#stop(failedError(cause, this.#parts.opener !== undefined))
  }

  #stop(failure: Error): Error {
    this.#failure = failure
    this.#parts.events.failed(failure)
    this.#parts.meter?.failed()
    this.#reject(this.#queue.takeAll(), failure)
    for (const { reject } of this.#tasks.splice(0)) reject(failure)
    return failure
  }

  #admit(bytes: number): void {
    try {
      this.#parts.admission?.admit(bytes)
    } catch (error) {
      this.#parts.events.refused()
      throw error
    }
  }

  #checkOpen(): void {
    if (this.#failure !== undefined) throw this.#failure
    if (this.#closed) throw closedError()
  }

  #copyPayloads(part: Part): void {
    const { batches } = part
    if (batches === undefined || batches.length === 0) return
    part.contents = this.#payloads.take(batches, encodedBytes(batches))
    part.batches = undefined
  }

  async #run(): Promise<void> {
    // Calls from the same tick share a write.
    await Promise.resolve()
    const { volume, disk, events, opener } = this.#parts
    const writes: GroupWrite[] = []
    try {
      while (!this.#queue.isEmpty || this.#tasks.length > 0) {
        if (opener !== undefined && this.#hasChanges) {
          this.#hasLock = opener.tryLock() || (await opener.lock(volume))
          if (!this.#hasLock) this.#refuseOutdated()
        }
        if (volume.isFull && this.#hasChanges) {
          await disk.seal()
          events.sealed()
        }
        const task = this.#tasks.shift()
        if (task !== undefined) await this.#runTask(task)
        if (!this.#queue.isEmpty) {
          const planning = this.#plan(writes, true)
          if (planning !== undefined) await planning
          await this.#perform(writes)
        }
        this.#unlock()
      }
    } catch (error) {
      const failure = this.fail(error)
      for (const { entries } of writes) this.#reject(entries, failure)
      this.#unlock()
    }
    this.#running = undefined
  }

  get #hasChanges(): boolean {
    return this.#tasks.length > 0 || this.#queue.hasChanges
  }

  /** Whether the next write may be planned while one is in flight. */
  get #mayPlanAhead(): boolean {
    const { volume, opener } = this.#parts
    if (this.#tasks.length > 0 || volume.isFull) return false
    return opener === undefined || (this.#hasLock && !opener.isContended)
  }

  #unlock(): void {
    if (this.#hasLock) this.#parts.opener!.unlock()
    this.#hasLock = false
  }

  /** Rejects everything that waits. Refused housekeeping does not fail a log whose caller only reads. */
  #refuseOutdated(): void {
    const error = outdatedError()
    const entries = this.#queue.takeAll()
    this.#reject(entries, error)
    for (const { reject } of this.#tasks.splice(0)) reject(error)
    if (entries.some(isForCaller)) this.#stop(error)
  }

  async #runTask({ run, resolve, reject }: Task): Promise<void> {
    try {
      await run()
      resolve()
    } catch (error) {
      reject(this.#parts.disk.failure === undefined ? error : this.fail(error))
    }
  }

  /**
   * Performs the only write of `writes`, and then as many full writes as wait. Each is planned while the previous one is
   * in flight, and its callers are answered while the next one is, so the disk waits for neither.
   */
  async #perform(writes: GroupWrite[]): Promise<void> {
    let syncing = this.#start(writes[0]!)
    for (;;) {
      if (this.#queue.isFull && this.#mayPlanAhead) await this.#plan(writes, false)
      await syncing
      const done = writes[0]!
      const next = writes[1]
      this.#parts.meter?.synced(done.plan.accepted)
      if (next !== undefined) syncing = this.#start(next)
      this.#settle(done)
      writes.shift()
      if (next === undefined) return
      // The callers that were just answered may have more to write.
      await Promise.resolve()
    }
  }

  /** Plans the next write and adds it to `writes`. It returns a promise only if that requires a read. */
  #plan(writes: GroupWrite[], canRead: boolean): Promise<void> | undefined {
    const { volume, buffers, clock } = this.#parts
    const plan = new WritePlan(volume, buffers, clock.wallTime())
    const write = { entries: this.#queue.take({ canRead }), plan, mark: 0 }
    writes.push(write)
    const building = plan.build(write.entries)
    if (building !== undefined) return building.then(() => this.#planned(write))
    this.#planned(write)
    return undefined
  }

  #planned(write: GroupWrite): void {
    const { volume, highWater } = this.#parts
    const { plan } = write
    this.#payloads.release(this.#queue.oldestContents)
    if (plan.votes === undefined || highWater === undefined) return
    plan.operations.push(volume.putMark())
    write.mark = volume.mark
  }

  #start(write: GroupWrite): Promise<void> {
    const syncing = this.#write(write)
    // It may fail while the next write is planned, before it is awaited.
    syncing.catch(() => {})
    return syncing
  }

  #write({ plan: { operations, votes, accepted }, mark }: GroupWrite): Promise<void> {
    if (operations.length === 0) return Promise.resolve()
    const { admission, meter, disk, highWater, opener } = this.#parts
    admission?.refresh()
    meter?.started()
    const stored = disk.write(operations, opener !== undefined && accepted.some(isForCaller))
    if (votes === undefined || highWater === undefined) return stored
    // A vote is acknowledged only when it is in both places.
    return highWater.record(mark, votes, stored).catch(async (error: unknown) => {
      // The database write must have ended too, and if it failed, its error is the cause.
      await stored
      throw error
    })
  }

  #settle({ entries, plan }: GroupWrite): void {
    plan.commit()
    this.#parts.events.committed(plan)
    for (const { resolve, result } of plan.accepted) resolve(result)
    for (const entry of entries) this.#leave(entry)
  }

  #reject(entries: readonly Entry[], failure: Error): void {
    for (const entry of entries) {
      this.#leave(entry)
      entry.reject(failure)
    }
  }

  #leave({ size }: Entry): void {
    this.#room.leave(size.bytes)
    this.#parts.meter?.left(size.bytes)
  }
}
