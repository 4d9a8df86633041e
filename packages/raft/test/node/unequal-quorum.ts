import { silentLogger, sleep } from '@quorate/base'
import type { Test } from 'tap'
import { openRaft, type RaftNode, type RaftRequest, type RaftTuning } from '../../src/index.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

/** Two regions, in each of which a round trip takes 1 ms. */
export interface Layout {
  readonly voters?: readonly number[]
  /** The nodes of the second region. @default [3] */
  readonly far?: readonly number[]
  readonly roundTripMs: number
  readonly syncMs?: (id: number) => number
  /** What a request takes in addition, as it does on a new connection. */
  readonly extraMs?: (to: number, request: RaftRequest) => number
  readonly tuning?: RaftTuning
}

/** Voters with the default timeouts, on unequal links and disks. */
export async function unequalQuorum(t: Test, layout: Layout) {
  const { voters = [1, 2, 3], far = [3], roundTripMs, syncMs = () => 1, extraMs = () => 0, tuning } = layout
  const clock = manualClock()
  const random = seededRandom(1)
  const quorum = memoryQuorum({ clock, voters })
  const nodes = voters.map((id) => {
    const { transport: inner, log, directoryId, clusterId } = quorum.node(id)
    const write = log.write.bind(log)
    let written = Promise.resolve()
    log.write = (change) =>
      (written = Promise.all([written, sleep(clock, syncMs(id))]).then(() => write(change)))
    return openRaft({
      id,
      directoryId,
      clusterId,
      voters,
      log,
      clock,
      random,
      logger: silentLogger,
      stateMachine: { apply() {}, leadership() {} },
      transport: {
        ...inner,
        carriesFetchStreams: true,
        async request(to, request, limits) {
          const oneWayMs = far.includes(id) === far.includes(to) ? 0.5 : roundTripMs / 2
          await sleep(clock, oneWayMs + extraMs(to, request))
          try {
            return await inner.request(to, request, limits)
          } finally {
            await sleep(clock, oneWayMs)
          }
        },
      },
      ...tuning,
    })
  })
  t.teardown(() => clock.settle(Promise.all(nodes.map((each) => each.close()))))
  const node = (id: number): RaftNode => nodes[id - 1]!
  const leader = (): RaftNode | undefined => nodes.find((each) => each.status().role === 'leader')

  async function electFirst(): Promise<void> {
    for (let attempt = 0; attempt < 20; attempt += 1) {
      const current = leader()
      if (current !== undefined && current.id !== 1) await clock.settle(current.transferLeadership(1))
      await clock.advance(600 + random.upTo(500))
      if (leader()?.id === 1 && node(1).status().appliedOffset === node(1).nextOffset) return
    }
    throw new Error('no transfer reaches node 1')
  }

  /** Transfers from node 1 to node 3, with some writes pending. */
  async function transfer(writes = 0) {
    const { epoch } = node(1).status()
    for (let count = 0; count < writes; count += 1) {
      node(1).propose(Uint8Array.of(count))
      await clock.advance(random() * 10)
    }
    const startMs = clock.now()
    const done = node(1).transferLeadership(3)
    return clock.settle(
      done.then((winner) => ({
        winner,
        elections: node(1).status().epoch - epoch,
        pauseMs: clock.now() - startMs,
      })),
    )
  }

  /** How many of `count` transfers make node 3 the leader with one election. */
  async function reached(count: number): Promise<number> {
    let total = 0
    for (let index = 0; index < count; index += 1) {
      const { winner, elections } = await transfer(index % 4)
      if (winner === 3 && elections === 1) total += 1
      await electFirst()
    }
    return total
  }

  await electFirst()
  return { clock, network: quorum.network, node, electFirst, transfer, reached }
}
