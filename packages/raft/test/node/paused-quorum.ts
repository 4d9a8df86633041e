import { type Clock, silentLogger, sleep } from '@quorate/base'
import { openRaft, type RaftNode, type RaftTransport } from '../../src/index.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

interface Setup {
  readonly voters: number
  readonly pipelinesFetches: boolean
  readonly seed?: number
}

/** Voters with the default timeouts, whose processes can be stopped as by SIGSTOP. */
export async function pausedQuorum({ voters, pipelinesFetches, seed = 1 }: Setup) {
  const clock = manualClock()
  const ids = Array.from({ length: voters }, (_, index) => index + 1)
  const quorum = memoryQuorum({ clock, voters: ids })
  const wakesMs = new Map<number, number>()
  const leftMs = (id: number): number => (wakesMs.get(id) ?? 0) - clock.now()

  function open(id: number): RaftNode {
    const { transport: inner, log, directoryId, clusterId } = quorum.node(id)
    const arrive = async (): Promise<void> => {
      await sleep(clock, 1)
      if (leftMs(id) > 0) await sleep(clock, leftMs(id))
    }
    const own: Clock = {
      now: () => clock.now(),
      wallTime: () => clock.wallTime(),
      setTimer(delayMs, callback) {
        let cancel = clock.setTimer(delayMs, () => {
          if (leftMs(id) > 0) cancel = clock.setTimer(leftMs(id), callback)
          else callback()
        })
        return () => cancel()
      },
    }
    const transport: RaftTransport = {
      carriesFetchStreams: true,
      async request(...sent) {
        try {
          return await inner.request(...sent)
        } finally {
          await arrive()
        }
      },
      serve: (handler) => inner.serve((request) => arrive().then(() => handler(request))),
    }
    const ports = { log, transport, clock: own, random: seededRandom(10 * seed + id), logger: silentLogger }
    const stateMachine = { apply() {}, leadership() {} }
    return openRaft({ id, directoryId, clusterId, voters: ids, pipelinesFetches, stateMachine, ...ports })
  }

  const nodes = ids.map(open)
  await clock.advance(5_000)
  return {
    clock,
    nodes,
    leader: (): RaftNode => nodes.find((node) => node.status().role === 'leader')!,
    epoch: (): number => Math.max(...nodes.map((node) => node.status().epoch)),
    pause: ({ id }: RaftNode, ms: number): void => void wakesMs.set(id, clock.now() + ms),
    close: () => clock.settle(Promise.all(nodes.map((node) => node.close()))),
  }
}
