/** The events of shards, beside etcd's watch. */
import { join } from 'node:path'
import { Process } from '@quorate/testkit'
import { cpuMsOf } from '../distance/processes.ts'
import { startEtcd } from '../distance/systems.ts'
import type { LoadResult } from '../quorum/cluster.ts'
import { loadableBy, startPeer } from '../quorum/go-peer.ts'
import { paired, repeated, type Row } from '../table.ts'
import { startCluster } from './cluster.ts'
import { usualWork, type Venue } from './contest.ts'
import type { EventClientOperations, EventClientTask } from './event-client.ts'
import type { EventWork } from './work.ts'

type EventVenue = Omit<Venue, 'release'>
type Pair = readonly [ours: number, theirs: number]

const shards = 16
const group = 'events'
const backlogs = [
  { events: 1_000_000, eventsInWrite: 100 },
  { events: 20_000, eventsInWrite: 1 },
]

export async function* eventRows(venue: EventVenue): AsyncIterable<Row> {
  await using stack = new AsyncDisposableStack()
  const systems = await startSystems(venue, stack)
  const work = { ...usualWork, seconds: 2 * venue.seconds, warmUpSeconds: 0.5 }
  /** The first turn compiles the code. */
  const turns = async <Result>(turn: () => Promise<Result>): Promise<Result[]> =>
    (await repeated(1 + venue.runs, turn)).slice(1)
  const { writer, subscribers, etcd, etcdSubscribers, serverPids } = systems
  const besideEtcd = (row: string, unit: string, pairs: Pair[]): Row => ({
    row,
    unit,
    group,
    peer: 'etcd',
    ...paired(pairs),
  })
  await writer.call('write', { ...work, seconds: 10 * venue.seconds })

  /** @returns the rate, and the microseconds that these processes take for a write */
  const write = async (eventsInWrite: number, pids: readonly number[]) => {
    const beforeMs = cpuMsOf({ pids })
    const { commitsPerSecond: rate } = await writer.call('write', {
      ...work,
      warmUpSeconds: 0,
      eventsInWrite,
    })
    return { rate, cpu: (1_000 * (cpuMsOf({ pids }) - beforeMs)) / (rate * work.seconds) }
  }
  const cpuOf = async (events: number): Promise<number> =>
    (await write(events, [...serverPids, writer.pid])).cpu
  const cpu = paired(await turns(async () => [await cpuOf(1), await cpuOf(0)] as const))
  const limit = { promise: 'at most', group } as const
  yield { row: 'A write with one event, CPU', unit: 'µs', peer: 'no event', target: 1.2, ...limit, ...cpu }

  const delays = await turns(
    async () => [await writer.call('measureDelay', work), await etcd({ ...work, watch: 'delay' })] as const,
  )
  const delayRow = (row: string, figure: 'meanMs' | 'p50Ms'): Row => ({
    ...besideEtcd(
      row,
      'ms',
      delays.map(([ours, theirs]) => [ours[figure], theirs[figure]]),
    ),
    ...limit,
  })
  yield { ...delayRow("From a write's acknowledgement to its event, mean", 'meanMs'), target: 1 }
  yield delayRow("From a write's call to its event, median", 'p50Ms')

  const counts = [0, 1, 100]
  const loads = await turns(() =>
    Array.fromAsync(counts, async (count) => {
      await subscribers.call('subscribe', count)
      const ours = await write(1, serverPids)
      await subscribers.call('subscribe', 0)
      await etcdSubscribers({ ...work, watch: 'subscribe', count })
      const theirs = await etcd(work)
      await etcdSubscribers({ ...work, watch: 'subscribe', count: 0 })
      return { rates: [ours.rate, theirs.commitsPerSecond] as const, cpu: ours.cpu }
    }),
  )
  for (const [index, count] of counts.entries()) {
    const row = `Writes with ${count} subscriber${count === 1 ? '' : 's'}`
    yield besideEtcd(
      row,
      'requests/s',
      loads.map((run) => run[index]!.rates),
    )
    const cpus = paired(loads.map((run) => [run[index]!.cpu, run[0]!.cpu]))
    if (count > 0)
      yield { row: `${row}, the servers' CPU`, unit: 'µs', peer: 'no subscriber', ...limit, ...cpus }
  }

  for (const { events, eventsInWrite } of backlogs) {
    const backlog = { ...work, valueBytes: 20, eventsInWrite, count: events }
    await writer.call('fill', backlog)
    await etcd({ ...backlog, watch: 'fill' })
    const pairs = await turns(async (): Promise<Pair> => [
      await writer.call('catchUp', events),
      (await etcd({ ...backlog, watch: 'catchUp' })).commitsPerSecond,
    ])
    const row = `Catching up on ${events.toLocaleString('en')} events, ${eventsInWrite} in each write`
    yield { ...besideEtcd(row, 'events/s', pairs), target: 2 }
  }
}

async function startSystems({ root, etcd, etcdClient }: EventVenue, stack: AsyncDisposableStack) {
  const siteOf = (name: string) => ({
    directory: join(root, name),
    stack,
    route: async (address: string) => address,
  })
  const { servers, pids } = await startCluster(siteOf('ours'), { shards, hasEvents: true })
  const startOurs = async (name: string) => {
    const file = join(import.meta.dirname, 'event-client.ts')
    const client = new Process<EventClientOperations, EventClientTask>(file, join(root, name), {
      task: { servers, shards },
    })
    await stack.use(client).start()
    return client
  }
  const members = await startEtcd(siteOf('members'), etcd)
  const clients = members.addresses[await members.leaderIndex()]!
  const startTheirs = () => {
    const caller = startPeer(etcdClient, { clients })
    const loadable = stack.adopt(loadableBy(caller, [caller]), (one) => one.close())
    return (work: EventWork) => loadable.load(work) as Promise<LoadResult & { meanMs: number }>
  }
  const [writer, subscribers] = [await startOurs('writer'), await startOurs('subscribers')]
  return { writer, subscribers, etcd: startTheirs(), etcdSubscribers: startTheirs(), serverPids: pids }
}
