import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from '@quorate/testkit'
import type { ProcessCluster, Server } from '../../torture/kafka/cluster.ts'

const patiently = { timeoutMs: 3_600_000, maxPauseMs: 500 }
const ready = /"to":"running"/g

/** A Quorate server whose nodes report to the other functions of this file. */
export function probed(server: Server): Server {
  const flags = ['--expose-gc', `--import=${import.meta.resolve('./probe.ts')}`]
  return { ...server, start: (file) => server.start(file).toSpliced(1, 0, ...flags) }
}

/** Runs `cause`, and waits for the next match of `pattern` in a node's output. */
async function nextMatch(
  cluster: ProcessCluster,
  id: number,
  pattern: RegExp,
  cause: () => void,
): Promise<RegExpExecArray> {
  const { length } = await cluster.output(id)
  const find = async () => (await cluster.output(id)).slice(length).matchAll(pattern).next().value
  const hasEnded = (): boolean => (cluster.process(id).exitCode ?? cluster.process(id).signalCode) !== null
  cause()
  await eventually(
    `node ${id} prints ${pattern}`,
    async () => hasEnded() || (await find()) !== undefined,
    patiently,
  )
  const match = await find()
  if (match === undefined)
    throw new Error(`node ${id} has ended:\n${(await cluster.output(id)).slice(-4_000)}`)
  return match
}

/** Starts a broker, and waits until it serves clients. */
export async function startUntilReady(cluster: ProcessCluster, id: number): Promise<void> {
  await nextMatch(cluster, id, ready, () => cluster.start([id]))
}

/** The heap and buffers of the first broker after a collection, which stops it meanwhile. */
export async function retainedBytes(cluster: ProcessCluster): Promise<number> {
  const [, bytes] = await nextMatch(cluster, 1, /probe: retains (\d+)/g, () =>
    cluster.process(1).kill('SIGUSR2'),
  )
  return Number(bytes)
}

/** What has disturbed the brokers between their start of service and their shutdown. A block includes the wait for a core. */
export async function disturbances(
  cluster: ProcessCluster,
): Promise<{ blockSeconds: number; fencings: number }> {
  let blockMs = 0
  let fencings = 0
  for (const id of cluster.ids) {
    let isServing = false
    for (const line of (await cluster.output(id)).split('\n')) {
      const state = /"to":"(running|fenced|shutting-down)/.exec(line)?.[1]
      if (state === 'fenced') fencings++
      else if (state !== undefined || line === 'probe: started') isServing = state === 'running'
      if (isServing) blockMs = Math.max(blockMs, Number(/^probe: blocked (\d+)/.exec(line)?.[1] ?? 0))
    }
  }
  return { blockSeconds: blockMs / 1_000, fencings }
}

/** Waits until each broker has `partitions` segments of at least `bytes`. Until then, the journal hides the cost of those files. */
export async function untilInSegments(
  cluster: ProcessCluster,
  partitions: number,
  bytes: number,
  ids = cluster.ids,
): Promise<void> {
  for (const id of ids) {
    const logs = async (): Promise<string[]> =>
      (await readdir(cluster.logPath(id, ''))).filter((name) => /^[\w-]{22}-\d+$/.test(name))
    while ((await logs()).length < partitions) await sleep(5_000)
    for (const log of await logs()) {
      const file = join(cluster.logPath(id, log), `${'0'.repeat(20)}.log`)
      await eventually(`${file} has its records`, async () => (await stat(file)).size >= bytes, patiently)
    }
  }
}
