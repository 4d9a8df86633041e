import type { PlantedBug } from '../planted-bug.ts'

const bug = (name: string, file: string, find: string, replace: string): PlantedBug => ({
  name,
  package: 'store',
  edits: [{ file, find, replace }],
})

/** Bugs in erasures and purges that bring an event back, or lose another. */
export const erasureBugs: readonly PlantedBug[] = [
  bug(
    'erasure: misses the events that are not committed yet',
    'node/leader/eraser.ts',
    'this.#uncommitted.find(query, erase.after) === undefined',
    'true',
  ),
  bug(
    'erasure: is forgotten when the index is opened again',
    'event-index/open-index.ts',
    'saved.firstErasure !== undefined',
    'false',
  ),
  bug(
    'erasure: is not waited for by a read from an index that lags',
    'node/events/local-pages.ts',
    'indexer.offset < (history.erasure?.offset ?? 0)',
    'false',
  ),
  bug(
    'erasure: hides a masked event from its new tags',
    'event-index/erased-events.ts',
    'this.#masks.size === 0',
    'true',
  ),
  bug(
    'erasure: is undone by the copy of a purge',
    'event-index/event-index.ts',
    'return this.#hasErasures',
    'return this.#hasErasures && (given.length !== 2 || given[0]!.typeIds.length > 0)',
  ),
  bug(
    'erasure: a purge deletes the log that its copy needs',
    'node/events/event-history.ts',
    'purge?.ready?.keptFrom ?? 0',
    'purge?.ready === undefined ? 0 : Infinity',
  ),
  bug(
    'erasure: a purge loses an event where its copy resumes',
    'node/events/rewrite/copy-history.ts',
    'Math.max(start, rewrite.copied)',
    "Math.min(offset, Math.max(start, rewrite.copied) + (rewrite.plan === '' ? 10 : 0))",
  ),
]
