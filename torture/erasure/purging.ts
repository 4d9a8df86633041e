import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freeAddress } from '@quorate/base/testing'
import type { EventsReport } from '../events/campaign.ts'
import { Process } from '../events/processes.ts'
import { ownRoot } from '../events/task.ts'
import { bytesBelow, mebibytes } from './disk-use.ts'
import type { Operations } from './node.ts'

type Node = Process<Operations>

/** What one purge under writes has cost. */
interface Cost {
  readonly seconds: number
  /** The most on any node. */
  readonly extraBytes: number
  readonly heapBytes: number
  readonly rateBefore: number
  readonly rateDuring: number
}

const baselineMs = 5_000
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
): Promise<EventsReport> {
  await using stack = new AsyncDisposableStack()
  const ids = Array.from({ length: nodeCount }, (_, index) => index + 1)
  const peers = Object.fromEntries(
    await Promise.all(ids.map(async (id) => [id, await freeAddress()] as const)),
  )
  const paths = ids.map((id) => join(directory, `data-${id}`))
  const nodes = ids.map((id) => {
    const node: Node = new Process('../erasure/node.ts', join(directory, `node-${id}`))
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
    if (cost.rateDuring < cost.rateBefore / 2)
      violations.push(`${size} events: writes lost more than half their rate`)
    Object.assign(figures, {
      [`${size} events: seconds`]: Math.round(10 * cost.seconds) / 10,
      [`${size} events: most extra MiB on a node`]: mebibytes(cost.extraBytes),
      [`${size} events: most MiB of live heap`]: mebibytes(cost.heapBytes),
      [`${size} events: writes a second before`]: Math.round(cost.rateBefore),
      [`${size} events: writes a second during`]: Math.round(cost.rateDuring),
    })
  }
  const [small, large] = costs as [Cost, Cost]
  if (large.seconds > 4 * linearSlack * small.seconds)
    violations.push('the time grows faster than the history')
  if (large.extraBytes > 4 * linearSlack * small.extraBytes + fixedBytes)
    violations.push('the extra disk space grows faster than the history')
  if (large.heapBytes > small.heapBytes + heapSlackBytes) violations.push('the heap grows with the history')
  return { figures, violations: [...violations, ...nodes.flatMap(({ failures }) => failures)] }
}

async function measure(nodes: readonly Node[], paths: readonly string[]): Promise<Cost> {
  const writer = nodes[0]!
  const writing = writer.call('write')
  let [before, extraBytes, heapBytes] = [paths.map(bytesBelow), 0, 0]
  /** Both rates are taken under the same sampling, because a collection of the heap pauses the writers. */
  const during = async (work: Promise<unknown>): Promise<readonly [seconds: number, rate: number]> => {
    ;[before, extraBytes, heapBytes] = [paths.map(bytesBelow), 0, 0]
    const [beganMs, writes] = [performance.now(), await writer.call('writes')]
    const done = work.then(() => true)
    for (let round = 0; !(await Promise.race([done, sleep(100, false)])); round++) {
      extraBytes = Math.max(extraBytes, ...paths.map((path, index) => bytesBelow(path) - before[index]!))
      if (round % 20 === 2)
        heapBytes = Math.max(heapBytes, ...(await Promise.all(nodes.map((node) => node.call('liveHeap')))))
    }
    const seconds = (performance.now() - beganMs) / 1_000
    return [seconds, ((await writer.call('writes')) - writes) / seconds]
  }
  await sleep(baselineMs / 5)
  const [, rateBefore] = await during(sleep(baselineMs))
  const [seconds, rateDuring] = await during(writer.call('purge'))
  await Promise.all([writer.call('stop'), writing])
  return { seconds, extraBytes, heapBytes, rateBefore, rateDuring }
}
