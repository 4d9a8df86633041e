// Virtual time.
import { createLog, openLog, openSnapshots } from '@quorate/log'
import {
  createMemorySnapshotDirectory,
  createMemoryStorage,
  openMemoryLog,
  openMemorySnapshots,
} from '@quorate/log/memory'
import { eventually } from '@quorate/testkit'
import t from 'tap'
import { orderingConformance, type OrderingUnderTest } from '../../src/conformance/index.ts'
import { localOrdering } from '../../src/backends/local/local-ordering.ts'
import type { Follower, Ordering } from '../../src/protocol/ordering.ts'
import { MemoryQuorum } from '../support/memory-quorum.ts'
import { sharedOrdering } from '../../src/backends/shared/shared-ordering.ts'
import { SharedTable } from '../support/shared-table.ts'

/** An ordering on a log that is closed with it, as whoever opened both would do. */
function withLog(ordering: Ordering, ...parts: readonly { close(): Promise<void> }[]): Ordering {
  const close = ordering.close.bind(ordering)
  ordering.close = async () => {
    await close()
    for (const part of parts) await part.close()
  }
  return ordering
}

t.test('one log in memory', (t) => {
  const create = async (): Promise<OrderingUnderTest> => {
    const [storage, directory] = [createMemoryStorage(), createMemorySnapshotDirectory()]
    return {
      async open() {
        const [log, snapshots] = [await openMemoryLog({ storage }), await openMemorySnapshots({ directory })]
        return withLog(localOrdering({ log, snapshots }), snapshots, log)
      },
      close: async () => undefined,
    }
  }
  const supports = { severalNodes: false, reopening: true, snapshots: true, history: true }
  orderingConformance({ test: (name, run) => t.test(name, run), create, supports })
  t.end()
})

t.test('one log on disk', (t) => {
  const directory = t.testdir()
  let count = 0
  const create = async (): Promise<OrderingUnderTest> => {
    const path = `${directory}/${count++}`
    await createLog({ path: `${path}/log` })
    return {
      async open() {
        const log = await openLog({ path: `${path}/log` })
        const snapshots = await openSnapshots({ directory: `${path}/snapshots` })
        return withLog(localOrdering({ log, snapshots }), snapshots, log)
      },
      close: async () => undefined,
    }
  }
  const supports = { severalNodes: false, reopening: true, snapshots: true, history: true }
  orderingConformance({ test: (name, run) => t.test(name, run), create, supports })
  t.end()
})

const idle: Follower = {
  apply: () => undefined,
  leadership: () => undefined,
  snapshot: async function* () {},
  snapshotMade: () => undefined,
  load: async () => undefined,
}

t.test('a quorum', (t) => {
  const create = async (): Promise<OrderingUnderTest> => {
    const quorum = new MemoryQuorum()
    // The first election needs all three.
    const voters = await Promise.all([quorum.open(1), quorum.open(2), quorum.open(3)])
    await Promise.all(voters.map((voter) => voter.follow(idle)))
    for (const voter of voters) await eventually('a leader', () => voter.confirm().then(() => true))
    for (const voter of voters) await voter.close()
    // Makes a majority with whichever node a scenario opens, and leaves it to that one to lead.
    const third = await quorum.open(3)
    await third.follow({
      ...idle,
      leadership: ({ isOwn }) =>
        isOwn && setImmediate(() => void third.raft.transferLeadership().catch(() => third.raft.resign())),
    })
    let last: 1 | 2 = 2
    return {
      open: (again = false) => quorum.open((last = again || last === 2 ? 1 : 2)),
      close: () => third.close(),
    }
  }
  const supports = { severalNodes: true, reopening: true, snapshots: false, history: true }
  orderingConformance({ test: (name, run) => t.test(name, run), create, supports })
  t.end()
})

for (const [what, listen] of [
  ['who take turns', undefined],
  ['of whom one decides for all', '127.0.0.1:0'],
] as const) {
  t.test(`a table whose answers get lost, and nodes ${what}`, (t) => {
    const create = async (): Promise<OrderingUnderTest> => {
      let seed = 1
      const random = (): number => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647
      const table = new SharedTable(random)
      return {
        open: async () => sharedOrdering(table.log(), listen === undefined ? {} : { listen }),
        close: async () => undefined,
      }
    }
    const supports = { severalNodes: true, reopening: true, snapshots: true, history: true }
    orderingConformance({ test: (name, run) => t.test(name, run), create, supports })
    t.end()
  })
}

t.test('a backend whose purge deletes nothing fails the suite', async (t) => {
  const runs = new Map<string, () => unknown>()
  const create = async (): Promise<OrderingUnderTest> => ({
    async open() {
      const [log, snapshots] = [await openMemoryLog(), await openMemorySnapshots()]
      const ordering = Object.assign(localOrdering({ log, snapshots }), { purge: async () => true })
      return withLog(ordering, snapshots, log)
    },
    close: async () => undefined,
  })
  const supports = { severalNodes: false, reopening: false, snapshots: true, history: true }
  orderingConformance({ test: (name, run) => void runs.set(name, run), create, supports })
  const [, run] = [...runs].find(([name]) => name.includes('purge deletes'))!
  await t.rejects(async () => run(), { code: 'ERR_ASSERTION' })
})
