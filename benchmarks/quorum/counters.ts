import { readFileSync } from 'node:fs'
import type { HeapProfiler, Runtime } from 'node:inspector'
import { Session } from 'node:inspector/promises'

/** Amounts of work, by name. */
export type Counts = Record<string, number>

/** Stops a counter. */
export type StopCounting = () => Promise<Counts>

/** Each starts counting in this process. Profilers add work of their own, so run one at a time. */
export const counters = {
  /** Microseconds of all threads. */
  cpu: () =>
    since(() => {
      const { user, system } = process.cpuUsage()
      return { 'CPU time, user': user, 'CPU time, kernel': system }
    }),
  events: () =>
    since(() => {
      const calls = readFileSync('/proc/self/io', 'utf8').matchAll(/sysc[rw]: (\d+)/g)
      return {
        'wake-ups': process.resourceUsage().voluntaryContextSwitches,
        'read and write system calls': [...calls].reduce((sum, [, count]) => sum + Number(count), 0),
      }
    }),
  time: sampleTime,
  allocations: sampleAllocations,
} satisfies Record<string, () => Promise<StopCounting>>

function since(read: () => Counts): Promise<StopCounting> {
  const before = read()
  return Promise.resolve(() => {
    const counts = read()
    for (const name of Object.keys(counts)) counts[name]! -= before[name]!
    return Promise.resolve(counts)
  })
}

/** Microseconds of the main thread, by layer. They include the time in which another process had its core. */
async function sampleTime(): Promise<StopCounting> {
  const session = new Session()
  session.connect()
  await session.post('Profiler.enable')
  await session.post('Profiler.start')
  return async () => {
    const { nodes, samples = [], startTime, endTime } = (await session.post('Profiler.stop')).profile
    session.disconnect()
    const byId = new Map(nodes.map((node) => [node.id, node]))
    const counts: Counts = {}
    const visit = (id: number, caller: string): void => {
      const { callFrame, hitCount = 0, children = [] } = byId.get(id)!
      if (callFrame.functionName === '(idle)') return
      const layer = layerOf(callFrame, caller)
      add(counts, `main thread, ${layer}`, (hitCount * (endTime - startTime)) / samples.length)
      for (const child of children) visit(child, layer)
    }
    visit(nodes[0]!.id, runtime)
    return counts
  }
}

/** Bytes allocated on the JavaScript heap, by layer. */
async function sampleAllocations(): Promise<StopCounting> {
  const session = new Session()
  session.connect()
  const collected = { includeObjectsCollectedByMinorGC: true, includeObjectsCollectedByMajorGC: true }
  await session.post('HeapProfiler.startSampling', { samplingInterval: 4096, ...collected })
  return async () => {
    const { head } = (await session.post('HeapProfiler.stopSampling')).profile
    session.disconnect()
    const counts: Counts = {}
    const visit = (node: HeapProfiler.SamplingHeapProfileNode, caller: string): void => {
      const layer = layerOf(node.callFrame, caller)
      add(counts, `allocated, ${layer}`, node.selfSize)
      for (const child of node.children) visit(child, layer)
    }
    visit(head, runtime)
    return counts
  }
}

const runtime = 'Node.js'

/** Built-in functions and `base` count for the layer that called them. */
function layerOf({ url }: Runtime.CallFrame, caller: string): string {
  if (/node_modules\/(abstract|classic)-level\//.test(url)) return 'level'
  return /\/packages\/(?!base\/)([^/]+)\/src\//.exec(url)?.[1] ?? caller
}

function add(counts: Counts, name: string, amount: number): void {
  counts[name] = (counts[name] ?? 0) + amount
}
