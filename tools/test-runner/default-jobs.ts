import { availableParallelism } from 'node:os'

/** A job has up to two processes, and their children. */
const bytesPerJob = 2 ** 30

/** One job for each core, unless memory is short, as in a container that limits only memory. */
export function defaultJobs(
  cores: number = availableParallelism(),
  availableBytes: number = process.availableMemory(),
): number {
  return Math.max(1, Math.min(cores, Math.floor(availableBytes / bytesPerJob)))
}
