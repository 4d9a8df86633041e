import type { FieldsCodec } from '../../schema/codecs/fields.ts'
import { packedPlacesIn } from '../../schema/packed/packed-places.ts'
import { valueCheckOf } from '../../schema/packed/value-check.ts'

/**
 * A function that warns of the first record whose packed values contradict `fields`. Undefined if there are no packed values.
 *
 * The recorded schema cannot rule such a record out: it may be older than the recorded types, or a rollback may read it. A
 * history is too long to be checked at startup, so each record is checked when it is read.
 */
export function packedWarningOf(
  part: string,
  { fields }: FieldsCodec,
  advice: string,
): ((data: Readonly<Record<string, unknown>>) => void) | undefined {
  const checks = fields
    .filter(({ schema }) => packedPlacesIn(schema!).length > 0)
    .map(({ name, schema }) => ({ name, check: valueCheckOf(schema!, false) }))
  if (checks.length === 0) return undefined
  return (data) => {
    for (const { name, check } of checks) {
      const problem = check(data[name])
      if (problem === undefined) continue
      checks.length = 0
      const message = `${part}.${name}${problem}. Readers get a packed value unchanged; ${advice}`
      process.emitWarning(message, { code: 'STORE_RULE_VIOLATED' })
    }
  }
}
