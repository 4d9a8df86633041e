import { errorCode, sleep } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import { isBelowMinimum, rooms, takesCopyReports } from '@quorate/controller/internal'
import { splitBatches } from '@quorate/kafka-protocol'
import type { DataHost } from '../../broker-data.ts'
import type { CopyRoom } from '../failures/copy-room.ts'
import type { Replica } from '../replicas/replica.ts'
import { visitAll } from '../../serial.ts'
import { type Answer, AnswerKind } from './replica-fetch-api.ts'

/** What {@link BalancerCopies} works with. */
export interface BalancerCopiesOptions extends Pick<
  DataHost,
  'brokerEpoch' | 'brokerId' | 'clock' | 'logger' | 'store'
> {
  readonly room: CopyRoom
  readonly replicas: () => Iterable<Replica>
}

const intervalMs = 1_000
/** Each denial is an entry in the audit log, so a denied report is repeated this seldom unless a copy lacks room. */
const deniedIntervalMs = 60_000
/** The size of the logs is summed so seldom that it reads this many in an interval. */
const logsInInterval = 2_000
/** The limit of a report. */
const maxReported = 1_000

/** Keeps the balancer's copies to this broker from filling its disk, and tells the controller how they are doing. */
export class BalancerCopies {
  readonly #options: BalancerCopiesOptions
  /** The high watermark of each copy's last answer. */
  readonly #copies = new Map<Replica, number>()
  #intervalsToCount = 0
  /** Whether the last report that the controller has accepted names copies. */
  #hasReportedCopies = false

  constructor(options: BalancerCopiesOptions) {
    this.#options = options
  }

  /**
   * Passes as much of an answer to `apply` as there is room for. A leader that waits for this follower answers with a high
   * watermark at its position, so producers never wait for a paused copy.
   *
   * @returns `paused` if there is room for nothing, and otherwise the result of `apply`
   */
  async admit(
    replica: Replica,
    answer: Answer,
    apply: (admitted: Answer) => Promise<boolean>,
  ): Promise<boolean | 'paused'> {
    const { room } = this.#options
    const mayPause = answer.fetchOffset < answer.highWatermark && this.#mayPause(replica)
    const records = firstBatches(answer.records, mayPause ? this.#spareFor(replica) : Infinity)
    if (answer.kind === AnswerKind.records) this.#copies.set(replica, answer.highWatermark)
    room.admitted(records.length)
    const isApplied = await apply({ ...answer, records }).finally(() => room.written(records.length))
    return isApplied && records.length === 0 && answer.records.length > 0 ? 'paused' : isApplied
  }

  /** Whether a replica must wait for room. */
  isPaused(replica: Replica): boolean {
    return this.#spareFor(replica) <= 0 && this.#lagOf(replica) > 0 && this.#mayPause(replica)
  }

  /** Sums the sizes of the logs. */
  async count(): Promise<void> {
    let bytes = 0
    let logs = 0
    await visitAll(this.#options.replicas(), ({ log }) => {
      if (!log.isReleased) bytes += log.stored?.sizeBytes ?? 0
      logs += 1
    })
    this.#options.room.counted(bytes)
    this.#intervalsToCount = logs / logsInInterval
  }

