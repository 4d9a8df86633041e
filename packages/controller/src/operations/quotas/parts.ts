import { alterClientQuotas } from './alter-client-quotas.ts'
import { throttling } from './throttle.ts'

/** The quota table and its commands. */
export const quotaParts = { ...throttling, alterClientQuotas }
