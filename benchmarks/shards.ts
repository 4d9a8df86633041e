/** Replicated shards on `level` beside etcd, from a client: on loopback, and with 20 ms between the servers. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Process } from '@quorate/testkit'
import { findEtcd } from '@quorate/testkit/etcd'
import type { ProxyOperations } from './distance/proxy.ts'
import { type Site, startEtcd } from './distance/systems.ts'
import { buildPeer, loadableBy, startPeer } from './quorum/go-peer.ts'
import { startShard, timeoutMs } from './shards/cluster.ts'
import { failoverRows } from './shards/failover.ts'
import { secretRows } from './shards/secret.ts'
import { type Benchmark, paired, repeated } from './table.ts'

const writes = { name: 'writes, 64 callers', inFlight: 64, reads: false }
const write = { name: 'a write, one caller', inFlight: 1, reads: false }
const reads = { name: 'reads, 64 callers', inFlight: 64, reads: true }
const read = { name: 'a read, one caller', inFlight: 1, reads: true }

type Work = typeof writes & { readonly targets?: Readonly<Record<number, number>> }

const systems: readonly {
  readonly suffix: string
  readonly shards?: number
  readonly works: readonly Work[]
}[] = [
  {
    suffix: '',
    shards: 1,
    works: [
      { ...writes, targets: { 0: 1.3, 20: 0.8 } },
      { ...write, targets: { 0: 1.25, 20: 1.25 } },
      reads,
      { ...read, targets: { 20: 1.2 } },
    ],
  },
  { suffix: ', 16 shards', shards: 16, works: [writes] },
  {
    suffix: ", the example's storage",
    works: [
      { ...writes, targets: { 0: 1.5, 20: 0.5 } },
      { ...write, targets: { 20: 1.2 } },
    ],
  },
]
const valueBytes = 256
/** After this much load, the shards delete as many receipts as they store. */
const expirySeconds = timeoutMs / 1_000 + 65

export const benchmark: Benchmark = async function* ({ runs, seconds, only }) {
  if (only === 'secret') return yield* secretRows(runs, seconds)
  const program = findEtcd()
  if (program === undefined) throw new Error('this benchmark needs etcd')
  yield* failoverRows(runs, program)
  if (only === 'failover') return
  await using outer = new AsyncDisposableStack()
  const root = mkdtempSync(join(tmpdir(), 'bench-shards-'))
  outer.defer(() => rmSync(root, { recursive: true, force: true }))
  const etcdClient = await buildPeer('etcd', root)
  for (const roundTripMs of [0, 20])
    for (const [index, { suffix, shards, works }] of systems.entries()) {
      await using stack = new AsyncDisposableStack()
      const site = await siteAt(join(root, `${roundTripMs}-${index}`), roundTripMs, stack)
      const ours = await startShard(site, shards)
      if (shards !== undefined)
        await ours({ ...writes, valueBytes, seconds: expirySeconds, warmUpSeconds: 0 })
      const etcd = await startEtcd(site, program)
      const caller = startPeer(etcdClient, { clients: etcd.addresses[await etcd.leaderIndex()]! })
      const theirs = stack.adopt(loadableBy(caller, [caller]), (loadable) => loadable.close())
      for (const { name, targets, ...work } of works) {
        const isAlone = work.inFlight === 1
        const load = { ...work, valueBytes, seconds: 2 * seconds, warmUpSeconds: isAlone ? 0.2 : 2 }
        const figure = isAlone ? 'p50Ms' : 'commitsPerSecond'
        const pairs = await repeated(
          runs,
          async () => [(await ours(load))[figure], (await theirs.load(load))[figure]] as const,
        )
        const target = targets?.[roundTripMs]
        yield {
          row: `${roundTripMs === 0 ? 'Loopback' : `${roundTripMs} ms`}: ${name}${suffix}`,
          unit: isAlone ? 'ms' : 'requests/s',
          peer: 'etcd',
          promise: isAlone ? 'at most' : 'at least',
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
