import { type Batch, nextOffset, type Offset } from '@quorate/base'
import { encodeBatch } from '@quorate/kafka-protocol'
import type {
  PartitionLog,
  PartitionStorage,
} from '../../packages/broker/src/records/storage/partition-log.ts'
import { type Random, seededRandom } from '../random.ts'

/** What a log holds. The first batch can begin before the start offset. */
export interface Contents {
  readonly startOffset: Offset
  readonly endOffset: Offset
  readonly batches: readonly Batch[]
  readonly checkpoint: Uint8Array | undefined
}

/** The logs of a slot: the one that it writes to, and one that it has renamed. */
export type Logs = readonly [Contents | undefined, Contents | undefined]

interface Step {
  readonly after: Logs
  readonly run: (
    storage: PartitionStorage,
    log: () => Promise<PartitionLog>,
    close: () => Promise<void>,
  ) => Promise<unknown>
}

/** These steps also work on the storage of version 1, which cannot rename. */
export const stepsBeforeMigration = 30

/** An endless, seeded sequence of changes to one partition, and what they must leave. */
export class Slot {
  /** The number of changes that were acknowledged. */
  steps = 0
  logs: Logs = [undefined, undefined]
  readonly seed: number
  readonly names: readonly [string, string]

  constructor(seed: number, steps = 0) {
    this.seed = seed
    this.names = [`topic${seed}-0`, `topic${seed}-0.damaged`]
    while (this.steps < steps) this.advance()
  }

  /** The logs after the next change. */
  get next(): Logs {
    return this.#step().after
  }

  advance(): void {
    this.logs = this.next
    this.steps++
  }

  copy(): Slot {
    return Object.assign(new Slot(this.seed), { steps: this.steps, logs: this.logs })
  }

  /** Makes changes until `isDone`, which is called before each. `check` can read the open log between them. */
  async run(
    storage: PartitionStorage,
    isDone: () => boolean,
    check?: (log: PartitionLog, contents: Contents) => Promise<void>,
  ): Promise<void> {
    let log: PartitionLog | undefined
    const open = async (): Promise<PartitionLog> => (log ??= await storage.open(this.names[0]))
    const close = async (): Promise<void> => {
      await log?.close()
      log = undefined
    }
    try {
      while (!isDone()) {
        const { after, run } = this.#step()
        await run(storage, open, close)
        this.logs = after
        this.steps++
        if (log !== undefined) await check?.(log, after[0]!)
      }
    } finally {
      await close()
    }
  }

  #step(): Step {
    const random = seededRandom((this.seed * 1_000_003 + this.steps) % 2 ** 31)
    const [[log, renamed], [name, aside]] = [this.logs, this.names]
    if (log === undefined) return { after: [emptyAt(0, undefined), renamed], run: (_, open) => open() }
    if (renamed !== undefined && random.chance(5))
      return { after: [log, undefined], run: (storage) => storage.delete(aside) }
    if (random.chance(1))
      return {
        after: [undefined, renamed],
        run: (storage, _, close) => close().then(() => storage.delete(name)),
      }
    if (renamed === undefined && this.steps >= stepsBeforeMigration && random.chance(1))
      return {
        after: [undefined, log],
        run: (storage, _, close) => close().then(() => storage.rename!(name, aside)),
      }
    const [after, change] = changeOf(log, random)
    return { after: [after, renamed], run: async (_, open) => change(await open()) }
  }
}

function emptyAt(offset: Offset, checkpoint: Uint8Array | undefined): Contents {
  return { startOffset: offset, endOffset: offset, batches: [], checkpoint }
}

function changeOf(before: Contents, random: Random): [Contents, (log: PartitionLog) => Promise<void>] {
  const { startOffset, endOffset, batches } = before
  const checkpoint = Buffer.alloc(random.between(0, 300), random.between(0, 255))
  const kind = random.between(1, 100)
  const index = random.between(0, Math.max(0, batches.length - 1))
  if (kind === 1) {
    const offset = Math.max(0, endOffset + random.between(-50, 50))
    return [emptyAt(offset, checkpoint), (log) => log.reset(offset, checkpoint)]
  }
  if (kind <= 8) return [{ ...before, checkpoint }, (log) => log.write({ checkpoint })]
  if (kind <= 14 && index > 0) {
    const kept = batches.slice(0, Math.max(index, batches.length - random.pick([1, 3, 30])))
    const truncateTo = nextOffset(kept.at(-1)!)
    const added = random.chance(30) ? newBatches(truncateTo, kept.at(-1)!.epoch + 1, random) : []
    const after = {
      ...before,
      batches: [...kept, ...added],
      endOffset: nextOffset(added.at(-1) ?? kept.at(-1)!),
      checkpoint,
    }
    return [after, (log) => log.write({ truncateTo, batches: added, checkpoint })]
  }
  if (kind <= 22 && endOffset - startOffset > 1) {
    const offset = random.between(
      startOffset + 1,
      Math.min(endOffset - 1, startOffset + (batches.length > 80 ? 200 : 20)),
    )
    const after = {
      ...before,
      startOffset: offset,
      batches: batches.filter((batch) => nextOffset(batch) > offset),
    }
    return [after, (log) => log.setStartOffset(offset)]
  }
  if (kind <= 32 && batches.length > 0) {
    const replaced = batches.slice(index, index + random.between(1, 12))
    const compacted = compact(replaced, random)
    return [
      { ...before, batches: batches.toSpliced(index, replaced.length, ...compacted) },
      (log) => log.replace(compacted),
    ]
  }
  const added = newBatches(endOffset, (batches.at(-1)?.epoch ?? 0) + Number(random.chance(10)), random)
  return [
    { ...before, batches: [...batches, ...added], endOffset: nextOffset(added.at(-1)!) },
    (log) => log.write({ batches: added }),
  ]
}

export function newBatches(offset: Offset, epoch: number, random: Random): Batch[] {
  return Array.from({ length: random.between(1, 4) }, () => {
    const count = random.between(1, 5)
    return batchAt((offset += count) - count, count, epoch, random)
  })
}

function batchAt(baseOffset: Offset, count: number, epoch: number, random: Random): Batch {
  const timestampMs = 1_700_000_000_000 + random.between(0, 1_000)
  const value = Buffer.alloc(random.between(0, random.pick([20, 300, 3_000])), `${random.seed()}`)
  const payload = encodeBatch([{ value, timestamp: timestampMs }], {
    baseOffset,
    leaderEpoch: epoch,
    lastOffsetDelta: count - 1,
  })
  return { baseOffset, count, epoch, timestampMs, attributes: 0, payload }
}

/** Keeps some batches, and gives each the offsets of the removed ones before it. */
function compact(batches: readonly Batch[], random: Random): Batch[] {
  const kept: Batch[] = []
  for (const [index, batch] of batches.entries()) {
    if (batches[index + 1]?.epoch === batch.epoch && random.chance(60)) continue
    const baseOffset = kept.length > 0 ? nextOffset(kept.at(-1)!) : batches[0]!.baseOffset
    const rewritten = random.chance(50) ? batch : batchAt(nextOffset(batch) - 1, 1, batch.epoch, random)
    kept.push({ ...rewritten, baseOffset, count: nextOffset(batch) - baseOffset })
  }
  return kept
}
