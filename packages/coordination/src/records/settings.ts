import { command, refuse, table, value } from '@quorate/store'
import { z } from 'zod'

/** How many paths may have a value. */
const maxSettings = 100_000
/** The number of deletions that are remembered for watchers that resume. */
const maxDeletions = 10_000

/** Configuration by path. `revision` is the offset after the first record of the last change. */
export const settings = table(
  3,
  { path: z.string(), value: z.unknown(), revision: z.int() },
  { key: 'path', index: ['revision'] },
)

/** Recent deletions. */
export const deletions = table(
  4,
  { path: z.string(), revision: z.int() },
  { key: 'path', index: ['revision'] },
)

/** The latest forgotten deletion. A watcher with an older revision gets a reset. */
export const forgottenRevision = value(5, z.int(), 0)

const change = z.object({
  path: z.string(),
  value: z.unknown(),
  isDeletion: z.boolean(),
  ifRevision: z.int().optional(),
})

/**
 * Applies all changes, or none if an expected revision does not match. Revision 0 means that the path has no value.
 *
 * If nothing changes, it returns a revision below that of the next change, so a watch from there misses nothing.
 */
export const configure = command(
  { settings, deletions, forgottenRevision },
  { changes: z.array(change) },
  (tx, { changes }, at) => {
    const { offset } = at
    const revision = offset + 1
    for (const { path, value, isDeletion, ifRevision } of changes) {
      const found = tx.settings.get(path)?.revision ?? 0
      if (ifRevision !== undefined && ifRevision !== found)
        return refuse('changed', { path, revision: found })
      if (!isDeletion) {
        tx.settings.set({ path, value, revision })
        tx.deletions.delete(path)
      } else if (found > 0) {
        tx.settings.delete(path)
        tx.deletions.set({ path, revision })
      }
    }
    if (tx.settings.size > maxSettings) return refuse('too-many', { most: maxSettings })
    while (tx.deletions.size > maxDeletions) {
      const oldest = tx.deletions.by('revision').first()!
      tx.deletions.delete(oldest.path)
      tx.forgottenRevision.set(oldest.revision)
    }
    return at.offset === offset ? offset : revision
  },
)
