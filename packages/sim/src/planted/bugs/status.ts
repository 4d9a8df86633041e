import { type PlantedBug, storeBug } from '../planted-bug.ts'

function drillBug(...given: Parameters<typeof storeBug>): PlantedBug {
  return { ...storeBug(...given), application: 'drills' }
}

/** Bugs that mislead an operator. */
export const statusBugs: readonly PlantedBug[] = [
  drillBug(
    'status: leads with a clock that it knows to be wrong',
    'node/status/clock-watch.ts',
    '(this.#majority ? Math.floor(own.now() + this.#majority.leadMs) : own.wallTime())',
    'own.wallTime()',
  ),
  drillBug(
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
  drillBug(
    'status: forgets a lapse at the next good moment',
    'node/status/lapses.ts',
    'this.#goodChecks >= repeated.calmChecks',
    '!isBad',
  ),
]
