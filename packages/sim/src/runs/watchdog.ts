/**
 * The main thread of a `SeedProcess`. Seeds run in a second thread, so this one can enforce their limits whatever they do.
 *
 * A seed is charged for the CPU time that it uses, and for the time that it sleeps, which a sound seed hardly does. Time in which it
 * waits for a processor is neither, so a busy machine fails no seed.
 */
import { Worker } from 'node:worker_threads'
import type { ThreadMessage } from './run-in-thread.ts'
import type { RunResult } from './run.ts'
import type { SeedProcessOptions, SeedReply, SeedRequest } from './seed-process.ts'

const options = JSON.parse(process.argv[2]!) as SeedProcessOptions
const { checkIntervalMs, maxBlockedMs, maxSeedMs, maxMemoryMiB } = options
const thread = new Worker(new URL('./run-in-thread.ts', import.meta.url), {
  workerData: options,
  // V8 must collect garbage well before the process reaches its limit.
  resourceLimits: { maxOldGenerationSizeMb: maxMemoryMiB / 2 },
})

let running:
  | { readonly seed: number; readonly beganCpuMs: number; heartbeatCpuMs: number; sleptMs: number }
  | undefined
let lastIdleMs = 0

function cpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1_000
}

const memoryMiB = (): number => process.memoryUsage.rss() / 2 ** 20

function reply(result: RunResult, isReusable: boolean): void {
  if (running === undefined) return
  process.send!({ result, cpuMs: cpuMs() - running.beganCpuMs, isReusable } satisfies SeedReply)
  running = undefined
}

function fail(message: string): void {
  if (running !== undefined) reply({ seed: running.seed, message }, false)
}

function checkLimits(): void {
  const { idle } = thread.performance.eventLoopUtilization()
  // A longer sleep than one interval means that this thread did not run either, as on a suspended machine.
  const sleptMs = Math.min(idle - lastIdleMs, checkIntervalMs)
  lastIdleMs = idle
  if (running === undefined) return
  running.sleptMs += sleptMs
  if (memoryMiB() > maxMemoryMiB) fail(`out of memory: the process exceeds ${maxMemoryMiB} MiB`)
  else if (cpuMs() - running.heartbeatCpuMs > maxBlockedMs)
    fail(`hangs: one event takes more than ${maxBlockedMs / 1_000} s of CPU`)
  else if (cpuMs() - running.beganCpuMs + running.sleptMs > maxSeedMs)
    fail(`hangs: no result after ${maxSeedMs / 1_000} s of CPU or sleep`)
}

thread.on('message', (message: ThreadMessage) => {
  // Memory that earlier seeds have left behind must not fail a later one.
  if (message !== 'heartbeat') reply(message, memoryMiB() < maxMemoryMiB / 4)
  else if (running !== undefined) running.heartbeatCpuMs = cpuMs()
})
thread.on('error', (error: unknown) => fail(String(error)))
thread.on('exit', (code) =>
  fail(
    code === 0
      ? 'hangs: it waits for a promise that nothing can settle'
      : `its thread exited with code ${code}`,
  ),
)
process.on('message', (request: SeedRequest) => {
  running = { seed: request.seed, beganCpuMs: cpuMs(), heartbeatCpuMs: cpuMs(), sleptMs: 0 }
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
  thread.postMessage(request)
})
// The campaign may be killed at any time, even before this module has loaded.
setInterval(() => (process.connected ? checkLimits() : process.exit()), checkIntervalMs)
