import { type PlantedBug, storeBug } from '../planted-bug.ts'

/** Bugs in the cache of entities, and in the commits of consumers. */
export const entityBugs: readonly PlantedBug[] = [
  storeBug(
    'entities: stay cached after an erasure',
    'node/entities/edition.ts',
    'return since < this.erasure && ',
    'return false && ',
  ),
  storeBug(
    'entities: are served from the cache without the events since',
    'node/entities/entity-cache.ts',
    'if (entry.committed.reached >= until) return true',
    'if (entry.committed.reached > 0) return true',
  ),
  storeBug(
    'entities: miss the events that are not committed yet',
    'node/leader/leader-entities.ts',
    'this.#uncommitted.matching(fold.query[0]!, from.reached)',
    '[]',
  ),
  storeBug(
    'consumers: accept the position of a replaced holder',
    'state-machine/system/consumer-rows.ts',
    'this.assertHeldBy(advance.holder)',
    '',
  ),
  storeBug(
    'consumers: accept any position',
    'state-machine/system/consumer-rows.ts',
    'this.assertHeldBy(advance.holder)\n    if (!this.#isNext(advance))',
    'if (false)',
  ),
  storeBug(
    'consumer options: deliver a key out of order',
    'features/consumers/client/schedule.ts',
    'lane.waiting.shift()!',
    'lane.waiting.pop()!',
  ),
  storeBug(
    'consumer options: let the position pass an unfinished event',
    'features/consumers/client/intake.ts',
    'offsets: [offset] }, false, pending)',
    'offsets: [offset] }, false, pending.slice(0, 8))',
  ),
  storeBug(
    'consumer options: lose a deadline that passes without a holder',
    'features/consumers/client/intake.ts',
    'else this.#states.add(offset, { dueMs })',
    'else if (dueMs > term.nowMs) this.#states.add(offset, { dueMs })',
  ),
]
