/** What QUORATE_SECRET costs, beside the same work on an open network. */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { connectDefinition } from '@quorate/shards'
import { command, connectStore, openStore, table } from '@quorate/store'
import { z } from 'zod'
import { cpuMsOf } from '../distance/processes.ts'
import { closedLoop } from '../quorum/closed-loop.ts'
import type { Load } from '../quorum/protocol.ts'
import { besideRepository, inDirectory } from '../report/in-directory.ts'
import { median, paired, repeated, type Row } from '../table.ts'
import { startCluster } from './cluster.ts'
import { usualWork } from './contest.ts'
import { valuesIn } from './definition.ts'
import { failoverMs, startShards } from './failover.ts'

/** Runs a load. `pids` are the processes that serve it, apart from this one. */
type Loadable = ((load: Load) => Promise<{ readonly commitsPerSecond: number }>) & {
  readonly pids: readonly number[]
}

const secrets = [randomBytes(32).toString('hex'), 'none'] as const
const common = { peer: 'open', promise: 'at most', group: 'secret' } as const
const clients = 500
const texts = table(1, { key: z.string(), text: z.string() }, { key: 'key' })
const definition = { texts, put: command({ texts }, texts.fields, (tx, row) => tx.texts.set(row)) }

export async function* secretRows(runs: number, seconds: number): AsyncIterable<Row> {
  yield* await inDirectory(async (root) => {
    await using stack = new AsyncDisposableStack()
    const both = <Result>(start: (directory: string) => Promise<Result>): Promise<Result[]> =>
      Array.fromAsync(secrets, (secret, side) => withSecret(secret, () => start(join(root, `${side}`))))
    const inTurns = <System>(systems: System[], measure: (system: System, side: number) => Promise<number>) =>
      repeated(runs, async () => [await measure(systems[0]!, 0), await measure(systems[1]!, 1)] as const)
    const cpuRow = async (row: string, systems: Loadable[]): Promise<Row> => {
      for (const system of systems) await cpuOfWrite(system, 4)
      const pairs = await inTurns(systems, (system) => cpuOfWrite(system, seconds))
      return { ...common, row, unit: 'µs', target: 1.15, ...paired(pairs) }
    }
    const stores = await both((directory) => startStore(directory, stack))
    const ofStore = await cpuRow("A store's write, 64 callers, CPU", stores)
    const shards = await both(async (directory) => {
      const site = { directory, stack, route: async (address: string) => address }
      const { client, ...processes } = await startCluster(site, { shards: 1 })
      return Object.assign((load: Load) => client.call('load', { ...usualWork, ...load }), processes)
    })
    const rows = [ofStore, await cpuRow("A shard's write, 64 callers, CPU", shards)]
    const connects = await inTurns(shards, ({ servers }, side) =>
      withSecret(secrets[side]!, () => connectAllMs(servers)),
    )
    return [
      ...rows,
      { ...common, row: `${clients} new clients of a shard write once`, unit: 'ms', ...paired(connects) },
    ]
  }, besideRepository)
  const times = await withSecret(secrets[0], () =>
    repeated(runs, () => failoverMs((site) => startShards(site, {}), 'SIGKILL')),
  )
  yield {
    ...common,
    row: 'Failover of a shard after SIGKILL',
    unit: 'ms',
    value: median(times),
    peer: 'goal',
    peerValue: 500,
    target: 1,
  }
}

/** Transports read the variable when they are created, and child processes inherit it. */
async function withSecret<Result>(secret: string, work: () => Promise<Result>): Promise<Result> {
  process.env['QUORATE_SECRET'] = secret
  try {
    return await work()
  } finally {
    delete process.env['QUORATE_SECRET']
  }
}

/** Microseconds, in all processes together. */
async function cpuOfWrite(system: Loadable, seconds: number): Promise<number> {
  const processes = { pids: [process.pid, ...system.pids] }
  const beforeMs = cpuMsOf(processes)
  const { commitsPerSecond } = await system({ inFlight: 64, valueBytes: 256, seconds, warmUpSeconds: 0 })
  return (1_000 * (cpuMsOf(processes) - beforeMs)) / (commitsPerSecond * seconds)
}

/** Three nodes and a client in this process. */
async function startStore(directory: string, stack: AsyncDisposableStack): Promise<Loadable> {
  const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
  for (const id of [1, 2, 3])
    stack.use(
      await openStore(definition, { id, peers, path: join(directory, `node-${id}`), logger: silentLogger }),
    )
  const client = stack.use(connectStore(definition, { peers, commandTimeoutMs: 30_000 }))
  const run = (load: Load): ReturnType<typeof closedLoop> => {
    const text = randomBytes(load.valueBytes / 2).toString('hex')
    let count = 0
    return closedLoop(load, () => client.execute.put({ key: `key-${count++ % load.inFlight}`, text }))
  }
  return Object.assign(run, { pids: [] })
}

async function connectAllMs(servers: readonly string[]): Promise<number> {
  await using stack = new AsyncDisposableStack()
  const values = valuesIn(1)
  const startedMs = performance.now()
  const all = Array.from({ length: clients }, () => stack.use(connectDefinition(values, { servers })))
  await Promise.all(all.map((client, index) => client.execute.put(`key-${index}`, { text: '' })))
  return performance.now() - startedMs
}
