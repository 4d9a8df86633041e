import type { Controller } from '@quorate/controller'
import type { ChangeReader } from '@quorate/store'
import { type DeltaApplierOptions, OrderedApplier } from './delta-applier.ts'

interface DeltaApplierReader extends ChangeReader<Controller> {
  /** Follows this reader, and gives the first publisher the images that arrive during a backoff. */
  readonly duringBackoff: ChangeReader<Controller>
}

/** Feeds a delta applier from `store.follow`, which logs a failed publisher and retries with backoff. */
export function deltaApplierReader(options: DeltaApplierOptions): DeltaApplierReader {
  const applier = new OrderedApplier(options)
  return {
    name: 'delta applier',
    // Consecutive images share their unchanged rows, so the applier's comparison costs the size of the change.
    read: async ({ image }, { signal }) => void (await applier.applyImage(image, { signal })),
    duringBackoff: {
      name: 'roles of the broker',
      read: ({ image }, { signal }) => applier.applyToFirst(image, signal),
    },
  }
}
