/** The work of one commit in the leader and in a follower, by layer. It varies less on a busy machine than latency does. Linux only. */
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { startCluster } from './quorum/cluster.ts'
import type { Benchmark } from './table.ts'

const units = [
  ['cpu', 'µs'],
  ['events', 'times'],
  ['time', 'µs'],
  ['allocations', 'bytes'],
] as const

/** One run of `seconds` for each counter, with one proposal in flight. */
export const benchmark: Benchmark = async function* ({ seconds }) {
  // On the disk that the repository is on: the system's temporary directory may be memory.
  const directory = await mkdtemp(join(import.meta.dirname, 'node_modules', '.quorum-'))
  const cluster = await startCluster(directory)
  try {
    const load = { inFlight: 1, valueBytes: 256, seconds, warmUpSeconds: 0 }
    await cluster.load({ ...load, seconds: 5 })
    for (const [counter, unit] of units) {
      const { leader, follower } = await cluster.count(counter, load)
      for (const [row, value] of Object.entries(leader).toSorted(([a], [b]) => a.localeCompare(b)))
        yield { row, value, unit, peer: 'a follower', peerValue: follower[row] ?? 0 }
    }
  } finally {
    await cluster.close()
    await rm(directory, { recursive: true })
  }
}
