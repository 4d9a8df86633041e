/** The thread that the watchdog observes: receives seeds, and returns the result of each. */
import { setImmediate } from 'node:timers/promises'
import { parentPort, workerData } from 'node:worker_threads'
import type { RunResult, runSeed } from './run.ts'
import type { SeedProcessOptions, SeedRequest } from './seed-process.ts'

/** A heartbeat shows that the thread's event loop turns. */
export type ThreadMessage = RunResult | 'heartbeat'

const { moduleUrl, checkIntervalMs } = workerData as SeedProcessOptions
const simulator = (await import(moduleUrl)) as { readonly runSeed: typeof runSeed }
const port = parentPort!
const send = (message: ThreadMessage): void => port.postMessage(message)

// Faults cause thousands of errors in each seed, and a campaign prints no stack.
Error.stackTraceLimit = 0

async function run({ seed, application }: SeedRequest): Promise<void> {
  // Only the seed keeps the thread alive, so the thread exits if the seed waits for something that cannot happen.
  port.unref()
  const result = await simulator.runSeed(seed, application)
  // An unhandled rejection must fail this seed, and not the next.
  await setImmediate()
  port.ref()
  send(result)
}

setInterval(() => send('heartbeat'), checkIntervalMs).unref()
port.on('message', (request: SeedRequest) => void run(request))
