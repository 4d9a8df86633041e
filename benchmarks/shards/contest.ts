/** This release, the last one and etcd, which take turns at the same work. */
import { join } from 'node:path'
import { Process } from '@quorate/testkit'
import type { ProxyOperations } from '../distance/proxy.ts'
import { type Site, startEtcd } from '../distance/systems.ts'
import { type Loadable, loadableBy, startPeer } from '../quorum/go-peer.ts'
import { paired, repeated, type Row } from '../table.ts'
import { type Cluster, type Setup, startCluster } from './cluster.ts'
import type { Work } from './work.ts'

/** What all contests of one benchmark share. */
export interface Venue {
  readonly root: string
  readonly runs: number
  readonly seconds: number
  /** An installed checkout of the last release. */
  readonly release: string
  readonly etcd: string
  readonly etcdClient: string
}

/** One row. Its targets are ratios to etcd and to the last release. */
export interface Trial extends Partial<Work> {
  readonly name: string
  readonly target?: number
  readonly releaseTarget?: number
}

export interface Contest extends AsyncDisposable {
  readonly ours: Cluster
  readonly earlier: Cluster
  readonly etcd: Loadable
  /** Runs `work` once on each system. */
  prepare(work: Partial<Work>): Promise<unknown>
  /** Writes to both releases at once. */
  warmUp(seconds: number): Promise<unknown>
  rows(trial: Trial): Promise<Row[]>
}

export const earlierRelease = 'the earlier release'
export const usualWork: Work = { inFlight: 64, valueBytes: 256, keys: 4_096, seconds: 0, warmUpSeconds: 0 }
let contests = 0

export async function openContest(venue: Venue, setup: Setup, roundTripMs = 0): Promise<Contest> {
  await using stack = new AsyncDisposableStack()
  const directory = join(venue.root, `${++contests}`)
  const route = await routeWith(roundTripMs, directory, stack)
  const siteOf = (name: string): Site => ({ directory: join(directory, name), stack, route })
  const ours = await startCluster(siteOf('ours'), setup)
  const earlier = await startCluster(siteOf('earlier'), { ...setup, checkout: venue.release })
  const members = await startEtcd(
    { ...siteOf('etcd'), ...(setup.isClientDistant && { route: async (address) => address }) },
    venue.etcd,
  )
  const leader = members.addresses[await members.leaderIndex()]!
  const caller = startPeer(venue.etcdClient, {
    clients: setup.isClientDistant ? await route(leader) : leader,
  })
  const etcd = stack.adopt(loadableBy(caller, [caller]), (loadable) => loadable.close())
  const loads = [
    (work: Work) => ours.client.call('load', work),
    (work: Work) => earlier.client.call('load', work),
    (work: Work) => etcd.load(work),
  ]
  const running = stack.move()
  return {
    ours,
    earlier,
    etcd,
    prepare: (work) => Array.fromAsync(loads, (load) => load({ ...usualWork, ...work })),
    warmUp: (seconds) => Promise.all(loads.slice(0, 2).map((load) => load({ ...usualWork, seconds }))),
    async rows({ name: row, target, releaseTarget, ...given }) {
      const work = { ...usualWork, seconds: 2 * venue.seconds, warmUpSeconds: 0.5, ...given }
      const isAlone = work.inFlight === 1
      const figure = isAlone ? 'p50Ms' : 'commitsPerSecond'
      const inTurn = (): Promise<number[]> =>
        Array.fromAsync(loads, async (load) => (await load(work))[figure])
      // The first turn compiles the code.
      const [, ...turns] = await repeated(1 + venue.runs, inTurn)
      const beside = (peer: string, index: number, wanted: number | undefined): Row => ({
        row,
        peer,
        ...(isAlone ? { unit: 'ms', promise: 'at most' } : { unit: 'requests/s' }),
        ...paired(turns.map((turn) => [turn[0]!, turn[index]!])),
        ...(wanted !== undefined && { target: wanted }),
      })
      return [beside('etcd', 2, target), beside(earlierRelease, 1, releaseTarget)]
    },
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  }
}

async function routeWith(
  roundTripMs: number,
  directory: string,
  stack: AsyncDisposableStack,
): Promise<Site['route']> {
  if (roundTripMs === 0) return async (address) => address
  const file = join(import.meta.dirname, '..', 'distance', 'proxy.ts')
  const proxy = stack.use(new Process<ProxyOperations, number>(file, directory, { task: roundTripMs }))
  await proxy.start()
  return (address) => proxy.call('route', address)
}
