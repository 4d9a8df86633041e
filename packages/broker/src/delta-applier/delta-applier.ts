import {
  checkedOptions,
  type Clock,
  fields,
  integer,
  list,
  systemClock,
  withDefault,
  withMethods,
} from '@quorate/base'
import { type ControllerImage, deltaBetween, emptyImage, imageOffset } from '@quorate/controller/fold'
import { BrokerError, errorMessage } from '../errors.ts'
import { Serial } from '../serial.ts'
import { type BrokerDeltaRows, localChanges } from './local-changes.ts'
import type { DeltaPublisher, LocalChanges } from './publisher.ts'

/** Options of {@link createDeltaApplier}. */
export interface DeltaApplierOptions {
  /** The broker whose partitions and configs are published. */
  readonly brokerId: number
  /** Called in this order; each finishes before the next starts. */
  readonly publishers: readonly DeltaPublisher[]
  /** Used to yield to the event loop during a large delta. @default the system clock */
  readonly clock?: Clock
}

/** Turns metadata deltas into one broker's local changes. Calls run one at a time, in call order. */
export interface DeltaApplier {
  /** The number of records in the last image that every publisher has accepted; 0 at first. */
  readonly offset: number
  /** That image; the empty image at first. */
  readonly image: ControllerImage
  /**
   * Publishes a delta from `foldRecords` or `deltaBetween`. The cost follows the size of the delta. A delta that overlaps
   * what is already applied publishes only its new part.
   *
   * @returns false for a repeated delta, which is ignored
   * @throws BROKER_DELTA_GAP if the delta starts after `offset`; BROKER_PUBLISH_FAILED; the signal's reason. `offset` is
   *   unchanged in each case
   */
  applyDelta(
    delta: BrokerDeltaRows & { readonly fromOffset: number },
    options?: { readonly signal?: AbortSignal },
  ): Promise<boolean>
  /**
   * Publishes a full image, for a broker that is new or has missed deltas. Publishers that have seen an earlier image
   * receive only the difference, deleted partitions included.
   *
   * @returns false for an image that is not newer than the current one, which is ignored
   * @throws BROKER_PUBLISH_FAILED; the signal's reason. `offset` is unchanged in both cases
   */
  applyImage(image: ControllerImage, options?: { readonly signal?: AbortSignal }): Promise<boolean>
}

/**
 * Creates the delta applier of one broker. It needs no running broker, store, disk or network.
 *
 * @throws TypeError for invalid options
 */
export function createDeltaApplier(options: DeltaApplierOptions): DeltaApplier {
  const checks = fields({
    brokerId: integer(0, 2 ** 31 - 1),
    publishers: list(withMethods<DeltaPublisher>('publish')),
    clock: withDefault(withMethods<Clock>('setTimer'), systemClock),
  })
  const { brokerId, publishers, clock } = checkedOptions('createDeltaApplier', checks, options)
  const names = publishers.map(({ name }) => name)
  if (names.some((name, index) => typeof name !== 'string' || names.indexOf(name) !== index))
    throw new TypeError(
      `createDeltaApplier: each publisher needs a unique name, got ${JSON.stringify(names)}`,
    )
  return new OrderedApplier(brokerId, [...publishers], clock)
}

const neverAborted = new AbortController().signal

class OrderedApplier implements DeltaApplier {
  readonly #brokerId: number
  readonly #clock: Clock
  /** The last image that each publisher accepted. After a failure, the earlier publishers are ahead of the others. */
  readonly #accepted: Map<DeltaPublisher, ControllerImage | undefined>
  #image: ControllerImage | undefined
  readonly #calls = new Serial()

  constructor(brokerId: number, publishers: readonly DeltaPublisher[], clock: Clock) {
    this.#brokerId = brokerId
    this.#clock = clock
    this.#accepted = new Map(publishers.map((publisher) => [publisher, undefined]))
  }

  get image(): ControllerImage {
    return this.#image ?? emptyImage()
  }

  get offset(): number {
    return imageOffset(this.image)
  }

  applyDelta(
    delta: BrokerDeltaRows & { readonly fromOffset: number },
    { signal = neverAborted }: { readonly signal?: AbortSignal } = {},
  ): Promise<boolean> {
    return this.#calls.run(async () => {
      const { offset } = this
      const { fromOffset, image } = delta
      if (fromOffset <= offset) return this.#apply(image, fromOffset === offset ? delta : undefined, signal)
      const message = `the delta starts at offset ${fromOffset}, but the applier is at ${offset}; apply the missing deltas or a full image`
      throw new BrokerError('BROKER_DELTA_GAP', message, { offset, fromOffset })
    })
  }

  applyImage(
    image: ControllerImage,
    { signal = neverAborted }: { readonly signal?: AbortSignal } = {},
  ): Promise<boolean> {
    return this.#calls.run(() => this.#apply(image, undefined, signal))
  }

  /** `delta`, if given, leads from the current image to `image`. */
  async #apply(
    image: ControllerImage,
    delta: BrokerDeltaRows | undefined,
    signal: AbortSignal,
  ): Promise<boolean> {
    const offset = imageOffset(image)
    if (this.#image !== undefined && offset <= this.offset) return false
    const turns = { clock: this.#clock, signal }
    const changesSince = new Map<ControllerImage, Omit<LocalChanges, 'offset' | 'reset'>>()
    for (const [publisher, accepted] of this.#accepted) {
      signal.throwIfAborted()
      if (accepted !== undefined && imageOffset(accepted) >= offset) continue
      // A starting node shows an empty image and then its whole snapshot: a scan costs a tenth of that delta.
      const scans = publisher.scansImage === true && (accepted?.partitions.size ?? 0) === 0
      const previous = (scans ? undefined : accepted) ?? emptyImage()
      let changes = scans ? undefined : changesSince.get(previous)
      if (changes === undefined) {
        const rows = delta !== undefined && previous === this.image ? delta : deltaBetween(previous, image)
        const wanted = scans ? { image, configs: rows.configs, partitions: [] } : rows
        changes = await localChanges(this.#brokerId, previous, wanted, turns)
        if (!scans) changesSince.set(previous, changes)
      }
      await publish(publisher, { ...changes, offset, reset: scans || accepted === undefined }, signal)
      this.#accepted.set(publisher, image)
    }
    this.#image = image
    return true
  }
}

async function publish(publisher: DeltaPublisher, changes: LocalChanges, signal: AbortSignal): Promise<void> {
  try {
    await publisher.publish(changes, { signal })
  } catch (cause) {
    signal.throwIfAborted()
    const [{ name }, { offset }] = [publisher, changes]
    const message = `publisher '${name}' failed at offset ${offset}: ${errorMessage(cause)}`
    throw new BrokerError('BROKER_PUBLISH_FAILED', message, { publisher: name, offset }, { cause })
  }
}
