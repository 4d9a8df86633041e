/** The event store beside hand-written SQLite and UmaDB, by CPU time, and then beside Emmett's own stores, by rate. */
import { besideEmmett } from './event-store/emmett.ts'
import { orders } from './event-store/orders/rows.ts'
import type { Benchmark } from './table.ts'

export const benchmark: Benchmark = async function* (options) {
  yield* orders(options)
  yield* besideEmmett(options)
}
