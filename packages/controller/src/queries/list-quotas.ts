import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { describeClientQuotas } from '../operations/quotas/describe-client-quotas.ts'
import { quotas } from '../state/quotas.ts'

/** Rows scanned for one page: a few milliseconds of work. */
const rowsInPage = 5_000

const component = z.object({ entityType: z.string(), matchType: z.int(), match: z.string().nullable() })

/**
 * Returns a page of the quotas that `describeClientQuotas` would find, after the given one.
 *
 * Refuses with INVALID_REQUEST and UNSUPPORTED_VERSION.
 */
export const listQuotas = command(
  { quotas },
  {
    components: z.array(component).max(10).default([]),
    strict: z.boolean().default(false),
    afterEntity: z.string().default(''),
    afterKey: z.string().default(''),
  },
  (tx, { components, strict, afterEntity, afterKey }) => {
    const rows = [...tx.quotas.range({ after: [afterEntity, afterKey], limit: rowsInPage })]
    // An entity has a few quotas at most, and they stay together.
    const cut = rows.length < rowsInPage ? undefined : rows.at(-1)!.entity
    const whole = rows.filter(({ entity }) => entity !== cut)
    const found = describeClientQuotas({ quotas: whole }, components, strict)
    if ('error' in found) return refuse(found.error, { message: found.message })
    const last = cut === undefined ? undefined : whole.at(-1)
    const next =
      last === undefined ? null : { components, strict, afterEntity: last.entity, afterKey: last.key }
    return { quotas: found, next }
  },
)
