import { Durations } from './durations.ts'
import { overdueMs } from './options.ts'

/** Moves wait this long for a broker on which no replica catches up, before they are planned without it. */
const patienceMs = 30_000

/** Finds the brokers whose room for copies is taken by replicas that do not catch up. */
export class BusyBrokers {
  ids: readonly number[] = []
  readonly #waits = new Durations<number>()

  /** @param awaited - the brokers that a move waits for */
  update(awaited: Iterable<number>, isStuck: (brokerId: number) => boolean, up: number): void {
    const stuck = [...new Set([...this.ids, ...awaited])].filter(isStuck)
    this.#waits.update(stuck, up)
    this.ids = stuck.filter((id) => this.#waits.of(id) >= patienceMs)
  }

  get stall(): string | undefined {
    const id = this.ids.find((each) => this.#waits.of(each) >= overdueMs)
    if (id === undefined) return undefined
    return `broker ${id} receives no copies, because none of its lagging replicas has caught up for ${overdueMs / 60_000} minutes; check that broker, or drain it`
  }
}
