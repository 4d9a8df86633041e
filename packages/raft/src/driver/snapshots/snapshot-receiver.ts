import type { Logger, SnapshotId, Snapshots, SnapshotWriter } from '@quorate/base'
import type { SnapshotChunk } from '../../messages.ts'
import type { CoreLoop } from '../core-loop.ts'
import { createSnapshot, findSnapshot, votersOf } from './stored-snapshots.ts'

/**
 * Stores the chunks of one incoming snapshot and reports the progress. A partial snapshot survives a change of connection or
 * leader, but not a restart.
 */
export class SnapshotReceiver {
  readonly #snapshots: Snapshots
  readonly #logger: Logger
  readonly #loop: CoreLoop
  #writer: SnapshotWriter | undefined
  /** The queue of operations. It settles after the last one. */
  #work: Promise<void> = Promise.resolve()
  #isStopped = false

  constructor(snapshots: Snapshots, logger: Logger, loop: CoreLoop) {
    this.#snapshots = snapshots
    this.#logger = logger
    this.#loop = loop
  }

  /** Prepares to receive `snapshotId`, in place of any other. It may be on the disk already. */
  receive(snapshotId: SnapshotId): void {
    this.#enqueue(snapshotId, async () => {
      await this.#giveUp()
      if (findSnapshot(this.#snapshots, snapshotId) !== undefined) await this.#complete(snapshotId)
      else this.#loop.step({ type: 'snapshot-stored', snapshotId, position: 0 })
    })
  }

  /** Stores a chunk. After the last one, it verifies and completes the snapshot. */
  store({ snapshotId, bytes, totalBytes, checksum, timestampMs }: SnapshotChunk): void {
    this.#enqueue(snapshotId, async () => {
      this.#writer ??= await createSnapshot(this.#snapshots, { ...snapshotId, timestampMs })
      await this.#writer.write(bytes)
      const position = this.#writer.bytes
      if (position < totalBytes) return this.#loop.step({ type: 'snapshot-stored', snapshotId, position })
      await this.#writer.finish({ bytes: totalBytes, checksum })
      this.#writer = undefined
      await this.#complete(snapshotId)
    })
  }

  /** Discards the incoming snapshot. */
  drop(): void {
    this.#work = this.#work.then(() => this.#giveUp())
  }

  /** Discards the incoming snapshot, and waits for that. */
  stop(): Promise<void> {
    this.#isStopped = true
    this.drop()
    return this.#work
  }

  /** A snapshot's voters take effect as soon as it replaces the log. */
  async #complete(snapshotId: SnapshotId): Promise<void> {
    this.#loop.step({
      type: 'snapshot-complete',
      snapshotId,
      named: await votersOf(this.#snapshots, snapshotId),
    })
  }

  #enqueue(snapshotId: SnapshotId, task: () => Promise<void>): void {
    this.#work = this.#work
      .then(() => (this.#isStopped ? undefined : task()))
      .catch(async (error: unknown) => {
        this.#logger.warn({ err: error, ...snapshotId }, 'a snapshot could not be received')
        await this.#giveUp()
        this.#loop.step({ type: 'snapshot-refused', snapshotId })
      })
  }

  async #giveUp(): Promise<void> {
    const writer = this.#writer
    this.#writer = undefined
    await writer?.close()
  }
}
