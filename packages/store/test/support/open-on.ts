import { silentLogger, systemClock, systemRandom } from '@quorate/base'
import type { Complete, Definition } from '../../src/schema/definition/parts.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import type { Ordering } from '../../src/protocol/ordering.ts'
import { StoreNode } from '../../src/assembly/store-node.ts'
import type { Store } from '../../src/assembly/store.ts'

/** Opens a store on an ordering of a test's own. */
export async function openOn<D extends Definition>(
  ordering: Ordering,
  definition: D & Complete<D>,
): Promise<Store<D>> {
  const store = new StoreNode<D>({
    engine: engineOf<D>(definition),
    ordering,
    clock: systemClock,
    random: systemRandom,
    logger: silentLogger,
    commandTimeoutMs: 4_000,
    limits: {
      maxPendingCommands: 10_000,
      maxBatchBytes: 1_048_576,
      maxSteps: 100,
      maxBytes: 1_048_576,
      maxStateBytes: 1_048_576,
    },
  })
  await store.open()
  return store
}
