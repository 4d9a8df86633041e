/** The time from the death of a leader to the next write, under writes. Each fault meets a new cluster. */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { crc32 } from 'node:zlib'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { controller } from '@quorate/controller'
import { connectDefinition } from '@quorate/shards'
import { openStore } from '@quorate/store'
import { eventually, Process } from '@quorate/testkit'
import { type Site, startEtcd, type System } from '../distance/systems.ts'
import { untilCommitMs } from '../headline/failover.ts'
import { besideRepository, inDirectory } from '../report/in-directory.ts'
import { median, paired, repeated, type Row } from '../table.ts'
import { makeCredentials } from './credentials.ts'
import { valuesIn } from './definition.ts'
import { clientOptionsOf, type Link } from './links.ts'
import type { ServerTask } from './server.ts'

type Started = Omit<System, 'read'>

interface Setup {
  readonly link?: Link
  readonly shards?: number
  readonly peerTimeoutMs?: number
}

const callers = 8
const common = { unit: 'ms', promise: 'at most', group: 'failover' } as const

export async function* failoverRows(runs: number, etcd: string): AsyncIterable<Row> {
  const beside = (signal: NodeJS.Signals, peerTimeoutMs?: number) =>
    repeated<[number, number]>(runs, async () => [
      await failoverMs((site) => startShards(site, { ...(peerTimeoutMs && { peerTimeoutMs }) }), signal),
      await failoverMs(
        (site) => startEtcd({ ...site, ...(peerTimeoutMs && { timeoutMs: peerTimeoutMs }) }, etcd),
        signal,
      ),
    ])
  for (const [name, signal, peerTimeoutMs] of [
    ['SIGKILL, default timeouts', 'SIGKILL', undefined],
    ['SIGSTOP, timeouts of 2 s', 'SIGSTOP', 2_000],
  ] as const) {
    const pairs = await beside(signal, peerTimeoutMs)
    const [value, peerValue] = [0, 1].map((side) => Math.max(...pairs.map((pair) => pair[side]!))) as [
      number,
      number,
    ]
    yield { ...common, row: `${name}: median`, peer: 'etcd', ...paired(pairs) }
    yield { ...common, row: `${name}: worst`, peer: 'etcd', value, peerValue }
  }
  for (const [name, setup, count] of [
    ['TLS and logins', { link: await makeCredentials() }, runs],
    ['WebSockets', { link: 'WebSockets' }, runs],
    ['10,000 shards', { shards: 10_000 }, Math.min(runs, 3)],
  ] as const) {
    const times = await repeated(count, () => failoverMs((site) => startShards(site, setup), 'SIGKILL'))
    yield { ...common, row: `SIGKILL, ${name}: median`, value: median(times), peer: 'goal', peerValue: 500 }
  }
}

export function failoverMs(start: (site: Site) => Promise<Started>, signal: NodeJS.Signals): Promise<number> {
  return inDirectory(async (directory) => {
    const load = new AbortController()
    await using stack = new AsyncDisposableStack()
    const system = await start({ directory, stack, route: async (address) => address })
    stack.defer(() => load.abort())
    const first = await leaderOf(system)
    // The writes that the fault interrupts may fail.
    const writeOn = async (key: number): Promise<void> => {
      while (!load.signal.aborted) await system.write((first + 1) % 3, key).catch(() => sleep(10))
    }
    for (let key = 0; key < callers; key++) void writeOn(key)
    // The fault must not fall in step with a heartbeat.
    await sleep(1_000 + 2_000 * Math.random())
    const leader = await leaderOf(system)
    process.kill(system.pids[leader]!, signal)
    return await untilCommitMs(system, (leader + 1) % 3)
  }, besideRepository)
}

async function leaderOf(system: Started): Promise<number> {
  const index = await system.leaderIndex()
  if (index === -1) throw new Error('a system has lost its leader; the machine is too busy')
  return index
}

/** Three servers. The controller and the client run in this process, and all writes go to the shard that a fencing moves last. */
export async function startShards(
  { directory, stack }: Site,
  { link = 'tcp', shards = 6, peerTimeoutMs }: Setup,
): Promise<Started> {
  const peers = { 1: await freeAddress() }
  const voter = stack.use(
    await openStore(controller, { id: 1, peers, path: join(directory, 'controller'), logger: silentLogger }),
  )
  await voter.execute.beginCluster({ clusterId: 'benchmark' })
  const ids = [11, 12, 13]
  const servers = await Array.fromAsync(ids, () => freeAddress())
  const processes = ids.map((id, index) => {
    const home = join(directory, `server-${id}`)
    const task: ServerTask = {
      id,
      peers,
      listen: servers[index]!,
      path: join(home, 'data'),
      shards,
      link,
      peerTimeoutMs,
    }
    return stack.use(new Process(join(import.meta.dirname, 'server.ts'), home, { task }))
  })
  await Promise.all(processes.map((one) => one.start()))
  const definition = valuesIn(shards)
  await voter.execute.createTopics({ topics: [definition.topic] })
  const client = stack.use(connectDefinition(definition, { servers, ...clientOptionsOf(link) }))
  const keys = new Map<number, string>()
  for (let index = 0; keys.size < shards; index++) keys.set(crc32(`key-${index}`) % shards, `key-${index}`)
  const write = (shard: number) => client.execute.put(keys.get(shard)!, { text: 'v'.repeat(100) })
  const unwritten = Array.from({ length: shards }).keys()
  const fill = async (): Promise<void> => {
    for (const partitionId of unwritten)
      await eventually('a shard takes a write', () => write(partitionId).then(() => true))
  }
  await Promise.all(Array.from({ length: 64 }, fill))
  return {
    pids: processes.map(({ pid }) => pid),
    leaderIndex: async () => ids.indexOf([...voter.image.partitions].at(-1)!.leader),
    write: () => write(shards - 1),
  }
}
