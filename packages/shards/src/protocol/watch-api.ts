import { defineApi } from '@quorate/transport'
import { z } from 'zod'

/** Below the idle timeouts of common proxies. */
export const longestHoldMs = 25_000
export const peerTimeoutLimits = { min: 500, max: 8 * longestHoldMs }

/**
 * Responds after `holdMs`. By serving it, a server agrees to be fenced before its session expires if it refuses connections, or is
 * silent for `peerTimeoutMs`.
 */
export const watchApi = defineApi({
  key: 1_120,
  name: 'WatchServer',
  versions: [
    {
      request: z.object({ holdMs: z.number().min(0).max(longestHoldMs) }),
      response: z.object({
        brokerEpoch: z.int(),
        peerTimeoutMs: z.number().min(peerTimeoutLimits.min).max(peerTimeoutLimits.max).nullable(),
      }),
    },
  ],
})
