import type { Offset } from '@quorate/base'
import { check } from '../checks/violation.ts'
import type { Reach } from '../reach.ts'
import type { CommittedChange } from './committed-changes.ts'
import type { ErasureModel } from './erasure-model.ts'

export const consumerName = 'echo'

/** A serial model of the commands that read entities, and of the consumer of their events. Every check throws a `Violation`. */
export class EntityModel {
  /** The processes that have started the consumer. */
  processes = 0
  /** Whether handlers stall and fail. With a backlog, their stalls would outlast the time for a recovery. */
  hasFaults = true
  readonly #reach: Reach
  readonly #erasures: ErasureModel
  /** The offsets of the events that the consumer has yet to commit. */
  readonly #due: Offset[] = []
  /** Pairs of a process and the holder under which it has committed. */
  readonly #holders = new Map<number, number>()
  #holder = 0

  /** @param erasures - gets each change first */
  constructor(reach: Reach, erasures: ErasureModel) {
    this.#reach = reach
    this.#erasures = erasures
  }

  get missing(): string | undefined {
    return this.#due.length === 0 ? undefined : `the consumer lacks the event at ${this.#due[0]}`
  }

  onCommitted({ records, offset: before }: CommittedChange): void {
    for (const [index, record] of records.entries()) {
      if (record.type === 'tallied') this.#tallied(record.data, before + index + 1)
      if (record.type === 'echoed') this.#echoed(record.data)
      if (record.type !== '.system' || record.key !== `consumer:${consumerName}`) continue
      const { holder } = record.value as { readonly holder: number }
      if (this.#holder !== 0 && holder !== this.#holder) this.#reach.consumersTakenOver += 1
      this.#holder = holder
    }
  }

  /** A node at offset `from` or later has loaded a dossier, and is now at `until`. */
  loaded(person: number, digest: number, from: Offset, until: Offset): void {
    const offsets = Array.from({ length: until - from + 1 }, (_, index) => from + index)
    check(
      offsets.some((offset) => this.#erasures.dossierOf(person, offset) === digest),
      'an entity has every earlier event',
      () => `person ${person} never had the digest ${digest} between ${from} and ${until}`,
    )
    this.#reach.entitiesLoaded += 1
  }

  #tallied({ person, digest }: { readonly person: number; readonly digest: number }, offset: Offset): void {
    const expected = this.#erasures.dossierOf(person, offset)
    check(
      digest === expected,
      'an entity has every earlier event',
      () => `the command at ${offset} read ${digest} for person ${person}, not ${expected}`,
    )
    this.#due.push(offset)
    this.#reach.entitiesDecided += 1
  }

  #echoed({ of, by }: { readonly of: Offset; readonly by: number }): void {
    const due = this.#due.shift()
    check(of === due, 'a consumer commits each event once', () => `process ${by} committed ${of}, not ${due}`)
    const other = [...this.#holders].find(
      ([process, holder]) => (process === by) !== (holder === this.#holder),
    )
    check(
      other === undefined,
      'only its holder commits a consumer',
      () => `process ${by} committed ${of} under holder ${this.#holder}, and ${other?.join(' under ')}`,
    )
    this.#holders.set(by, this.#holder)
    this.#reach.eventsConsumed += 1
  }
}
