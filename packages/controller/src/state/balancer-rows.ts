import type { Cluster } from './cluster.ts'
import type { ConfigsImage } from './configs.ts'

/** The resource type of the rows of the balancer, of early fencings, of disks and of unwritten shards in `configs`. Kafka has no such type, so the config operations refuse it. */
export const balancerResource = 110

type Writable = Pick<Cluster, 'configs'>

/** The rows of one resource name, with JSON values. */
export class BalancerRows<Value> {
  readonly #resourceName: string

  constructor(resourceName: string) {
    this.#resourceName = resourceName
  }

  get({ configs }: ConfigsImage, key: string | number = ''): Value | undefined {
    const row = configs.get([balancerResource, this.#resourceName, String(key)])
    return row && (JSON.parse(row.value) as Value)
  }

  keys({ configs }: ConfigsImage): string[] {
    return Array.from(configs.prefix([balancerResource, this.#resourceName]), ({ name }) => name)
  }

  values({ configs }: ConfigsImage): Value[] {
    const rows = configs.prefix([balancerResource, this.#resourceName])
    return Array.from(rows, ({ value }) => JSON.parse(value) as Value)
  }

  /** Reads no row after the first that passes the test. */
  find({ configs }: ConfigsImage, test: (value: Value) => boolean): Value | undefined {
    for (const row of configs.prefix([balancerResource, this.#resourceName])) {
      const value = JSON.parse(row.value) as Value
      if (test(value)) return value
    }
    return undefined
  }

  /** Writes nothing if the row already has this value. */
  set({ configs }: Writable, key: string | number, given: Value): void {
    const name = String(key)
    const value = JSON.stringify(given)
    if (configs.get([balancerResource, this.#resourceName, name])?.value === value) return
    configs.set({ resourceType: balancerResource, resourceName: this.#resourceName, name, value })
  }

  delete({ configs }: Writable, key: string | number = ''): void {
    configs.delete([balancerResource, this.#resourceName, String(key)])
  }
}

/** A reassignment that the balancer has started. */
export interface OwnMove {
  readonly topicId: string
  readonly partitionId: number
  /** The target. An operator who gives the partition another one has taken the move over. */
  readonly replicas: readonly number[]
  /** Whether the move changes the preferred leader, which is then elected at its end. */
  readonly elects: boolean
  /** The brokers that the balancer of an earlier release has added to the topic's lists of throttled replicas, for this partition. */
  readonly throttled?:
    | { readonly leader: readonly number[]; readonly follower: readonly number[] }
    | undefined
  /** Whether it was started for a lost or drained broker. */
  readonly isRepair?: true | undefined
  /** The throttle of its copy, which brokers read from this row. */
  readonly bytesPerSecond?: number | undefined
}

/** A broker that lacks room for the balancer's copies. */
export interface Room {
  /** Whether it pauses them. */
  readonly isLow: boolean
  /** The row ends when the broker has more spare bytes. It is above 0 once a copy did not fit. */
  readonly neededBytes: number
}

/** A broker whose replicas the balancer moves away, or has moved. */
export interface Replacement {
  readonly brokerId: number
  /** An unregistered broker is lost. */
  readonly cause: 'drained' | 'lost'
  readonly isDone: boolean
}

/** A throttled rate that the balancer of an earlier release has set on a broker. */
interface OwnRate {
  readonly brokerId: number
  readonly name: string
  readonly value: string
}

export interface BalancerStatus {
  readonly state: 'idle' | 'moving' | 'paused' | 'stalled'
  /** The cause of a stall, or what an idle balancer waits for. */
  readonly message: string | null
}

/** By broker id. */
export const drains: BalancerRows<true> = new BalancerRows('drain')
/** By topic name, so that a topic can be exempt from its creation. */
export const exemptions: BalancerRows<true> = new BalancerRows('exempt')
export const pause: BalancerRows<true> = new BalancerRows('pause')
/** By {@link moveKey}. @internal */
export const ownMoves: BalancerRows<OwnMove> = new BalancerRows('move')
/** By {@link rateKey}. */
export const ownRates: BalancerRows<OwnRate> = new BalancerRows('rate')
/** By broker id. @internal */
export const rooms: BalancerRows<Room> = new BalancerRows('room')
/** The ids and racks of the brokers that have been evened to within one. Only a balancer with a tolerance writes it. */
export const evened: BalancerRows<readonly string[]> = new BalancerRows('evened')
export const replacements: BalancerRows<readonly Replacement[]> = new BalancerRows('replacements')
export const lastStatus: BalancerRows<BalancerStatus & { readonly term: number; readonly version?: number }> =
  new BalancerRows('status')

/** The format of these rows. The status has it from version 2. */
export const rowsVersion = 2

/** Whether the last balancer that has run takes `reportBalancerCopies`. @internal */
export function takesCopyReports(image: ConfigsImage): boolean {
  return lastStatus.get(image)?.version !== undefined
}

/** @internal */
export function moveKey({ topicId, partitionId }: Pick<OwnMove, 'partitionId' | 'topicId'>): string {
  return `${topicId}:${partitionId}`
}

export function rateKey(brokerId: number | string, name: string): string {
  return `${brokerId}:${name}`
}

/** @internal */
export function drainedBrokers(image: ConfigsImage): number[] {
  return drains
    .keys(image)
    .map(Number)
    .toSorted((a, b) => a - b)
}

/**
 * The status of the balancer on the active controller of `term`; `undefined` if that has written none.
 *
 * @internal
 */
export function balancerStatus(image: ConfigsImage, term: number): BalancerStatus | undefined {
  const status = lastStatus.get(image)
  return status?.term === term ? status : undefined
}
