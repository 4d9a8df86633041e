import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freeAddress, seededRandom } from '@quorate/base/testing'
import { eventually } from '@quorate/testkit'
import type { EventsOptions, EventsReport } from '../campaign.ts'
import { Process } from '../processes.ts'
import { ownRoot, type Task } from '../task.ts'
import type { Operations } from './node.ts'

const eventsPerCommand = 10
const patient = { timeoutMs: 1_800_000, maxPauseMs: 1_000 }

/** Upgrades a history that `oldRoot` wrote node by node, and then gives it a new tag, under writes and with a kill. */
export async function runRewrite(
  { oldRoot, directory, seed, report }: EventsOptions,
  events: number,
): Promise<EventsReport> {
  await using stack = new AsyncDisposableStack()
  const random = seededRandom(seed)
  const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
  const nodes = [1, 2, 3].map((id) => {
    const node = new Process<Operations>('rewrite/node.ts', join(directory, `node-${id}`))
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
  const digest = async (node: Process<Operations>, tags: readonly string[] = []) => {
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
  for (const [name, change, tag, every] of stages) {
    const [beganMs, sizeBefore] = [performance.now(), await mebibytesOf(path)]
    const stop = new AbortController()
    let peak = sizeBefore
    const measuring = Promise.all([
      repeat(stop.signal, 500, async () => (peak = Math.max(peak, await mebibytesOf(path)))),
      ...Object.entries(writers).map(async ([kind, write]) => {
        figures[`${name}: longest pause of ${kind}, ms`] = await repeat(stop.signal, 10, write)
      }),
    ])
    try {
      for (const node of nodes) {
        await node.call('close')
        await node.restart(change)
        await eventually('the node has caught up', () => node.call('barrier'), patient)
      }
      await sleep(2_000)
      await random.pick(nodes).restart()
      for (const node of nodes) {
        const { count } = await digest(node, [tag])
        if (count !== Math.ceil((events - 7) / every)) violations.push(`${name}: ${tag} has ${count} events`)
      }
      const seconds = await untilSettled(path, beganMs)
      figures[`${name}: seconds`] = Math.round(seconds)
    } finally {
      stop.abort()
      await measuring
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

/** A rewrite runs in the background. @returns the seconds from `beganMs` until the directory last changed by a MiB a second */
async function untilSettled(path: string, beganMs: number): Promise<number> {
  let [changedMs, size] = [performance.now(), await mebibytesOf(path)]
  while (performance.now() - changedMs < 10_000) {
    await sleep(2_000)
    const now = await mebibytesOf(path)
    if (Math.abs(now - size) >= 2) changedMs = performance.now()
    size = now
  }
  return (changedMs - beganMs) / 1_000
}

/** Repeats `step` until `signal` aborts. @returns the most milliseconds between two successes */
async function repeat(signal: AbortSignal, pauseMs: number, step: () => Promise<unknown>): Promise<number> {
  let [longestMs, lastMs] = [0, performance.now()]
  for (; !signal.aborted; await sleep(pauseMs)) {
    const isDone = await step().then(
      () => true,
      () => false,
    )
    longestMs = Math.max(longestMs, performance.now() - lastMs)
    if (isDone) lastMs = performance.now()
  }
  return Math.round(longestMs)
}

/** `du` fails if a file vanishes meanwhile, but still prints the sum. */
function mebibytesOf(path: string): Promise<number> {
  return new Promise((resolve) =>
    execFile('du', ['-sm', path], (_, output) => resolve(Number.parseInt(output, 10))),
  )
}
