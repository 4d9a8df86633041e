/**
 * Locks that are taken and given back: three instances of a service, fsync on all, with the callers in one that follows; beside
 * etcd's mutex and redlock, in the same run. And what sessions cost whoever leads.
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { measureRedlock } from './coordination/redlock.ts'
import { measureRenewals } from './coordination/renewals.ts'
import { startCluster } from './quorum/cluster.ts'
import { measureEtcdLocks } from './quorum/etcd.ts'
import { buildPeer } from './quorum/go-peer.ts'
import { isInstalled } from './report/installed.ts'
import { median } from './table.ts'
import type { Benchmark } from './table.ts'

const loads = [
  { row: 'one caller', inFlight: 1, names: 1 },
  { row: 'one caller, awaitRelease: false', inFlight: 1, names: 1, awaitRelease: false },
  { row: '64 callers, 64 names', inFlight: 64, names: 64 },
  { row: '64 callers, one name', inFlight: 64, names: 1 },
]
const sessions = 10_000

/** Medians of `runs`, each load for `seconds` after a warm-up, ours and the peers' in turn, on new directories. */
export const benchmark: Benchmark = async function* ({ runs, seconds }) {
  // On the disk that the repository is on: the system's temporary directory may be memory.
  const directory = await mkdtemp(join(import.meta.dirname, 'node_modules', '.coordination-'))
  let directories = 0
  const next = (): string => join(directory, String((directories += 1)))
  try {
    const hasGo = isInstalled('go', { peer: 'etcd', needs: 'Go 1.26 or newer' })
    const hasRedis = isInstalled('redis-server', { peer: 'redlock', needs: 'Redis' })
    const etcd = hasGo ? await buildPeer('etcd', directory) : undefined
    for (const { row, ...callers } of loads) {
      const load = { ...callers, seconds, warmUpSeconds: 2 }
      const [ours, etcds, redlocks]: [number[], number[], number[]] = [[], [], []]
      for (let run = 0; run < runs; run += 1) {
        ours.push(await measureOurs(next(), load))
        if (etcd !== undefined) etcds.push(await measureEtcdLocks(etcd, next(), load))
        if (hasRedis) redlocks.push(await measureRedlock(next(), load))
      }
      const value = { row: `lock and unlock, ${row}`, value: median(ours), unit: 'locks/s' }
      yield { ...value, peer: "etcd's mutex", peerValue: median(etcds), target: 4 }
      yield { ...value, peer: 'redlock on one Redis', peerValue: median(redlocks) }
    }
    yield {
      row: `renewing ${sessions.toLocaleString('en')} sessions, of a processor`,
      value: await measureRenewals(next(), sessions, Math.max(seconds, 5)),
      unit: '%',
      peer: 'limit',
      peerValue: 10,
      target: 1,
      promise: 'at most',
    }
  } finally {
    await rm(directory, { recursive: true })
  }
}

async function measureOurs(
  directory: string,
  load: Omit<Parameters<Awaited<ReturnType<typeof startCluster>>['load']>[0], 'valueBytes'>,
): Promise<number> {
  const cluster = await startCluster(directory, '../coordination/member.ts')
  // V8 compiles what is called often. With one lock at a time that would take longer than the benchmark.
  await cluster.loadFromFollower({ inFlight: 64, names: 64, valueBytes: 0, seconds: 1, warmUpSeconds: 4 })
  const { commitsPerSecond } = await cluster.loadFromFollower({ ...load, valueBytes: 0 })
  await cluster.close()
  return commitsPerSecond
}
