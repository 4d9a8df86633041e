/**
 * The README's rows that no other benchmark has, each beside its peer. `--only` selects a group. `--seconds` scales the phases that last a fixed
 * time. docs/performance/headline.md has the methods.
 */
import { appendsBesidePostgresql } from './event-store/emmett.ts'
import { appendsBesideSqlite } from './event-store/orders/rows.ts'
import { latencyRows } from './headline/brokers.ts'
import { failoverRows } from './headline/failover.ts'
import { loadRows, memoryRows } from './headline/tables.ts'
import type { Benchmark } from './table.ts'

const groups: Readonly<Record<string, Benchmark>> = {
  failover: failoverRows,
  memory: memoryRows,
  rows: loadRows,
  events: appendsBesideSqlite,
  postgresql: appendsBesidePostgresql,
  latency: latencyRows,
}

/** The values of `--only`. */
export const parts = Object.keys(groups)

export const benchmark: Benchmark = (options) => groups[options.only!]!(options)
