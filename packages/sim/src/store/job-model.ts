import type { Offset } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import { check } from '../checks/violation.ts'
import type { Reach } from '../reach.ts'
import type { CommittedChange } from './committed-changes.ts'
import { ConsumerState } from './consumer-state.ts'

export const jobsName = 'jobs'

const modes = ['batch', 'key', 'key', 'dueAt', 'dueAt in batches'] as const

/** An event about people. The first of them is its key. */
interface Job {
  readonly isMaskable: boolean
  /** Empty once it is masked. It then joins the order of another key at an unknown moment. */
  people: readonly number[]
}

/** The fields that the model reads of a consumer's rows. */
interface SystemRow {
  readonly parked?: readonly Offset[]
  readonly startedAt: Offset
  readonly floor: Offset
}

/** A serial model of the consumer that has options, and of its management. Every check throws a `Violation`. */
export class JobModel {
  /** The options of this run. */
  readonly mode: (typeof modes)[number]
  readonly state = new ConsumerState(jobsName)
  /** How often the consumer was moved or removed. */
  resets = 0
  /** No process starts it unless the history has every event. */
  isStarted = false
  readonly #reach: Reach
  /** The events that were not erased, by offset. */
  readonly #all = new Map<Offset, Job>()
  /** Those that are still to be handled, parked or not, in order. */
  #open = new Set<Offset>()
  #parked: ReadonlySet<Offset> = new Set()
  #startedAt: Offset | undefined

  constructor(reach: Reach, random: SeededRandom, mode: JobModel['mode'] = random.pick(modes)) {
    this.#reach = reach
    this.mode = mode
  }

  get missing(): string | undefined {
    const [first] = this.#open
    return first === undefined || !this.isStarted
      ? undefined
      : `the consumer with ${this.mode} lacks the event at ${first}`
  }

  onCommitted(change: CommittedChange): void {
    const { records, offset: before } = change
    this.state.onCommitted(change)
    let position: Offset | undefined
    for (const [index, record] of records.entries()) {
      if (record.type === 'confided' || record.type === 'owed') {
        this.#all.set(before + index + 1, { isMaskable: record.type === 'owed', people: record.data.people })
        this.#open.add(before + index + 1)
      } else if (record.type === 'forgot') this.#forgot(record.data.person)
      else if (record.type === 'worked') this.#worked(record.data)
      if (record.type !== '.system') continue
      const row = (record.value ?? undefined) as SystemRow | undefined
      if (record.key === `parked:${jobsName}`) this.#parks(row?.parked ?? [], position)
      if (record.key === `consumer:${jobsName}` && row === undefined) this.#restart((position = 0))
      if (record.key !== `queries:${jobsName}` || row === undefined) continue
      // Only a seek, and the creation of the name, change this field.
      if (this.#startedAt !== row.startedAt) this.#restart((position = row.floor))
      this.#startedAt = row.startedAt
    }
  }

  /** `list` has shown `position`, and the consumer was not moved since the call. */
  listed(position: Offset): void {
    const first = [...this.#open].find((offset) => !this.#parked.has(offset))
    check(
      (first ?? Infinity) > position,
      'a position passes only finished events',
      () => `the position is ${position}, and the event at ${first} is not handled`,
    )
  }

  #restart(position: Offset): void {
    const isOpen = (offset: Offset): boolean =>
      offset > position || (this.#parked.has(offset) && this.#open.has(offset))
    this.#open = new Set([...this.#all.keys()].filter(isOpen))
    this.resets += 1
  }

  /** An event that is no longer parked was handled or discarded, unless the same change restarts at an earlier `position`. */
  #parks(offsets: readonly Offset[], position: Offset = Infinity): void {
    const parked = new Set(offsets)
    for (const offset of this.#parked)
      if (!parked.has(offset) && offset <= position) this.#open.delete(offset)
    this.#reach.eventsParked += Math.max(0, parked.size - this.#parked.size)
    this.#parked = parked
  }

  #forgot(person: number): void {
    for (const [offset, job] of this.#all) {
      if (!job.people.includes(person)) continue
      job.people = []
      if (job.isMaskable) continue
      this.#all.delete(offset)
      this.#open.delete(offset)
    }
  }

  #worked({ offsets, dueMs, nowMs }: { offsets: readonly Offset[]; dueMs: number; nowMs: number }): void {
    check(nowMs >= dueMs, 'no deadline comes early', () => `${offsets.join()}: at ${nowMs}, due at ${dueMs}`)
    for (const offset of offsets) {
      check(
        this.#open.has(offset),
        'a consumer commits each event once',
        () => `the event at ${offset} was handled, discarded or erased before`,
      )
      const earlier = [...this.#open].filter((each) => each < offset)
      const blocker = earlier.find((each) => this.#mustPrecede(each, offset))
      check(
        blocker === undefined,
        'a consumer keeps the order of each key',
        () => `with ${this.mode}, the event at ${offset} was handled before that at ${blocker}`,
      )
      this.#open.delete(offset)
      this.#reach.keysOvertaken += Number(this.mode === 'key' && earlier.length > 0)
    }
    this.#reach.batchesConsumed += Number(offsets.length > 1)
    this.#reach.deadlinesMet += Number(dueMs > 0)
  }

  #mustPrecede(earlier: Offset, later: Offset): boolean {
    if (this.mode === 'batch') return !this.#parked.has(earlier) && !this.#parked.has(later)
    const [one, other] = [earlier, later].map((offset) => this.#all.get(offset)!.people[0])
    return this.mode === 'key' && one !== undefined && one === other
  }
}
