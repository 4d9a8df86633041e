import { Worker } from 'node:worker_threads'
import type { Clock } from '@quorate/base'
import type { SearchRequest, SearchResult } from './search-thread.ts'

/** The result of a search for an injected bug. */
export interface BugSearch extends SearchResult {
  readonly bug: string
  readonly seconds: number
}

/** The bugs to search for, and the seeds to run for each. */
export interface SearchOptions extends Omit<SearchRequest, 'bug'> {
  readonly bugs: readonly string[]
  /** Bugs to search for in parallel. Results do not depend on it, but their order does. */
  readonly jobs: number
  readonly clock: Pick<Clock, 'now'>
}

/**
 * Injects each bug in a thread of its own, and runs seeds until it is found. `onResult` is called as each search ends.
 *
 * A search that fails, as for a bug that no longer applies to the source, has a message and no seed. The others continue.
 */
export async function searchAll(
  { bugs, jobs, clock, firstSeed, seeds }: SearchOptions,
  onResult: (result: BugSearch) => void,
): Promise<void> {
  // The jobs share this iterator, so each bug is taken once.
  const remaining = bugs.values()
  const searchRemaining = async (): Promise<void> => {
    for (const bug of remaining) {
      const beganMs = clock.now()
      const result = await searchFor({ bug, firstSeed, seeds }).catch(({ message }: Error) => ({ message }))
      onResult({ bug, seconds: (clock.now() - beganMs) / 1_000, ...result })
    }
  }
  await Promise.all(Array.from({ length: jobs }, searchRemaining))
}

/** Injects one bug in its own thread and runs seeds. Rejects if the bug no longer applies to the source. */
export function searchFor(workerData: SearchRequest): Promise<SearchResult> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(new URL('./search-thread.ts', import.meta.url), { workerData })
    worker.once('message', resolve)
    worker.once('error', reject)
    worker.once('exit', (code) =>
      reject(new Error(`the search for "${workerData.bug}" ended with code ${code}`)),
    )
  })
}
