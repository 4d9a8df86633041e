import { Worker } from 'node:worker_threads'
import { plantedBugs } from './catalogue.ts'
import type { SearchRequest, SearchResult } from './search-thread.ts'

/** The result of a search for an injected bug. */
export interface BugSearch extends SearchResult {
  readonly bug: string
  readonly seconds: number
}

/** Injects each bug that `isWanted` selects, one at a time in its own thread, and runs seeds until it is found. */
export async function* searchAll(
  seeds: number,
  now: () => number,
  isWanted: (bug: string) => boolean = () => true,
): AsyncGenerator<BugSearch> {
  for (const { name } of plantedBugs) {
    if (!isWanted(name)) continue
    const beganMs = now()
    const result = await searchFor({ bug: name, firstSeed: 1, seeds })
    yield { bug: name, seconds: (now() - beganMs) / 1_000, ...result }
  }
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
