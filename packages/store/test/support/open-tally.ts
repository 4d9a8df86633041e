import { type Clock, silentLogger, systemClock, systemRandom } from '@quorate/base'
import type { StoreMetrics } from '../../src/node/metrics/metrics.ts'
import type { Ordering } from '../../src/protocol/ordering.ts'
import { StoreNode } from '../../src/assembly/store-node.ts'
import { tallyEngine } from './tally.ts'

/** A store of {@link tallyEngine}, with its commands as anybody may call them. */
export interface TallyStore extends AsyncDisposable {
  readonly image: Readonly<Record<string, number>>
  readonly offset: number
  readonly execute: Readonly<Record<'add' | 'read' | 'fail' | 'count', (input: object) => Promise<number>>>
  changes(options?: { after?: number; signal?: AbortSignal }): AsyncIterable<{
    readonly offset: number
    readonly image: Readonly<Record<string, number>>
    readonly records: readonly unknown[] | undefined
    readonly reset: boolean
  }>
  within(transaction: object): Pick<TallyStore, 'execute'>
  barrier(options?: { signal?: AbortSignal }): Promise<number>
  snapshot(): Promise<void>
  readonly failed: Promise<Error>
  close(): Promise<void>
}

export interface TallyOptions {
  readonly clock?: Clock
  readonly commandTimeoutMs?: number
  readonly maxPendingCommands?: number
  readonly maxBatchBytes?: number
  readonly maxSteps?: number
  readonly metrics?: StoreMetrics
}

/** Opens a store that adds up. */
export async function openTally(ordering: Ordering, options: TallyOptions = {}): Promise<TallyStore> {
  const {
    clock = systemClock,
    metrics,
    commandTimeoutMs = clock === systemClock ? 30_000 : 4_000,
    ...limits
  } = options
  const store = new StoreNode({
    engine: tallyEngine(),
    ordering,
    clock,
    random: systemRandom,
    logger: silentLogger,
    commandTimeoutMs,
    ...(metrics && { metrics }),
    limits: {
      maxPendingCommands: 10_000,
      maxBatchBytes: 1_048_576,
      maxSteps: 100,
      maxBytes: 1_048_576,
      maxStateBytes: 1_048_576,
      ...limits,
    },
  })
  await store.open()
  return store as unknown as TallyStore
}
