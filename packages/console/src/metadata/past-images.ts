import type { Logger } from '@quorate/base'
import { type Controller, controller, type ControllerImage, emptyImage } from '@quorate/controller'
import { type RecordOf, type StateMachine, stateMachineOf, type Store, StoreError } from '@quorate/store'

/** An image and its offset. */
export interface Checkpoint {
  readonly offset: number
  readonly image: ControllerImage
}

const maxCheckpoints = 12
const minRecordsBetween = 1_000
/** A few milliseconds of folding. */
const recordsInFold = 500

/**
 * Rebuilds past images: it folds the log's records onto a checkpoint. A checkpoint is an image that this node once had, and shares
 * every unchanged row with the current one.
 */
export class PastImages {
  readonly #store: Store<Controller>
  readonly #logger: Logger
  #machine: StateMachine<Controller> | undefined
  /** Oldest first. */
  #checkpoints: Checkpoint[] = []
  #raftStart: number | undefined
  #logStart: Promise<number> | undefined

  constructor(store: Store<Controller>, logger: Logger) {
    this.#store = store
    this.#logger = logger
    this.#raftStart = store.members.view().startOffset
  }

  /** Takes a checkpoint if enough has changed, and drops those that the log no longer reaches. Call it regularly. */
  sample(): void {
    const last = this.#checkpoints.at(-1)
    if (last === undefined || this.#store.offset - last.offset >= minRecordsBetween) this.#add()
    if (this.#store.members.view().startOffset !== this.#raftStart)
      this.firstImage().catch((err: unknown) =>
        this.#logger.warn({ err }, 'cannot find the start of the metadata log'),
      )
  }

  /** The offset after which the log has every record. */
  logStart(): Promise<number> {
    const { startOffset } = this.#store.members.view()
    if (startOffset !== this.#raftStart) this.#logStart = undefined
    this.#raftStart = startOffset
    return (this.#logStart ??= this.#findLogStart().catch((error: unknown) => {
      this.#logStart = undefined
      throw error
    }))
  }

  /** The first offset whose image can be rebuilt. */
  async firstImage(): Promise<number> {
    const start = await this.logStart()
    this.#checkpoints = this.#checkpoints.filter(({ offset }) => offset >= start)
    if (this.#checkpoints.length === 0) this.#add()
    return start === 0 ? 0 : this.#checkpoints[0]!.offset
  }

  /** The latest checkpoint at or before `offset`. */
  before(offset: number): Checkpoint {
    return this.#checkpoints.findLast((one) => one.offset <= offset) ?? { offset: 0, image: emptyImage() }
  }

  /** The image at `until`. `pause` is awaited between slices of the work. @throws STORE_HISTORY_GONE */
  async advance(from: Checkpoint, until: number, pause: () => Promise<void>): Promise<Checkpoint> {
    const machine = (this.#machine ??= stateMachineOf<Controller>(controller))
    let { image } = from
    const records: RecordOf<Controller>[] = []
    for await (const { record } of this.#store.history({ after: from.offset, until })) {
      if (records.push(record) < recordsInFold) continue
      image = machine.fold(image, records.splice(0))
      await pause()
    }
    return { offset: until, image: machine.fold(image, records) }
  }

  async #findLogStart(): Promise<number> {
    try {
      await this.#store.history({ until: 1 })[Symbol.asyncIterator]().next()
      return 0
    } catch (error) {
      if (error instanceof StoreError && error.code === 'STORE_HISTORY_GONE')
        return Number(error.details['offset'])
      throw error
    }
  }

  /** When there are too many, it drops the one that leaves the smallest gap for its age. Recent offsets then stay cheap to reach. */
  #add(): void {
    const { offset, image } = this.#store
    const all = this.#checkpoints
    if (all.push({ offset, image }) <= maxCheckpoints) return
    const gaps = all.slice(2).map((next, at) => (next.offset - all[at]!.offset) / (offset - all[at]!.offset))
    all.splice(1 + gaps.indexOf(Math.min(...gaps)), 1)
  }
}
