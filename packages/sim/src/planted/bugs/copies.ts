import { type PlantedBug, storeBug } from '../planted-bug.ts'

/** Bugs by which a copy of a store harms its original. */
export const copyBugs: readonly PlantedBug[] = [
  {
    ...storeBug(
      'copy: forwards to the leader that the copied log names',
      'backends/shared/shared-ordering.ts',
      'if (!this.#proof.isProven && leader.address !== undefined) await this.#proof.obtain()',
      '',
    ),
    application: 'shared-log',
  },
  storeBug(
    'copy: shares the lineage of its original',
    'features/archive/archiver.ts',
    'if (chunks.rivals === undefined) return false',
    'chunks.rivals = undefined\nif (chunks.rivals === undefined) return false',
  ),
  {
    ...storeBug(
      'copy: ignores the spans of its log',
      'protocol/ancestry.ts',
      'if (spans?.[0] === undefined) return undefined',
      'if (spans?.[0] === undefined || id > 0) return undefined',
    ),
    application: 'shared-log',
  },
]
