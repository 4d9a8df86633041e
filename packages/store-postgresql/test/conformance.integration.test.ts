import { orderingConformance } from '@quorate/store/conformance'
import type { OrderingUnderTest } from '@quorate/store/conformance'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t from 'tap'
import { postgresql } from '../src/index.ts'

const skip = findPostgresql() === undefined && notInstalled
const server = skip ? undefined : await startPostgresql()
t.teardown(() => server?.[Symbol.asyncDispose]())

let count = 0
for (const [what, shared] of [
  ['nodes take turns', {}],
  ['one decides for all', { listen: '127.0.0.1:0' }],
] as const) {
  t.test(`PostgreSQL orders what a store writes: ${what}`, { skip }, (t) => {
    const create = async (): Promise<OrderingUnderTest> => {
      const name = `store-${count++}`
      const pools: Pool[] = []
      return {
        async open() {
          // What it gave up may still be closing when the server ends.
          const pool = new Pool(server?.connection).on('error', () => undefined)
          pools.push(pool)
          return postgresql({ pool, name, ...shared })
        },
        async close() {
          for (const pool of pools) await pool.end()
        },
      }
    }
    const supports = { severalNodes: true, reopening: true, snapshots: true, history: true }
    orderingConformance({ test: (name, run) => t.test(name, run), create, supports })
    t.end()
  })
}
