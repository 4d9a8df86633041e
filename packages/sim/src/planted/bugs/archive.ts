import { type PlantedBug, storeBug } from '../planted-bug.ts'

/** Bugs in the writer of an archive. */
export const archiveBugs: readonly PlantedBug[] = [
  storeBug(
    'archive: lose a chunk whose request has failed',
    'features/archive/write/chunk-writer.ts',
    'encodeChunk({ previous: before.chunk, last, batches }))',
    'encodeChunk({ previous: before.chunk, last, batches })).catch(() => undefined)',
  ),
  storeBug(
    'archive: delete a base too early',
    'features/archive/planner.ts',
    'takenAtMs <= cutoffMs',
    'takenAtMs <= cutoffMs + 30_000',
  ),
]
