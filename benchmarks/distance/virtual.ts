import { silentLogger, sleep } from '@quorate/base'
import { openRaft, type RaftNode, type RaftTransport } from '@quorate/raft'
import { manualClock, memoryQuorum, seededRandom } from '@quorate/raft/testing'
import type { Row } from '../table.ts'
import { atRandom, clients, type Load } from './loads.ts'

const roundTripMs = 60
const syncMs = 0.5

type Work = 'commit' | 'leader read' | 'follower read'

/** The latencies of three Raft voters in virtual time, which are exact. The ratio of each row is its number of round trips. */
export async function* virtualRows(): AsyncGenerator<Row> {
  for (const isPipelined of [false, true]) {
    const row = (name: string, value: number, target: number): Row => ({
      row: `Virtual, ${isPipelined ? 'pipelined' : 'default'}: ${name}`,
      value,
      unit: 'ms',
      peer: 'a round trip and a sync',
      peerValue: roundTripMs + syncMs,
      ...(isPipelined && { target, promise: 'at most' }),
    })
    const read = { peer: 'a round trip', peerValue: roundTripMs }
    const run = (work: Work, load: Load): Promise<number[]> => measure(isPipelined, work, load)
    yield row('one client that pauses for 0.3 ms', mean(await run('commit', clients(1, 0.3))), 1.05)
    yield row('forty such clients', mean(await run('commit', clients(40, 0.3))), 1.1)
    const random = (await run('commit', atRandom(200))).toSorted((a, b) => a - b)
    yield row('commits at random times, mean', mean(random), 1.15)
    yield row('commits at random times, p99', random[Math.floor(0.99 * random.length)]!, 1.3)
    yield {
      ...row('overlapping reads on the leader', mean(await run('leader read', atRandom(200))), 1.15),
      ...read,
    }
    const alone = mean(await run('follower read', clients(1, 0.3)))
    yield { ...row('a read on a follower', alone, 1.05), ...read, target: 1.05, promise: 'at most' }
  }
}

async function measure(pipelinesFetches: boolean, work: Work, load: Load): Promise<number[]> {
  const clock = manualClock()
  const random = seededRandom(1)
  const quorum = memoryQuorum({ clock, random })
  const nodes = [1, 2, 3].map((id): RaftNode => {
    const { transport, log, directoryId, clusterId, voters } = quorum.node(id)
    const write = log.write.bind(log)
    log.write = (change) => sleep(clock, syncMs).then(() => write(change))
    const request: RaftTransport['request'] = async (...sent) => {
      await sleep(clock, roundTripMs / 2)
      const response = await transport.request(...sent)
      await sleep(clock, roundTripMs / 2)
      return response
    }
    const distant = { ...transport, request, carriesReadVoter: true, carriesFetchStreams: true }
    const ports = { log, clock, random, logger: silentLogger, transport: distant }
    const stateMachine = { apply() {}, leadership() {} }
    return openRaft({ id, directoryId, clusterId, voters, ...ports, stateMachine, pipelinesFetches })
  })
  await clock.advance(10_000)
  const node = nodes.find(
    (each) => each.status().role === (work === 'follower read' ? 'follower' : 'leader'),
  )!
  const call = (): Promise<unknown> => (work === 'commit' ? node.submit(new Uint8Array(100)) : node.read())
  const warm = load(clock, 1_000, call)
  const latencies = await clock.settle(
    warm.then(() => load(clock, 10_000, call)),
    60_000,
  )
  await clock.settle(Promise.all(nodes.map((each) => each.close())))
  return latencies
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length
}
