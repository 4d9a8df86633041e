/** The worker of `RunThread`: receives seeds, and returns the result of each. */
import { parentPort, workerData } from 'node:worker_threads'
import { type ApplicationName, runSeed } from './run.ts'

parentPort?.on('message', (seed: number) => {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
  void runSeed(seed, workerData as ApplicationName).then((result) => parentPort?.postMessage(result))
})
