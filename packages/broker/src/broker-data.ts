import type { BackoffLimits, Clock, Logger, Random } from '@quorate/base'
import type { Controller, ControllerImage } from '@quorate/controller'
import type { ChangeReader } from '@quorate/store'
import type { ControllerChannel } from './controller-channel.ts'
import type { PartitionName } from './delta-applier/local-partitions.ts'
import type { DeltaPublisher } from './delta-applier/publisher.ts'
import type { InSyncSets, IsrProposer } from './isr/in-sync-sets.ts'
import type { PartitionTable } from './isr/partition-table.ts'
import type { DataRegistration } from './lifecycle/registration.ts'
import type { Gauges } from './observing/gauges.ts'

/** What a broker's replicas hold: Kafka's records, an application's own data, or nothing. */
export interface BrokerData<Replicas = undefined> {
  /** Decides the ISRs of the partitions that the broker leads. */
  readonly proposer: IsrProposer
  /** Reports where the replicas are, and which are out of service. It follows the application's readers. */
  readonly directories: ChangeReader<Controller>
  readonly registration: DataRegistration
  /** Before and after the application's publishers. */
  readonly publishers: Around<DeltaPublisher>
  /** Before and after the delta applier. */
  readonly readers: Around<ChangeReader<Controller>>
  readonly rules: {
    /** Its replicas can be served while a publisher fails. */
    readonly toleratesFailures: boolean
    /** All brokers of a large cluster open their replicas slowly, and would pass the leaderships around if that counted as a hang. */
    readonly isSlowToOpen: boolean
    /** While that holds, the broker does not serve, and shows no newer image than its publishers have. */
    hasLostOrigin(): boolean
  }
  /** `Broker.replicas`. */
  readonly replicas: Replicas
  /** Serves `Broker.suspend` and `Broker.resume`. */
  readonly suspensions: {
    suspend(partition: PartitionName, options: object): Promise<void>
    resume(partition: PartitionName): void
    has(partition: PartitionName): boolean
  }
  /** Starts its background work. */
  start?(): void
  /** The broker may have begun or ceased to serve clients. */
  servingChanged?(): void
  /** Ends the calls that a publisher may wait for. It runs `stopReaders` meanwhile, and releases its disk after that. */
  close(stopReaders: () => Promise<unknown>, isOrderly: () => boolean): Promise<unknown>
}

interface Around<Part> {
  readonly before: readonly Part[]
  readonly after: readonly Part[]
}

/** What a broker gives to its data. */
export interface DataHost {
  readonly brokerId: number
  readonly incarnationId: string
  readonly logDirs: readonly string[]
  readonly store: ControllerChannel
  readonly partitions: PartitionTable
  readonly inSyncSets: Pick<InSyncSets, 'expedite' | 'pauseOrdinary' | 'submit'>
  readonly brokerEpoch: () => number | undefined
  readonly isServing: () => boolean
  /** Whether the leaderships of the broker's id belong to another process. */
  readonly isDisplaced: (image: ControllerImage) => boolean
  /** Whether the metadata has been restored since the first registration. */
  readonly isRestored: () => boolean
  /** Resolves once the store's image has everything that was committed before the call. */
  readonly barrier: () => Promise<unknown>
  /** A delta applier of its own, which the application's publishers do not hold up. */
  readonly readerOf: (publisher: DeltaPublisher) => ChangeReader<Controller>
  /** Stops the broker. */
  readonly onFailure: (error: Error) => void
  readonly sessionTimeoutMs: number
  readonly retryBackoff: BackoffLimits
  readonly gauges: Gauges
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

/** For data that the application cannot take out of service. */
export const noSuspensions: BrokerData['suspensions'] = {
  suspend() {
    throw new TypeError('suspend: the broker needs the option isCaughtUp')
  },
  resume: () => undefined,
  has: () => false,
}
