import { type Clock, type Logger, type Random, systemClock, systemRandom } from '@quorate/base'
import { guardedMetrics, onlyOptions, randomId, warningLogger } from '@quorate/base/internal'
import { openStore, type StoreOptions } from '@quorate/store'
import { z } from 'zod'
import type { Cluster } from './cluster.ts'
import { ClusterNode } from './cluster-node.ts'
import type { ConfigSchemas } from './config/schemas.ts'
import type { CoordinationStore } from './coordination-store.ts'
import { checkInfo } from './members/check-info.ts'
import type { CoordinationMetrics } from './observing/metrics.ts'
import { coordination } from './records/index.ts'

/** Options of one instance. */
export interface InstanceOptions<Info = unknown, Schemas extends ConfigSchemas = ConfigSchemas> {
  /** Plain data that describes this instance. Other instances see it in `members`. */
  readonly info?: Info
  /** Schemas of configuration values, by path prefix. @default any plain data */
  readonly config?: Schemas
  /**
   * Milliseconds after which an unresponsive instance loses its locks. Its own signals abort after 0.7 of this time. It must be
   * longer than a leader election.
   * @default 10_000
   */
  readonly sessionTimeoutMs?: number
  /** Receives `coordinationMetrics`, and the store's metrics if `joinCluster` opens the store. @default nothing is measured */
  readonly metrics?: CoordinationMetrics
}

const instanceOptions = z.object({
  info: z.unknown(),
  config: z
    .record(
      z.string(),
      z.custom<z.ZodType>((schema) => schema instanceof z.ZodType),
    )
    .default({}),
  sessionTimeoutMs: z.int().min(1_000).max(3_600_000).default(10_000),
})

/** Uses a store of yours that has `coordination` in a scope. The caller closes the store. */
export interface InStoreOptions {
  readonly store: CoordinationStore
  /** @default systemClock */
  readonly clock?: Clock
  /** @default systemRandom */
  readonly random?: Random
  /** @default only COORDINATION_CLOCK_SKEW and COORDINATION_SESSION_FAILED are reported, as process warnings */
  readonly logger?: Logger
}

/**
 * Joins the instances of a service. It takes the options of `openStore`: `{ path }` for a single process, `{ path, id, peers }`
 * for a voter, `{ path, peers }` for any other instance. With `{ store }` it uses a store of yours.
 *
 * It does not wait for a leader. Call `sync()` before a read that must be current.
 *
 * @throws what `openStore` throws; TypeError for invalid options, also an `info` that is not plain data
 */
export async function joinCluster<Info = unknown, const Schemas extends ConfigSchemas = ConfigSchemas>(
  options: (StoreOptions | InStoreOptions) & InstanceOptions<Info, Schemas>,
): Promise<Cluster<Info, Schemas>> {
  const { info, config, sessionTimeoutMs, ...where } = options
  const checked = instanceOptions.safeParse({ info, config, sessionTimeoutMs })
  if (!checked.success) throw new TypeError(`joinCluster: ${z.prettifyError(checked.error)}`)
  checkInfo('joinCluster', info)
  const { store, release } = await openRecords(where)
  const {
    clock = systemClock,
    random = systemRandom,
    logger = warningLogger(['COORDINATION_CLOCK_SKEW', 'COORDINATION_SESSION_FAILED']),
  } = where
  const metrics: CoordinationMetrics | undefined = options.metrics
  const cluster = new ClusterNode<Info, Schemas>({
    store,
    clock,
    logger,
    instance: randomId(random),
    info: info as Info,
    schemas: checked.data.config as unknown as Schemas,
    sessionTimeoutMs: checked.data.sessionTimeoutMs,
    metrics: metrics && guardedMetrics(metrics, logger),
    release,
  })
  cluster.start()
  return cluster
}

async function openRecords(
  where: StoreOptions | InStoreOptions,
): Promise<{ readonly store: CoordinationStore; readonly release: () => Promise<void> }> {
  const { store: given, ...options } = where as StoreOptions & Partial<Pick<InStoreOptions, 'store'>>
  if (given !== undefined && typeof given.barrier !== 'function')
    throw new TypeError(
      'joinCluster: the store has no barrier, so sync() could not wait; pass the result of partOf',
    )
  if (given !== undefined) {
    onlyOptions('joinCluster', where, ['store', 'clock', 'random', 'logger', 'metrics'])
    return { store: given, release: async () => undefined }
  }
  const store = await openStore(coordination, options)
  return { store, release: () => store.close() }
}
