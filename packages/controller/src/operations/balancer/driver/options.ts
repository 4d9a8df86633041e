import { z } from 'zod'
import type { Settings } from '../../settings.ts'

/** `BalancerSettings` with the defaults filled in. */
export interface BalancerOptions {
  readonly replaceAfterMs: number
  readonly maxCopiesPerBroker: number
  readonly throttleBytesPerSecond?: number | undefined
  readonly tolerance: number
  readonly sessionTimeoutMs: number
}

/** A copy or a wait that shows no progress for this long is reported. Slow is not failed, so it is never cancelled. */
export const overdueMs = 900_000

/** @returns undefined if the balancer is off @throws TypeError */
export function balancerOptions({ balancer, sessionTimeoutMs }: Settings): BalancerOptions | undefined {
  if (balancer === false || balancer === undefined) return undefined
  const { data, error } = z
    .strictObject({
      replaceAfterMs: z
        .number()
        .min(sessionTimeoutMs, `must be at least sessionTimeoutMs (${sessionTimeoutMs})`)
        .default(Math.max(300_000, sessionTimeoutMs)),
      maxCopiesPerBroker: z.int().min(1).max(100).default(2),
      throttleBytesPerSecond: z.int().min(1).optional(),
      tolerance: z.number().min(0).max(1).default(0),
    })
    .safeParse(balancer === true ? {} : balancer)
  if (error === undefined) return { ...data, sessionTimeoutMs }
  const { path, message } = error.issues[0]!
  throw new TypeError(`defineController: ${['balancer', ...path].join('.')}: ${message}`)
}
