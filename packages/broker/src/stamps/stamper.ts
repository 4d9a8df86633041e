import { type Cancel, type Clock, errorCode, type Logger, type Random } from '@quorate/base'
import { randomId, within } from '@quorate/base/internal'
import type { ControllerChannel } from '../controller-channel.ts'
import type { BrokerErrorCode } from '../errors.ts'
import { isUnknownCommand } from '../older-controller.ts'
import { Serial } from '../serial.ts'
import {
  type DiskHistory,
  isOutdated,
  type StampingProcess,
  stampOf,
  withChange,
  withProcess,
} from './stamps.ts'

/** What a {@link Stamper} needs from its broker. */
export interface StamperOptions {
  readonly brokerId: number
  readonly brokerEpoch: () => number | undefined
  readonly store: Pick<ControllerChannel, 'execute'>
  /** Milliseconds from a change to its stamp. */
  readonly sessionTimeoutMs: number
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

/**
 * Gives a disk the first stamp of the claiming process. The caller stores `history`. It follows `earlier`, which is `found`, unless that
 * is an older copy and so starts as another disk.
 */
export type BeginStamps = (found: DiskHistory, hasData: boolean) => Record<'earlier' | 'history', DiskHistory>

/** A closing broker waits this long for the controller to record its last stamp. */
const lastStampMs = 500

/** Stamps a disk after it has changed, and has the controller record that. No write waits for it. */
export class Stamper {
  readonly #options: StamperOptions
  readonly #write: (history: DiskHistory) => Promise<void>
  readonly #writes = new Serial()
  /** Undefined until the disk is claimed. A write may have failed, so it can be ahead of the disk. */
  #history: DiskHistory | undefined
  /** Set while a stamp is due. */
  #cancel: Cancel | undefined
  #hasChanged = false
  #isFailing = false
  #isClosed = false

  /** @param write - resolves once the disk has `history`, durably */
  constructor(options: StamperOptions, write: (history: DiskHistory) => Promise<void>) {
    this.#options = options
    this.#write = write
  }

  /** Runs a claim of the disk, while no stamp is written. If it succeeds, later stamps continue the history that it has begun. */
  claim<Result>(process: StampingProcess, run: (begin: BeginStamps) => Promise<Result>): Promise<Result> {
    return this.#writes.run(async () => {
      let history = this.#history
      const result = await run((found, hasData) => {
        const earlier = isOutdated(found, process) ? this.#asCopy(found) : found
        history = withProcess(earlier, process, hasData)
        return { earlier, history }
      })
      this.#history = history
      return result
    })
  }

  /** Call it after each change that may be durable. */
  readonly changed = (): void => {
    this.#hasChanged = true
    this.#schedule()
  }

  /** Resolves when the claims and stamps so far have ended. */
  idle(): Promise<void> {
    return this.#writes.idle()
  }

  /** Resolves when the disk is no longer written to. The next process may then take it. */
  async close(isOrderly: boolean): Promise<void> {
    const last = isOrderly && this.#cancel !== undefined ? this.#stamp() : undefined
    this.#isClosed = true
    this.#cancel?.()
    await this.#writes.idle()
    if (last !== undefined) await within(this.#options.clock, lastStampMs, last)
  }

  #asCopy({ id }: DiskHistory): DiskHistory {
    const code: BrokerErrorCode = 'BROKER_DISK_OUTDATED'
    this.#options.logger.warn(
      { code, diskId: id },
      'this disk is an older copy, so its replicas lead only after they have caught up, or by an unclean election; if the current disk exists, start the broker on that one',
    )
    return { id: randomId(this.#options.random), isCopy: true, stamps: [] }
  }

  #schedule(): void {
    if (this.#cancel !== undefined || this.#isClosed || this.#history === undefined) return
    const { clock, sessionTimeoutMs } = this.#options
    this.#cancel = clock.setTimer(sessionTimeoutMs, () => {
      this.#cancel = undefined
      void this.#stamp()
    })
  }

  async #stamp(): Promise<void> {
    const { brokerId, brokerEpoch, store, logger } = this.#options
    try {
      const disk = stampOf(await this.#writes.run(() => this.#durable()))
      await store.execute.stampDisk?.({ brokerId, brokerEpoch: brokerEpoch() ?? -1, disk })
      this.#isFailing = false
    } catch (err) {
      // Its next registration has the stamp.
      if (errorCode(err) === 'STALE_BROKER_EPOCH') return
      this.#schedule()
      if (this.#isFailing || isUnknownCommand(err)) return
      this.#isFailing = true
      logger.warn(
        { code: errorCode(err), err },
        'cannot stamp the disk, so a recent copy of it would go undetected',
      )
    }
  }

  /** A stamp that only the controller has missed needs no second write. */
  async #durable(): Promise<DiskHistory> {
    if (!this.#hasChanged) return this.#history!
    this.#hasChanged = false
    const history = (this.#history = withChange(this.#history!))
    try {
      await this.#write(history)
    } catch (error) {
      this.#hasChanged = true
      throw error
    }
    return history
  }
}
