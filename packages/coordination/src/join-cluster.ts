import {
  type Clock,
  guardedMetrics,
  type Logger,
  type Random,
  randomId,
  silentLogger,
  systemClock,
  systemRandom,
} from '@quorate/base'
import { openStore, type StoreOptions } from '@quorate/store'
import { z } from 'zod'
import type { Cluster } from './cluster.ts'
import { ClusterNode } from './cluster-node.ts'
import type { ConfigSchemas } from './config/schemas.ts'
import type { CoordinationStore } from './coordination-store.ts'
import type { CoordinationMetrics } from './observing/metrics.ts'
import { coordination } from './records/index.ts'

/** What an instance brings along. */
export interface InstanceOptions<Info = unknown, Schemas extends ConfigSchemas = ConfigSchemas> {
  /** What this instance says about itself: plain data, for the others to see. */
  readonly info?: Info
  /** What configuration looks like, by how its paths begin. @default any plain data */
  readonly config?: Schemas
  /**
   * Milliseconds after which an instance that is silent has lost what it held. It stops by itself after 0.7 of them. Longer
   * than a new leader takes to be elected.
   * @default 10_000
   */
  readonly sessionTimeoutMs?: number
  /** Takes `coordinationMetrics`, and those of the store if it is opened here. @default nothing is measured */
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

/** A store that has the records already, in a scope: one quorum is enough for a service. It is the caller's to close. */
export interface InStoreOptions {
  readonly store: CoordinationStore
  /** @default systemClock */
  readonly clock?: Clock
  /** @default systemRandom */
  readonly random?: Random
  /** @default silentLogger */
  readonly logger?: Logger
}

/**
 * Joins the instances of a service: one process with `{ path }`; one of three that keep the records with `{ path, id, peers }`;
 * any number of others with `{ path, peers }`. The options of `openStore` say the rest. With `{ store }` the records are in a
 * store of your own.
 *
 * @throws what `openStore` throws, TypeError for options that make no sense
 */
export async function joinCluster<Info = unknown, const Schemas extends ConfigSchemas = ConfigSchemas>(
  options: (StoreOptions | InStoreOptions) & InstanceOptions<Info, Schemas>,
): Promise<Cluster<Info, Schemas>> {
  const { info, config, sessionTimeoutMs, ...where } = options
  const checked = instanceOptions.safeParse({ info, config, sessionTimeoutMs })
  if (!checked.success) throw new TypeError(`joinCluster: ${z.prettifyError(checked.error)}`)
  const { store, release } = await openRecords(where)
  const { clock = systemClock, random = systemRandom, logger = silentLogger } = where
  const metrics: CoordinationMetrics | undefined = options.metrics
  const cluster = new ClusterNode<Info, Schemas>({
    store,
    clock,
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
  if ('store' in where) return { store: where.store, release: async () => undefined }
  const store = await openStore(coordination, where)
  return { store, release: () => store.close() }
}
