import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freeAddress } from '@quorate/base/testing'
import { Process } from '@quorate/testkit'
import { ownRoot, type Task } from '../events/task.ts'
import type { Outcome } from '../runner/campaign.ts'
import { bytesBelow, mebibytes } from './disk-use.ts'
import type { Operations } from './node.ts'

type Node = Process<Operations, Task>

/** A period of writes. */
interface Period {
  readonly seconds: number
  /** Of all nodes. Other programs on the machine distort it less than `seconds`, but it leaves out the time that writes wait. */
  readonly cpuSeconds: number
  readonly writes: number
  /** The most on any node. */
  readonly extraBytes: number
  readonly heapBytes: number
}

/** What one purge under writes has cost. */
type Cost = Readonly<Record<'before' | 'during' | 'after', Period>>

const warmUpMs = 5_000
const baselineMs = 15_000
/** By how much the cost of an event may rise from the small purge to the large one. */
const linearSlack = 1.5
/** The log copies up to 256 MiB before it frees the originals, whatever its size. */
const fixedBytes = 2 ** 28
/** The index's recent postings and caches are bounded, but fill up only in a large history. */
const heapSlackBytes = 2 ** 25

/** Erases a thousandth of a history and purges it under writes, at a quarter of `events` and again at all of them. */
export async function runPurging(
  directory: string,
  {
    events,
    nodeCount,
    report,
  }: { readonly events: number; readonly nodeCount: number; readonly report: (line: string) => void },
): Promise<Outcome> {
  await using stack = new AsyncDisposableStack()
  const ids = Array.from({ length: nodeCount }, (_, index) => index + 1)
  const peers = Object.fromEntries(
    await Promise.all(ids.map(async (id) => [id, await freeAddress()] as const)),
  )
  const paths = ids.map((id) => join(directory, `data-${id}`))
  const nodes = ids.map((id) => {
    const node: Node = new Process(join(import.meta.dirname, 'node.ts'), join(directory, `node-${id}`))
    node.task = { root: ownRoot, place: { path: paths[id - 1]!, ...(nodeCount > 1 && { id, peers }) } }
    stack.defer(() => node.kill())
    return node
  })
  await Promise.all(nodes.map((node) => node.restart()))
  const [figures, violations, costs]: [Record<string, number>, string[], Cost[]] = [{}, [], []]
  const sizes = [Math.ceil(events / 4), events]
  const left = { count: 0, sum: 0 }
  for (const [user, size] of sizes.entries()) {
    const from = sizes[user - 1] ?? 0
    await nodes[0]!.call('fill', { from, to: size })
    await nodes[0]!.call('erase', user)
    for (let id = 0; id < size; id++) {
      const change = Number(id >= from) - Number(id % 1_000 === user)
      left.count += change
      left.sum += change * id
    }
    await Promise.all(nodes.map((node) => node.call('count')))
    report(`purging ${size} events`)
    const cost = await measure(nodes, paths)
    costs.push(cost)
    for (const [index, node] of nodes.entries()) {
      const { count, sum } = await node.call('count')
      if (count !== left.count || sum !== left.sum)
        violations.push(`node ${index + 1} has ${count} events, and not the ${left.count} that were left`)
    }
    for (const time of ['seconds', 'cpuSeconds'] as const)
      if (keptShare(cost, time) < 0.5)
        violations.push(`${size} events: writes lost more than half their rate, by ${time}`)
    for (const [name, figure] of Object.entries(figuresOf(cost))) figures[`${size} events: ${name}`] = figure
    report(`purged them in ${Math.round(cost.during.seconds)} s`)
  }
  const [small, large] = costs.map(({ during }) => during) as [Period, Period]
  if (large.cpuSeconds > 4 * linearSlack * small.cpuSeconds)
    violations.push('the time grows faster than the history')
  if (large.extraBytes > 4 * linearSlack * small.extraBytes + fixedBytes)
    violations.push('the extra disk space grows faster than the history')
  if (large.heapBytes > small.heapBytes + heapSlackBytes) violations.push('the heap grows with the history')
  return { figures, violations: [...violations, ...nodes.flatMap(({ failures }) => failures)] }
}

async function measure(nodes: readonly Node[], paths: readonly string[]): Promise<Cost> {
  const writer = nodes[0]!
  const writing = writer.call('write')
  await sleep(warmUpMs)
  const before = await observe(nodes, paths, sleep(baselineMs))
  const during = await observe(nodes, paths, writer.call('purge'))
  const after = await observe(nodes, paths, sleep(baselineMs))
  await Promise.all([writer.call('stop'), writing])
  return { before, during, after }
}

/** Every period is sampled in the same way, because a collection of the heap pauses the writers. */
async function observe(
  nodes: readonly Node[],
  paths: readonly string[],
  work: Promise<unknown>,
): Promise<Period> {
  const totals = async (): Promise<Pick<Period, 'seconds' | 'cpuSeconds' | 'writes'>> => {
    const cpu = await Promise.all(nodes.map((node) => node.call('cpuSeconds')))
    const writes = await nodes[0]!.call('writes')
    return { seconds: performance.now() / 1_000, cpuSeconds: cpu.reduce((sum, each) => sum + each), writes }
  }
  const done = work.then(() => true)
  const [sizes, first] = [paths.map(bytesBelow), await totals()]
  let [extraBytes, heapBytes] = [0, 0]
  for (let round = 0; !(await Promise.race([done, sleep(100, false)])); round++) {
    extraBytes = Math.max(extraBytes, ...paths.map((path, index) => bytesBelow(path) - sizes[index]!))
    if (round % 20 === 2)
      heapBytes = Math.max(heapBytes, ...(await Promise.all(nodes.map((node) => node.call('liveHeap')))))
  }
  const last = await totals()
  const [seconds, cpuSeconds] = [last.seconds - first.seconds, last.cpuSeconds - first.cpuSeconds]
  return { seconds, cpuSeconds, writes: last.writes - first.writes, extraBytes, heapBytes }
}

/** The rate of the writes during a purge, as a share of their rate directly before and after it. */
function keptShare({ before, during, after }: Cost, time: 'seconds' | 'cpuSeconds'): number {
  return during.writes / during[time] / ((before.writes + after.writes) / (before[time] + after[time]))
}

function figuresOf(cost: Cost): Record<string, number> {
  const { during } = cost
  const byPeriod = Object.entries(cost).flatMap(([name, { writes, seconds, cpuSeconds }]) => [
    [`writes a second ${name}`, Math.round(writes / seconds)] as const,
    [`% of a core used ${name}`, Math.round((100 * cpuSeconds) / seconds)] as const,
  ])
  return {
    seconds: Math.round(10 * during.seconds) / 10,
    'CPU seconds': Math.round(10 * during.cpuSeconds) / 10,
    'most extra MiB on a node': mebibytes(during.extraBytes),
    'most MiB of live heap': mebibytes(during.heapBytes),
    ...Object.fromEntries(byPeriod),
    '% of writes a second kept': Math.round(100 * keptShare(cost, 'seconds')),
    '% of writes a CPU second kept': Math.round(100 * keptShare(cost, 'cpuSeconds')),
  }
}
