import type { Offset } from '@quorate/base'
import { check } from '../checks/violation.ts'
import type { Monitor } from '../cluster/monitor.ts'
import type { CommittedChange } from '../store/committed-changes.ts'
import { ConsumerState } from '../store/consumer-state.ts'
import type { Plan } from './plan.ts'

/** An event that the consumer must handle. */
export interface Task {
  readonly offset: Offset
  readonly id: number
  /** The true time at which it was committed, plus the delay of its deadline. */
  readonly dueMs: number
}

/** A serial model of the one consumer of a run. Every check throws a `Violation`. */
export class TaskModel {
  readonly state: ConsumerState
  /** The tasks that have had no effect yet, parked or not, in order. */
  readonly open = new Map<Offset, Task>()
  readonly all = new Map<Offset, Task>()
  readonly #plan: Plan
  readonly #monitor: Monitor

  constructor(plan: Plan, monitor: Monitor) {
    this.#plan = plan
    this.#monitor = monitor
    this.state = new ConsumerState(plan.name)
  }

  /** The open tasks that wait for no operator: they are not parked, and not after one of their key that is parked or `isStuck`. */
  owed(isStuck: (task: Task) => boolean = () => false): Task[] {
    const blocked = new Set<number>()
    // A hung call can have its effect after its event is parked. That event still blocks its key.
    return [...this.all.values()].filter((task) => {
      const lane = this.#plan.mode === 'key' ? this.#plan.keyOf(task.id) : task.id
      const isOpen = this.open.has(task.offset)
      if (this.state.parked.includes(task.offset) || (isOpen && isStuck(task))) blocked.add(lane)
      return isOpen && !blocked.has(lane)
    })
  }

  onCommitted(change: CommittedChange): void {
    this.state.onCommitted(change)
    for (const [index, record] of change.records.entries()) {
      if (record.type === 'confided') this.#add(change.offset + index + 1, record.data.id)
      if (record.type !== 'worked') continue
      const { offsets, dueMs, nowMs } = record.data
      check(
        nowMs >= dueMs,
        'no deadline comes early',
        () => `${offsets.join()}: at ${nowMs}, due at ${dueMs}`,
      )
      for (const offset of offsets) {
        check(
          this.open.has(offset),
          'a consumer commits each event once',
          () => `the event at ${offset} was handled before`,
        )
        this.onEffect(offset)
      }
    }
  }

  /** The handler has had its effect. One outside the store may be repeated. */
  onEffect(offset: Offset): void {
    const task = this.open.get(offset)
    if (task === undefined) return
    const blocker = [...this.open.values()].find((other) => other === task || this.#mustPrecede(other, task))
    check(
      blocker === task,
      'a consumer keeps the order of each key',
      () => `with ${this.#plan.mode}, the event at ${offset} was handled before that at ${blocker?.offset}`,
    )
    this.open.delete(offset)
  }

  #add(offset: Offset, id: number): void {
    const task = { offset, id, dueMs: this.#monitor.nowMs + this.#plan.delayOf(id) }
    this.all.set(offset, task)
    this.open.set(offset, task)
  }

  #mustPrecede(earlier: Task, later: Task): boolean {
    const { mode, isScheduled, keyOf } = this.#plan
    if (isScheduled) return mode === 'key' && keyOf(earlier.id) === keyOf(later.id)
    return ![earlier, later].some(({ offset }) => this.state.parked.includes(offset))
  }
}
