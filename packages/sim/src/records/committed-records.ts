import type { Fetched } from '@quorate/broker'
import { readRecords } from '@quorate/kafka-protocol'
import { check } from '../checks/violation.ts'

/** A record of the workload. Its value is `producer:sequence`. */
export interface Sent {
  readonly key: string
  readonly value: string
}

/** What clients have learned to be committed in one partition, from acknowledgements and from fetches. */
export class CommittedRecords {
  /** The offset after the last known record. */
  endOffset = 0
  /** An unclean election may have lost records, so nothing is checked any more. */
  isUnclean = false
  readonly #name: string
  readonly #isCompacted: boolean
  readonly #records = new Map<number, Sent>()
  readonly #offsets = new Map<string, number>()

  constructor(name: string, isCompacted: boolean) {
    this.#name = name
    this.#isCompacted = isCompacted
  }

  /** @throws Violation */
  learn(offset: number, record: Sent): void {
    if (this.isUnclean) return
    const { value } = record
    const known = this.#records.get(offset)?.value ?? value
    check(
      known === value,
      'committed records do not change',
      () => `${this.#name} has ${known} and ${value} at ${offset}`,
    )
    const first = this.#offsets.get(value) ?? offset
    check(
      first === offset,
      'no record is duplicated',
      () => `${this.#name} has ${value} at ${first} and ${offset}`,
    )
    const [producer, sequence] = value.split(':')
    const before = this.#offsets.get(`${producer}:${Number(sequence) - 1}`) ?? -1
    const after = this.#offsets.get(`${producer}:${Number(sequence) + 1}`) ?? Infinity
    check(
      before < offset && offset < after,
      'records keep their order',
      () => `${this.#name} has ${value} at ${offset}, not between ${before} and ${after}`,
    )
    this.#records.set(offset, record)
    this.#offsets.set(value, offset)
    this.endOffset = Math.max(this.endOffset, offset + 1)
  }

  /** A consumer received `fetched` for `fetchOffset`. @throws Violation */
  consumed(fetchOffset: number, { batches, logEndOffset }: Pick<Fetched, 'batches' | 'logEndOffset'>): void {
    const records = decode(batches)
    for (const [offset, record] of records) this.learn(offset, record)
    const lastOffset = [...records.keys()].at(-1) ?? -1
    // Compaction may have replaced a record by one that this response does not reach.
    if (this.isUnclean || (this.#isCompacted && lastOffset + 1 < logEndOffset)) return
    const latest = new Map(Array.from(records, ([offset, { key }]) => [key, offset]))
    for (let offset = fetchOffset; offset < lastOffset; offset++) {
      const known = this.#records.get(offset)
      const isReplaced = this.#isCompacted && (known === undefined || (latest.get(known.key) ?? -1) > offset)
      check(
        records.has(offset) || isReplaced,
        'no committed record is lost',
        () => `${this.#name} skips offset ${offset}`,
      )
    }
  }

  /** A replica that may be elected holds `batches` for the committed offsets from `from` to `to`. @throws Violation */
  heldBy(brokerId: number, from: number, to: number, batches: readonly Uint8Array[]): void {
    const records = decode(batches)
    for (let offset = from; offset < to && !this.isUnclean; offset++) {
      const [held, known] = [records.get(offset)?.value, this.#records.get(offset)?.value]
      const mayBeCompacted = this.#isCompacted && held === undefined && batches.length > 0
      check(
        known === undefined || held === known || mayBeCompacted,
        'no committed record is lost',
        () => `broker ${brokerId} may lead ${this.#name}, but has ${held} and not ${known} at ${offset}`,
      )
    }
  }
}

function decode(batches: readonly Uint8Array[]): Map<number, Sent> {
  const records = batches.flatMap((batch) => readRecords(batch))
  return new Map(
    records.map(({ offset, key, value }) => [offset, { key: String(key), value: String(value) }]),
  )
}
