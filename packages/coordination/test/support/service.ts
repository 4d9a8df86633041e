import { manualClock, type ManualClock, seededRandom } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import { openStore, StoreError } from '@quorate/store'
import { localOrdering } from '@quorate/store/internal'
import { ClusterNode } from '../../src/cluster-node.ts'
import type { Cluster } from '../../src/cluster.ts'
import type { ConfigSchemas } from '../../src/config/schemas.ts'
import type { CoordinationStore } from '../../src/coordination-store.ts'
import { coordination } from '../../src/records/index.ts'

/** Milliseconds that sessions last in these tests. */
export const sessionTimeoutMs = 10_000

/** An instance whose way to the others can be cut. */
interface Instance extends Cluster {
  isCutOff: boolean
}

/** Instances of one service that share a store in memory, and a clock that stands still until it is told to go on. */
export interface Service extends AsyncDisposable {
  readonly clock: ManualClock
  join(info?: unknown, schemas?: ConfigSchemas): Promise<Instance>
}

export async function openService(): Promise<Service> {
  const clock = manualClock()
  const log = await openMemoryLog({ clock })
  const store = await openStore(coordination, {
    log: localOrdering({ log, clock }),
    clock,
    random: seededRandom(1),
  })
  const instances: ClusterNode<unknown, ConfigSchemas>[] = []
  return {
    clock,
    async join(info = {}, schemas = {}) {
      const link = { isCutOff: false }
      const attempt = new Proxy(store.attempt, {
        get: (commands, name) => async (input: never) => {
          if (link.isCutOff) throw new StoreError('STORE_NO_LEADER', 'nobody answers')
          return (commands[name as 'renew'] as (input: never) => Promise<unknown>)(input)
        },
      })
      const seen: CoordinationStore = {
        attempt,
        get image() {
          return store.image
        },
        barrier: (options) => store.barrier(options),
        changes: (options) => store.changes(options),
      }
      const instance = new ClusterNode({
        store: seen,
        clock,
        instance: `instance ${instances.length + 1}`,
        info,
        schemas,
        sessionTimeoutMs,
        release: async () => undefined,
      })
      instances.push(instance)
      instance.start()
      await clock.advance(0)
      return Object.defineProperty(instance as unknown as Instance, 'isCutOff', {
        set(isCutOff: boolean) {
          link.isCutOff = isCutOff
        },
      })
    },
    async [Symbol.asyncDispose]() {
      for (const instance of instances) await instance.close()
      await store.close()
      await log.close()
    },
  }
}