  /** Counts in a cluster with a balancer until the signal aborts, and then rejects with its reason. */
  async keepCounting(signal: AbortSignal): Promise<never> {
    const { clock, store } = this.#options
    for (;;) {
      await sleep(clock, intervalMs, signal)
      for (const replica of this.#copies.keys()) if (!replica.isBalancerCopy) this.#copies.delete(replica)
      // The copies of a balancer whose stored status is from release 0.11 continue, although it takes no reports.
      const isNeeded = this.#copies.size > 0 || takesCopyReports(store.image)
      if (--this.#intervalsToCount <= 0 && isNeeded) await this.count()
    }
  }

  /** Reports until the signal aborts, and then rejects with its reason. */
  async keepReporting(signal: AbortSignal): Promise<never> {
    const { clock, logger } = this.#options
    let deniedMs = -Infinity
    for (;;) {
      await sleep(clock, intervalMs, signal)
      if (clock.now() - deniedMs < deniedIntervalMs && !this.#hasPausedCopy()) continue
      deniedMs = -Infinity
      await raceSignal(this.#report(), signal).catch((err: unknown) => {
        signal.throwIfAborted()
        const code = errorCode(err)
        if (code === 'STORE_NOT_AUTHORIZED') deniedMs = clock.now()
        // An authorization may deny the command, which costs nothing while there is room.
        if (code === 'STORE_NOT_AUTHORIZED' && this.#hasPausedCopy())
          logger.warn(
            { code, err },
            'cannot tell the balancer that a copy lacks room, so it gets no other target; allow reportBalancerCopies for brokers',
          )
        // The life cycle reports an absent controller and a lost registration.
        else logger.debug({ code, err }, "cannot report the balancer's copies to the controller, retrying")
      })
    }
  }

  async #report(): Promise<void> {
    const { brokerId, store } = this.#options
    const brokerEpoch = this.#options.brokerEpoch()
    if (brokerEpoch === undefined || !takesCopyReports(store.image)) return
    const { room = null } = this.#options.room
    const copies = this.#running()
      .slice(0, maxReported)
      .map((replica) => ({
        topicId: replica.partition.topicId,
        partitionId: replica.partition.partitionId,
        lag: this.#lagOf(replica),
        bytes: Math.ceil(replica.log.stored?.sizeBytes ?? 0),
        isPaused: this.isPaused(replica),
      }))
    const known = rooms.get(store.image, brokerId)
    const spareBytes = room?.spareBytes ?? Infinity
    const isKnown =
      known === undefined
        ? spareBytes > 0
        : spareBytes <= known.neededBytes && known.isLow === spareBytes <= 0
    if (isKnown && copies.length === 0 && !this.#hasReportedCopies) return
    await store.execute.reportBalancerCopies?.({ brokerId, brokerEpoch, room, copies })
    this.#hasReportedCopies = copies.length > 0
  }

  /** A copy that will not fit waits for the earlier ones that will. Otherwise several would share the last room, and none would end. */
  #spareFor(replica: Replica): number {
    const spareBytes = this.#options.room.room?.spareBytes ?? Infinity
    let reservedBytes = 0
    for (const other of this.#running()) {
      const { stored, startOffset, endOffset } = other.log
      const restBytes = (this.#lagOf(other) * (stored?.sizeBytes ?? 0)) / Math.max(1, endOffset - startOffset)
      const fits = reservedBytes + restBytes <= spareBytes
      if (other === replica) return fits || reservedBytes === 0 ? spareBytes - reservedBytes : 0
      if (fits) reservedBytes += restBytes
    }
    return spareBytes - reservedBytes
  }

  #hasPausedCopy(): boolean {
    return this.#running().some((each) => this.isPaused(each))
  }

  #running(): Replica[] {
    return [...this.#copies.keys()].filter(({ log }) => !log.isReleased)
  }

  #lagOf(replica: Replica): number {
    return Math.max(0, (this.#copies.get(replica) ?? 0) - replica.log.endOffset)
  }

  /** Below the minimum, the partition refuses writes until a copy has caught up. This is the leader's rule. */
  #mayPause(replica: Replica): boolean {
    return replica.isBalancerCopy && !isBelowMinimum(replica.partition, replica.config.minInsyncReplicas)
  }
}

/** The batches that begin within `bytes`. The last one uses the room up, so the broker reports that it has none. */
function firstBatches(records: Uint8Array, bytes: number): Uint8Array {
  if (records.length <= bytes) return records
  let end = 0
  try {
    for (const batch of splitBatches(records)) if (end < bytes) end += batch.length
  } catch {
    // Applying them reports the invalid answer.
    return records
  }
  return records.subarray(0, end)
}
