import { alterClientQuotas } from './alter-client-quotas.ts'
import { throttling } from './throttle.ts'

/** Quotas of clients, and what changes them. */
export const quotaParts = { ...throttling, alterClientQuotas }
