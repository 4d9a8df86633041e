import { BalancerRows } from './balancer-rows.ts'

/** A broker that was fenced before its session had expired. */
export interface EarlyFencing {
  readonly brokerId: number
  readonly reporterId: number
  /** Of the controller that has fenced it. */
  readonly term: number
}

/** All early fencings of the cluster, and the last few, oldest first. */
export const earlyFencings: BalancerRows<{ readonly count: number; readonly last: readonly EarlyFencing[] }> =
  new BalancerRows('early-fencings')

/** The active controller of `term` has declined a report, because that topic, or with `null` the cluster's default, enables unclean elections. */
export const earlyFencingOff: BalancerRows<{ readonly term: number; readonly topicName: string | null }> =
  new BalancerRows('early-fencing-off')
