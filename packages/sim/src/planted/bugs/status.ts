import { type PlantedBug, storeBug } from '../planted-bug.ts'

/** Bugs that mislead an operator. */
export const statusBugs: readonly PlantedBug[] = [
  storeBug(
    'status: leads with a clock that it knows to be wrong',
    'node/status/clock-watch.ts',
    '(this.#majority ? Math.floor(own.now() + this.#majority.leadMs) : own.wallTime())',
    'own.wallTime()',
  ),
  storeBug(
    'status: counts voters as spare that cannot reach each other',
    'node/status/spare-voters.ts',
    'if (doubter === undefined) return',
    'return',
  ),
  storeBug(
    'status: gives a backup of an empty node',
    'api/backup/backup-store.ts',
    '  assertNotEmpty(node)\n',
    '',
  ),
  storeBug(
    'status: forgets a lapse at the next good moment',
    'node/status/lapses.ts',
    'this.#goodChecks >= repeated.calmChecks',
    '!isBad',
  ),
]
