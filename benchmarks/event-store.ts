/** The event store beside hand-written SQLite and UmaDB, by CPU time, and then beside Emmett's own stores, by rate. Another checkout replaces them all. */
import { besideEmmett } from './event-store/emmett.ts'
import { orders, ordersBesideRelease } from './event-store/orders/rows.ts'
import type { Benchmark } from './table.ts'

export const benchmark: Benchmark = async function* (options) {
  for (const rows of options.release === undefined ? [orders, besideEmmett] : [ordersBesideRelease])
    yield* rows(options)
}
