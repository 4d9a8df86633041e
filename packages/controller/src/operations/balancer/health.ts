import { silentLogger } from '@quorate/base'
import type { HealthCheck } from '@quorate/store/internal'
import { balancerStatus, replacements } from '../../state/balancer-rows.ts'
import type { cluster } from '../../state/cluster.ts'
import { ReplacementLog } from './replacement-log.ts'

/** Longer than a restart of a broker takes. */
const stalledMs = 20_000
/** Longer than the rolling restart that turns the balancer on. */
const inactiveMs = 120_000

/** The problems and log lines of the balancer, on a controller that has it turned on. */
export function balancerHealth(): HealthCheck<typeof cluster> {
  const log = new ReplacementLog()
  return ({ image, isLeader, term, logger = silentLogger }) => {
    log.update(replacements.get(image) ?? [], logger)
    const status = balancerStatus(image, term)
    return {
      gauges: [],
      troubles: [
        status?.state === 'stalled' && {
          code: 'STORE_BALANCER_STALLED',
          message: `the balancer is stalled: ${status.message}`,
          afterMs: stalledMs,
        },
        status === undefined &&
          !isLeader && {
            code: 'STORE_BALANCER_INACTIVE',
            message:
              'this controller has the balancer turned on, but the active controller does not run it; give all controllers the same balancer setting',
            afterMs: inactiveMs,
          },
      ],
    }
  }
}
