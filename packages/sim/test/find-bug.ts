import type { SearchResult } from '../src/planted/search-thread.ts'
import { searchFor } from '../src/planted/search.ts'

/** A search ends at its first violation, so a limit far above the usual few seeds costs nothing while the check works. */
export const searchedSeeds = 100

/** Injects `bug`, and runs seeds until one breaks a rule. */
export function findBug(bug: string, firstSeed: number = 1): Promise<SearchResult> {
  return searchFor({ bug, firstSeed, seeds: searchedSeeds })
}
