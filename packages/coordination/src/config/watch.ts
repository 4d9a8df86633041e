import type { Image } from '@quorate/store'
import type { CoordinationStore } from '../coordination-store.ts'
import type { coordination } from '../records/index.ts'
import type { ConfigChange, Setting, WatchOptions } from './setting.ts'

type Known = Image<typeof coordination>

/**
 * Yields the changes below `prefix`.
 *
 * Rows are found by revision, so any instance can resume from any revision whose later deletions are still recorded.
 */
export async function* watchSettings(
  store: CoordinationStore,
  prefix: string,
  { after, signal }: WatchOptions,
  checked: (found: Setting) => Setting,
): AsyncGenerator<ConfigChange, void, undefined> {
  let seen = after
  for await (const { image, offset } of store.changes({ ...(signal && { signal }), readLog: false })) {
    // A revision from before a restore may belong to writes that were lost. The store may be ahead of this image.
    const { restoredAt = 0 } = store
    const oldestValid = Math.max(image.forgottenRevision, restoredAt <= offset ? restoredAt : 0)
    const isReset = seen === undefined || seen < oldestValid
    const revision = Math.max(seen ?? 0, newestRevision(image), oldestValid)
    if (!isReset && revision === seen) continue
    const later = { from: isReset ? 0 : seen! + 1 }
    const isBelow = ({ path }: { readonly path: string }): boolean => path.startsWith(prefix)
    const settings = [
      ...(isReset ? image.settings.prefix(prefix) : image.settings.by('revision').range(later)),
    ]
    const deleted = isReset ? [] : [...image.deletions.by('revision').range(later)]
    const step = {
      revision,
      isReset,
      settings: settings.filter(isBelow).map(checked),
      deleted: deleted.filter(isBelow).map(({ path }) => path),
    }
    seen = revision
    if (isReset || step.settings.length + step.deleted.length > 0) yield step
  }
}

function newestRevision({ settings, deletions }: Known): number {
  return Math.max(
    settings.by('revision').last()?.revision ?? 0,
    deletions.by('revision').last()?.revision ?? 0,
  )
}
