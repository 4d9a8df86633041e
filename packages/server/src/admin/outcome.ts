import { z } from 'zod'
import { RefusedError } from '../errors.ts'

/** The fields of a refused item: Kafka's code and a message. */
export const refusalFields = { error: z.string().optional(), message: z.string().optional() }

/** The outcome of one item of a request. */
export interface Outcome {
  readonly error?: string | undefined
  readonly message?: string | undefined
}

/**
 * One error for everything that was refused: the first in full, the others counted.
 *
 * @throws RefusedError with the code of the first
 */
export function failIfRefused(outcomes: readonly Outcome[]): void {
  const refused = outcomes.filter(({ error }) => error !== undefined)
  const [first] = refused
  if (first?.error === undefined) return
  const others = refused.length - 1
  const more = others === 0 ? '' : ` (and ${others} more ${others === 1 ? 'was' : 'were'} refused)`
  throw new RefusedError(first.error, `${first.message ?? first.error}${more}`)
}

/** The refusal in a result item, with `where` before its message; nothing if there was none. */
export function refusalOf(where: string, item: object): Outcome {
  const { error, message }: Outcome = item
  return error === undefined ? {} : { error, message: `${where}: ${message ?? error}` }
}
