import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freeAddress, seededRandom } from '@quorate/base/testing'
import { eventually, Process } from '@quorate/testkit'
import type { Outcome } from '../../runner/campaign.ts'
import type { EventsOptions } from '../campaign.ts'
import { ownRoot, type Task } from '../task.ts'
import type { Operations } from './node.ts'

const eventsPerCommand = 10
const patient = { timeoutMs: 1_800_000, maxPauseMs: 1_000 }
const often = { ...patient, maxPauseMs: 100 }

/** Upgrades a history that `oldRoot` wrote, and then gives it a new tag, under writes and with a kill of the leader. */
export async function runRewrite(
  { oldRoot, directory, seed, report }: EventsOptions,
  events: number,
): Promise<Outcome> {
  await using stack = new AsyncDisposableStack()
  const random = seededRandom(seed)
  const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
  const nodes = [1, 2, 3].map((id) => {
    const node = new Process<Operations, Task>(
      join(import.meta.dirname, 'node.ts'),
      join(directory, `node-${id}`),
    )
    node.task = { root: oldRoot, place: { id, peers, path: join(directory, `data-${id}`) } }
    stack.defer(() => node.kill())
    return node
  })
  await Promise.all(nodes.map((node) => node.restart()))
  /** Calls every key. @returns the results */
  const payAll = async (): Promise<string> => {
    const results: number[] = []
    for (let id = 0; id < events;) {
      const ids: number[] = []
      for (; id < events && ids.length < 500; id += eventsPerCommand) ids.push(id)
      const call = { ids, count: eventsPerCommand }
      await eventually(
        'the commands succeed',
        async () => results.push(...(await nodes[0]!.call('pay', call))),
        patient,
      )
    }
    return results.join()
  }
  const digest = async (node: Process<Operations, Task>, tags: readonly string[] = []) => {
    let found = { count: 0, hash: '' }
    await eventually(
      'the node serves the events',
      async () => (found = await node.call('digest', { tags, until: events })),
      patient,
    )
    return found
  }
  const results = await payAll()
  const [before] = await Promise.all(nodes.map((node) => digest(node)))
  report(`the old release wrote ${before!.count} events`)

  const violations: string[] = []
  const figures: Record<string, number> = { events: before!.count }
  const path = join(directory, 'data-1')
  figures['MiB on a node at first'] = await mebibytesOf(path)
  let lastId = events
  const writers = {
    writes: () => random.pick(nodes).call('payPlainly', ++lastId),
    'writes with a key': () => random.pick(nodes).call('pay', { ids: [++lastId], count: 1 }),
  }
  const stages: readonly [string, Partial<Task>, string, number][] = [
    ['upgrade', { root: ownRoot }, 'account:7', 10_000],
    ['new tag', { hasNewTag: true }, 'customer:7', 1_000],
  ]
  const statuses = () => Promise.all(nodes.map((node) => node.call('status')))
  let generation: number | undefined
  const isRewritten = async (): Promise<boolean> =>
    (await statuses()).every((each) => ![undefined, generation].includes(each.generation) && !each.remaining)
  /** Odd while a node restarts and catches up. */
  let restarts = 0
  const restart = async (
    group: readonly Process<Operations, Task>[],
    change?: Partial<Task>,
  ): Promise<void> => {
    restarts += 1
    if (change !== undefined) for (const node of group) await node.call('close')
    await Promise.all(group.map((node) => node.restart(change)))
    for (const node of group) await eventually('the node has caught up', () => node.call('barrier'), patient)
    restarts += 1
  }
  for (const [name, change, tag, every] of stages) {
    const [beganMs, sizeBefore] = [performance.now(), await mebibytesOf(path)]
    const stop = new AbortController()
    let peak = sizeBefore
    const measuring = Promise.all([
      repeat(stop.signal, 500, async () => (peak = Math.max(peak, await mebibytesOf(path)))),
      ...Object.entries(writers).map(async ([kind, write]) => {
        const { longestMs, undisturbedMs } = await repeat(stop.signal, 10, write, () => restarts)
        figures[`${name}: longest pause of ${kind}, ms`] = longestMs
        figures[`${name}: longest pause of ${kind} between restarts, ms`] = undisturbedMs
      }),
    ])
    try {
      // A release without stored tags cannot share a cluster with this one.
      if (name === 'upgrade') await restart(nodes, change)
      else for (const node of nodes) await restart([node], change)
      figures[`${name}: seconds to restart the nodes`] = secondsSince(beganMs)
      const isHalfway = async (): Promise<boolean> =>
        (await statuses()).some(({ remaining }) => remaining > 0 && remaining < events / 2)
      await eventually('half is rewritten', async () => (await isHalfway()) || isRewritten(), often)
      const leader = (await statuses()).findIndex(({ isLeader }) => isLeader)
      figures[`${name}: offsets left at the leader's kill`] = (await statuses())[0]!.remaining
      await restart([nodes[leader] ?? random.pick(nodes)])
      await eventually('every node serves the rewritten history', isRewritten, often)
      figures[`${name}: seconds`] = secondsSince(beganMs)
      await eventually('the index is current', async () => (generation = (await statuses())[0]!.generation))
    } finally {
      stop.abort()
      await measuring
    }
    for (const node of nodes) {
      const { count } = await digest(node, [tag])
      if (count !== Math.ceil((events - 7) / every)) violations.push(`${name}: ${tag} has ${count} events`)
    }
    figures[`${name}: most extra MiB on a node`] = peak - sizeBefore
    figures[`${name}: extra MiB afterwards`] = (await mebibytesOf(path)) - sizeBefore
    for (const [index, node] of nodes.entries())
      if ((await digest(node)).hash !== before!.hash)
        violations.push(`${name}: the events of node ${index + 1} have changed`)
    if ((await payAll()) !== results) violations.push(`${name}: a key has lost its result`)
    report(`${name}: done`)
  }
  return { figures, violations: [...violations, ...nodes.flatMap(({ failures }) => failures)] }
}

function secondsSince(beganMs: number): number {
  return Math.round((performance.now() - beganMs) / 1_000)
}

/**
 * Repeats `step` until `signal` aborts.
 *
 * @returns the most milliseconds between two successes, and the most during which `restarts` stayed even and unchanged
 */
async function repeat(
  signal: AbortSignal,
  pauseMs: number,
  step: () => Promise<unknown>,
  restarts = () => 0,
) {
  let [longestMs, undisturbedMs, lastMs, lastRestarts] = [0, 0, performance.now(), restarts()]
  for (; !signal.aborted; await sleep(pauseMs)) {
    const isDone = await step().then(
      () => true,
      () => false,
    )
    const waitedMs = Math.round(performance.now() - lastMs)
    longestMs = Math.max(longestMs, waitedMs)
    if (restarts() === lastRestarts && lastRestarts % 2 === 0)
      undisturbedMs = Math.max(undisturbedMs, waitedMs)
    if (isDone) [lastMs, lastRestarts] = [performance.now(), restarts()]
  }
  return { longestMs, undisturbedMs }
}

/** `du` fails if a file vanishes meanwhile, but still prints the sum. */
function mebibytesOf(path: string): Promise<number> {
  return new Promise((resolve) =>
    execFile('du', ['-sm', path], (_, output) => resolve(Number.parseInt(output, 10))),
  )
}
