/** Stands in for the simulator. The seed is an index into `behaviours`. */
import { setImmediate } from 'node:timers/promises'
import { noReach } from '../../src/reach.ts'
import type { RunResult } from '../../src/runs/run.ts'

const held: unknown[] = []

export const behaviours = {
  passes: () => undefined,
  // As on a busy machine, the thread gets no CPU while its event loop has work.
  starves: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_500),
  'loops in one event': () => {
    for (;;);
  },
  'has endless events': async () => {
    for (;;) await setImmediate()
  },
  'awaits nothing': () => new Promise(() => undefined),
  sleeps: () => new Promise(() => void setInterval(() => undefined, 1_000)),
  'fills the heap': () => {
    for (;;) held.push(Array.from({ length: 10_000 }))
  },
  'fills buffers': () => {
    held.push(Buffer.alloc(300 * 2 ** 20, 1))
    for (;;);
  },
  'is killed': () => process.kill(process.pid, 'SIGKILL'),
  'leaves a rejection': () => void Promise.reject(new Error('left behind')),
}

export async function runSeed(seed: number): Promise<RunResult> {
  await Object.values(behaviours)[seed]!()
  return { seed, events: 1, virtualMs: 1, reach: noReach() }
}
