import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { systemClock } from '@quorate/base'
import { Process } from '@quorate/testkit'
import { findEtcd } from '@quorate/testkit/etcd'
import { type BenchmarkOptions, median, paired, repeated, type Row } from '../table.ts'
import { atRandom, clients, type Load } from './loads.ts'
import type { ProxyOperations } from './proxy.ts'
import { startEtcd, startStore, type System } from './systems.ts'

interface Work {
  readonly name: string
  readonly load: Load
  readonly call: 'write' | 'read'
  readonly isAtFollower?: boolean
  readonly reportsCpu?: boolean
  /** The highest ratio to etcd at 20 ms. For a write, it applies only with `pipelinesFetches`. */
  readonly target?: number
}

const busy: Work = { name: '32 clients', load: clients(32), call: 'write', reportsCpu: true, target: 1.1 }
const works: readonly Work[] = [
  { name: 'one client', load: clients(1), call: 'write', target: 1.05 },
  { name: '200 writes/s', load: atRandom(200), call: 'write', reportsCpu: true },
  busy,
  { name: 'a write at a follower', load: clients(1), call: 'write', isAtFollower: true },
  { name: 'a read at a follower', load: clients(1), call: 'read', isAtFollower: true, target: 0.6 },
]

/** The median latencies of a store, with and without `pipelinesFetches`, and of etcd. The three take turns. */
export async function* processRows(
  roundTripMs: number,
  { runs, seconds }: BenchmarkOptions,
): AsyncGenerator<Row> {
  await using stack = new AsyncDisposableStack()
  const directory = mkdtempSync(join(tmpdir(), 'bench-distance-'))
  stack.defer(() => rmSync(directory, { recursive: true, force: true }))
  const proxy = stack.use(
    new Process<ProxyOperations, number>(join(import.meta.dirname, 'proxy.ts'), directory, {
      task: roundTripMs,
    }),
  )
  await proxy.start()
  const site = { directory, stack, route: (address: string) => proxy.call('route', address) }
  const stores = { default: await startStore(site, false), pipelined: await startStore(site, true) }
  const program = findEtcd()
  const etcd = program === undefined ? undefined : await startEtcd(site, program)
  const inTurn = async (work: Work, durationMs: number) => ({
    default: await measure(stores.default, work, durationMs),
    pipelined: await measure(stores.pipelined, work, durationMs),
    etcd: etcd && (await measure(etcd, work, durationMs)),
  })
  // The warm-up.
  await inTurn(busy, 5_000 * seconds)
  for (const work of works) {
    const results = await repeated(runs, () => inTurn(work, 1_000 * seconds))
    for (const mode of ['default', 'pipelined'] as const) {
      const row = (figure: 'latencyMs' | 'cpuMs', name: string): Row => ({
        row: `${roundTripMs} ms, ${mode}: ${name}`,
        unit: 'ms',
        peer: 'etcd',
        promise: 'at most',
        ...paired(results.map((run) => [run[mode][figure], run.etcd?.[figure] ?? NaN])),
      })
      const target =
        roundTripMs === 20 && (mode === 'pipelined' || work.call === 'read') ? work.target : undefined
      yield { ...row('latencyMs', work.name), ...(target !== undefined && { target }) }
      if (work.reportsCpu === true) yield row('cpuMs', `${work.name}, CPU of a write`)
    }
  }
}

async function measure(system: System, { load, call, isAtFollower }: Work, durationMs: number) {
  const leader = await system.leaderIndex()
  if (leader === -1) throw new Error('a system has lost its leader; the machine is too busy')
  const index = isAtFollower === true ? (leader + 1) % 3 : leader
  let key = 0
  const beforeMs = cpuMsOf(system)
  const latencies = await load(systemClock, durationMs, () => system[call](index, key++ % 1_000))
  return { latencyMs: median(latencies), cpuMs: (cpuMsOf(system) - beforeMs) / latencies.length }
}

/** The user and system time of these processes, which Linux counts in units of 10 ms. */
export function cpuMsOf({ pids }: Pick<System, 'pids'>): number {
  if (process.platform !== 'linux') return NaN
  const ticks = pids.flatMap((pid) =>
    readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ').slice(11, 13),
  )
  return ticks.reduce((sum, count) => sum + 10 * Number(count), 0)
}
