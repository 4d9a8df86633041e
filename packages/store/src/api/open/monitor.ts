import type { Logger, MetricsPort } from '@quorate/base'
import { guardedMetrics } from '@quorate/base/internal'
import type { Address } from '@quorate/transport'
import { withMessage } from '../../features/consumers/client/consumer-management.ts'
import { Transfer } from '../../client/events/transfer.ts'
import { remotePage } from '../../client/events/remote-pages.ts'
import type { CallMetrics } from '../../client/calls/tracer.ts'
import type { Caller } from '../../client/calls/caller.ts'
import type { StoreNode } from '../../assembly/store-node.ts'
import type { Asker } from '../../protocol/asker.ts'
import type { ConsumerInfo } from '../../features/consumers/consumer-reads.ts'
import type { PartGauge } from '../../node/status/part-health.ts'
import type { StoreStatus } from '../../protocol/status.ts'
import type { StoreAuthorization } from '../../protocol/store-authorization.ts'
import { imageState } from '../../state-machine/engine.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { EventSource } from '../inspect/event-source.ts'
import { NodeReads } from '../inspect/node-reads.ts'
import { type FleetCounts, fleetCounts } from './fleet-counts.ts'
import type { NodeListener } from './listeners.ts'

/** The key under which a store finds the {@link MonitorPort} of a monitor. */
export const monitorPort: unique symbol = Symbol.for('quorate.monitor')

/** What `openMonitor` of `@quorate/monitor` returns. Nothing else can implement it. */
export interface StoreMonitor {
  readonly [monitorPort]: MonitorPort
}

/** What a store tells its monitor. */
export interface MonitorPort {
  /** For the store and for Raft. */
  readonly metrics: MetricsPort<string, string, string>
  readonly callMetrics: CallMetrics
  /** The store is about to replay its log. @returns a function to call when it closes @throws TypeError if another store is open */
  watch(store: MonitoredStore): () => void
}

/** The options of a store that its monitor follows. */
interface MonitoredOptions {
  readonly listeners: readonly NodeListener[]
  readonly authorization: StoreAuthorization | undefined
  /** The `--bootstrap` of commands, if the store listens. */
  readonly address: Address | undefined
  readonly logger: Logger
}

/** What a monitor reads. An `asker` is authorized as a client is; without one, everything is allowed. */
export interface MonitoredStore extends MonitoredOptions {
  readonly nodeId: number
  readonly failed: Promise<Error>
  isReady(): boolean
  /** Whether its image is still incomplete. */
  isLoading(): boolean
  /** The node is never ready again. */
  drain(): void
  /** @throws STORE_CLOSED; NODE_NOT_READY while a member opens */
  status(): Promise<StoreStatus>
  /** By this node's image. */
  consumers(): Promise<ConsumerInfo[]>
  /** By this node's image. */
  fleets(): FleetCounts[]
  /** What the definition's parts reported at the last check. */
  gauges(): readonly PartGauge[]
  /** Adds the message of its last failure, which takes a request to the leader. */
  withMessage(consumer: ConsumerInfo, asker: Asker | undefined): Promise<ConsumerInfo>
  reads(asker: Asker | undefined): NodeReads
  events(asker: Asker | undefined): EventSource
}

/** The nodes that their callers have got. Until then, an application cannot serve requests. */
export const handedOver = new WeakSet<object>()

export function monitored(node: StoreNode<any>, options: MonitoredOptions): MonitoredStore {
  const { clock, logger, commandTimeoutMs: timeoutMs } = node.parts
  // The node fits its responses to a frame, so a larger row or event comes in slices here too.
  const transfer = (asker: Asker | undefined): Transfer =>
    new Transfer({ ask: (message) => node.answer(message, asker), clock, logger, timeoutMs })
  const reads = (asker: Asker | undefined): NodeReads => new NodeReads(transfer(asker))
  return {
    ...options,
    nodeId: node.parts.ordering.nodeId,
    failed: node.failed,
    isReady: () => handedOver.has(node) && node.isReady,
    isLoading: () => !node.loading.isOpen,
    drain: () => node.drain(),
    status: () => node.status(),
    consumers: () => node.survey.known(),
    fleets: () => fleetCounts(node.engine.tables, Reflect.get(node.image, imageState) as State),
    gauges: () => node.partGauges,
    withMessage(consumer, asker) {
      const call: Caller['call'] = (command, input, take, given) =>
        node.commands.call(command, input, take, given, asker)
      return withMessage({ engine: node.engine, caller: { call }, isFromNode: asker === undefined }, consumer)
    },
    reads,
    events(asker) {
      const { once } = transfer(asker)
      return {
        page: (request, signal) => remotePage(once, request, signal),
        schema: (request) => reads(asker).schema(request),
        [Symbol.asyncDispose]: () => Promise.resolve(),
      }
    },
  }
}

/** A port that reports to both. The monitor keeps getting a metric for which `own` has thrown. */
export function bothMetrics<Port extends MetricsPort<any, any, any>>(
  own: Port | undefined,
  monitor: StoreMonitor | undefined,
  logger: Logger,
): Port | MetricsPort<string, string, string> | undefined {
  const other = monitor?.[monitorPort].metrics
  if (own === undefined || other === undefined) return own ?? other
  const guarded = guardedMetrics(own, logger)
  const both =
    (method: keyof typeof other) =>
    (name: string, value: number): void => {
      other[method](name, value)
      guarded[method](name, value)
    }
  return { set: both('set'), add: both('add'), record: both('record') }
}
