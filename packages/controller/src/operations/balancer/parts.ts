import type { Settings } from '../settings.ts'
import { alterBalancer, alterBrokerDrain, describeBalancer } from './controls.ts'
import { reportBalancerCopies } from './copy-reports.ts'
import { planReassignments } from './plan-moves.ts'
import { runBalancer } from './run-balancer.ts'

/** Every controller has these commands, with or without the balancer. No other part uses one, so an application may reuse their names. */
export function balancerParts(settings: Settings) {
  return {
    alterBrokerDrain,
    alterBalancer,
    describeBalancer: describeBalancer(settings),
    planReassignments,
    reportBalancerCopies,
    runBalancer: runBalancer(settings),
  }
}
