import { again, command } from '@quorate/store/core'
import { termOf, withHealth } from '@quorate/store/internal-rows'
import { cluster } from '../../state/cluster.ts'
import { heartbeats } from '../../state/heartbeats.ts'
import { looking } from '../../state/looking.ts'
import type { Settings } from '../settings.ts'
import { Balancer } from './driver/balancer.ts'
import { balancerOptions } from './driver/options.ts'
import { balancerHealth } from './health.ts'
import { perTerm } from './per-term.ts'

/** Starts the balancer's next moves. The active controller runs it periodically. Without the `balancer` setting, it does nothing. */
export const runBalancer = (settings: Settings) => {
  const options = balancerOptions(settings)
  const balancerOf = perTerm(() => options && new Balancer(options))
  const run = command(
    { ...cluster, heartbeats, looking },
    {},
    (tx, _, at) => (balancerOf(tx)?.step(tx, at.up, termOf(at)) ? again : undefined),
    options && { every: Math.min(500, options.sessionTimeoutMs / 8) },
  )
  return options === undefined ? run : withHealth(run, balancerHealth)
}
