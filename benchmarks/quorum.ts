/**
 * Three voters, fsync on all, values of 256 bytes: proposed inside the leader beside hashicorp/raft, and by a client over TCP
 * beside etcd, or both beside another checkout. And what the code costs without disk and sockets.
 */
import { join } from 'node:path'
import { type LoadResult, startCluster } from './quorum/cluster.ts'
import { startEtcd } from './quorum/etcd.ts'
import { buildPeer, type Loadable } from './quorum/go-peer.ts'
import { startHashicorpRaft } from './quorum/hashicorp-raft.ts'
import { measureInProcess } from './quorum/in-process.ts'
import { besideRepository, inDirectory } from './report/in-directory.ts'
import { isInstalled } from './report/installed.ts'
import { type Benchmark, type BenchmarkOptions, median, paired, repeated, type Row } from './table.ts'

type Start = (directory: string) => Promise<Loadable>

/** The figure of each load, by the number of proposals in flight. */
type Loads = readonly (readonly [inFlight: number, figure: keyof LoadResult])[]

const loads: Loads = [
  [1, 'p50Ms'],
  [64, 'commitsPerSecond'],
  [1_000, 'commitsPerSecond'],
]
const turns = 5
/** At one proposal at a time it takes some thousands of them until V8 has compiled what is called. Peers get the same. */
const warmUpSeconds = 3
/** The uncounted start of a turn, in which the callers start and the other system's last writes end. */
const settleSeconds = 0.2

const comparisons = [
  {
    where: 'inside the leader',
    method: 'load',
    peer: 'hashicorp/raft on raft-wal',
    program: 'hashicorp-raft',
    startPeer: startHashicorpRaft,
    targets: { p50: 1.3, rate: 2 },
  },
  {
    where: 'from a client over TCP',
    method: 'loadFromClient',
    peer: 'etcd',
    program: 'etcd',
    startPeer: startEtcd,
    targets: { p50: 1, rate: 3 },
  },
] as const

/** Each run starts both quorums on new directories. A turn lasts `seconds`. */
export const benchmark: Benchmark = async function* (options) {
  const { runs, seconds, release } = options
  if (release === undefined)
    yield {
      row: 'in one process, no disk, no sockets, 1,024 in flight',
      value: median(await repeated(runs, () => measureInProcess(1_024, seconds))),
      unit: 'commits/s',
      peer: 'a floor of 150,000/s',
      peerValue: 150_000,
      target: 1,
    }
  for (const comparison of comparisons) yield* await compare(comparison, options)
}

function compare(
  { where, method, peer, program, startPeer, targets }: (typeof comparisons)[number],
  { runs, seconds, release }: BenchmarkOptions,
): Promise<Row[]> {
  const startOurs =
    (checkout?: string): Start =>
    async (directory) => {
      const cluster = await startCluster(directory, checkout)
      return { load: (load) => cluster[method](load), close: () => cluster.close() }
    }
  return inDirectory(async (directory) => {
    const starts = [startOurs()]
    if (release !== undefined) starts.push(startOurs(release))
    else if (isInstalled('go', { peer, needs: 'Go 1.27 or newer' })) {
      const binary = await buildPeer(program, directory)
      starts.push((path) => startPeer(binary, path))
    }
    const results = await repeated(runs, () =>
      inDirectory((path) => measure(starts, path, seconds), directory),
    )
    const { p50, rate } = release === undefined ? targets : { p50: 1.1, rate: 0.9 }
    return loads.map(([inFlight, figure], index): Row => {
      const name = `${where}, ${inFlight.toLocaleString('en')} in flight`
      return {
        peer: release === undefined ? peer : 'the other checkout',
        ...paired(results.map((means) => [means[index]![0]!, means[index]![1] ?? Number.NaN])),
        ...(figure === 'p50Ms'
          ? { row: `${name}, p50`, unit: 'ms', target: p50, promise: 'at most' }
          : { row: name, unit: 'commits/s', target: rate }),
      }
    })
  }, besideRepository)
}

/** @returns for each load and each quorum, the mean of its turns */
async function measure(starts: readonly Start[], directory: string, seconds: number): Promise<number[][]> {
  const quorums: Loadable[] = []
  try {
    for (const [index, start] of starts.entries()) quorums.push(await start(join(directory, `${index}`)))
    const figures: number[][] = []
    for (const [inFlight, figure] of loads) {
      const load = { inFlight, valueBytes: 256, seconds, warmUpSeconds: settleSeconds }
      for (const quorum of quorums) await quorum.load({ ...load, seconds: warmUpSeconds })
      const means = quorums.map(() => 0)
      for (let turn = 0; turn < turns; turn += 1)
        for (const [index, quorum] of quorums.entries())
          means[index]! += (await quorum.load(load))[figure] / turns
      figures.push(means)
    }
    return figures
  } finally {
    for (const quorum of quorums) await quorum.close()
  }
}
