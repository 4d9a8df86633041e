/** One replicated shard on `level` beside etcd, from a client: on loopback, and with 20 ms between the servers. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Process } from '@quorate/testkit'
import { findEtcd } from '@quorate/testkit/etcd'
import type { ProxyOperations } from './distance/proxy.ts'
import { type Site, startEtcd } from './distance/systems.ts'
import { buildPeer, loadableBy, startPeer } from './quorum/go-peer.ts'
import { startShard } from './shards/cluster.ts'
import { type Benchmark, paired, repeated } from './table.ts'

const works = [
  { name: 'writes, 64 callers', inFlight: 64, reads: false, targets: { 0: 1.5, 20: 0.5 } },
  { name: 'reads, 64 callers', inFlight: 64, reads: true, targets: {} },
  { name: 'a write, one caller', inFlight: 1, reads: false, targets: { 20: 1.2 } },
  { name: 'a read, one caller', inFlight: 1, reads: true, targets: { 20: 1.2 } },
] as const

export const benchmark: Benchmark = async function* ({ runs, seconds }) {
  const program = findEtcd()
  if (program === undefined) throw new Error('this benchmark needs etcd')
  await using outer = new AsyncDisposableStack()
  const root = mkdtempSync(join(tmpdir(), 'bench-shards-'))
  outer.defer(() => rmSync(root, { recursive: true, force: true }))
  const etcdClient = await buildPeer('etcd', root)
  for (const roundTripMs of [0, 20] as const) {
    await using stack = new AsyncDisposableStack()
    const site = await siteAt(join(root, `${roundTripMs}`), roundTripMs, stack)
    const ours = await startShard(site)
    const etcd = await startEtcd(site, program)
    const caller = startPeer(etcdClient, { clients: etcd.addresses[await etcd.leaderIndex()]! })
    const theirs = stack.adopt(loadableBy(caller, [caller]), (loadable) => loadable.close())
    for (const [index, { name, inFlight, reads, targets }] of works.entries()) {
      const load = {
        inFlight,
        reads,
        valueBytes: 256,
        seconds: 2 * seconds,
        warmUpSeconds: index < 2 ? 2 : 0.2,
      }
      const figure = inFlight === 1 ? 'p50Ms' : 'commitsPerSecond'
      const pairs = await repeated(
        runs,
        async () => [(await ours(load))[figure], (await theirs.load(load))[figure]] as const,
      )
      const target = (targets as Readonly<Record<number, number>>)[roundTripMs]
      yield {
        row: `${roundTripMs === 0 ? 'Loopback' : `${roundTripMs} ms`}: ${name}`,
        unit: inFlight === 1 ? 'ms' : 'requests/s',
        peer: 'etcd',
        promise: inFlight === 1 ? 'at most' : 'at least',
        ...paired(pairs),
        ...(target !== undefined && { target }),
      }
    }
  }
}

async function siteAt(directory: string, roundTripMs: number, stack: AsyncDisposableStack): Promise<Site> {
  if (roundTripMs === 0) return { directory, stack, route: async (address) => address }
  const file = join(import.meta.dirname, 'distance', 'proxy.ts')
  const proxy = stack.use(new Process<ProxyOperations, number>(file, directory, { task: roundTripMs }))
  await proxy.start()
  return { directory, stack, route: (address) => proxy.call('route', address) }
}
