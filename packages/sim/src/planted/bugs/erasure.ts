import { type PlantedBug, storeBug } from '../planted-bug.ts'

/** Bugs in erasures and purges that bring an event back, or lose another. */
export const erasureBugs: readonly PlantedBug[] = [
  storeBug(
    'erasure: misses the events that are not committed yet',
    'node/leader/eraser.ts',
    'this.#uncommitted.find(query, erase.after) === undefined',
    'true',
  ),
  storeBug(
    'erasure: is forgotten when the index is opened again',
    'event-index/open-index.ts',
    'saved.firstErasure !== undefined',
    'false',
  ),
  storeBug(
    'erasure: is not waited for by a read from an index that lags',
    'node/events/local-pages.ts',
    'indexer.offset < (history.erasure?.offset ?? 0)',
    'false',
  ),
  storeBug(
    'erasure: hides a masked event from its new tags',
    'event-index/erased-events.ts',
    'this.#masks.size === 0',
    'true',
  ),
  storeBug(
    'erasure: is undone by the copy of a purge',
    'event-index/event-index.ts',
    'return this.#hasErasures',
    'return this.#hasErasures && (given.length !== 2 || given[0]!.typeIds.length > 0)',
  ),
  storeBug(
    'erasure: a purge deletes the log that its copy needs',
    'node/event-history.ts',
    'purge?.ready?.keptFrom ?? 0',
    'purge?.ready === undefined ? 0 : Infinity',
  ),
  storeBug(
    'erasure: a purge loses an event where its copy resumes',
    'node/rewrite/copy-history.ts',
    'Math.max(start, rewrite.copied)',
    "Math.min(offset, Math.max(start, rewrite.copied) + (rewrite.plan === '' ? 10 : 0))",
  ),
  storeBug(
    'erasure: a backup ends before an erasure that its events reflect',
    'client/events/consistent-copy.ts',
    'if (isExact) return moment',
    'if (isExact || query[0]!.typeIds.length === 0) return moment',
  ),
  storeBug(
    'erasure: empties a projection until it is built again',
    'features/projections/projection-builder.ts',
    'await using copy =',
    'await reset((state) => (this.served = this.draft = { state, offset: after })); await this.#options.onAdvance(0); await using copy =',
  ),
]
