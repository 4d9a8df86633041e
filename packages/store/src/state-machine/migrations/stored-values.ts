import type { Key } from '../../schema/definition/parts.ts'
import type { Rows } from '../../schema/definition/rows.ts'
import type { PartShape, Shape } from '../../schema/codecs/shape.ts'
import { latestFields, migrationAdvice } from '../../schema/evolution/outline-changes.ts'
import { changeOf, losesDefault } from '../../schema/evolution/shape-changes.ts'
import { fingerprintOf } from '../../schema/zod/fingerprint.ts'
import { violationOf } from '../../schema/zod/parse.ts'
import { storedSchema } from '../../schema/zod/variants.ts'
import type { Schema } from '../../schema/zod/walk.ts'
import { compareKeys } from '../image/key-order.ts'
import type { AnyRow } from '../image/row-indexes.ts'
import { TableRows } from '../image/table-rows.ts'
import type { State } from '../image/state.ts'
import { describeDuplicate } from '../image/unique-values.ts'
import type { PartHandler } from '../parts/part-handler.ts'
import { TableHandler } from '../parts/table-handler.ts'

/** The rule for a whole row or value. */
const whole = '*'
const uniqueRule = (fields: readonly string[]): string => `unique ${fields.join()}`

/** The fingerprints of what a table or a value requires: by field position, for the whole, and for each unique index. */
export function rulesOf(handler: PartHandler): Record<string, string> {
  const { part } = handler.slot
  if (part.kind === 'value') return { [whole]: fingerprintOf(part.schema as Schema) }
  if (!(handler instanceof TableHandler)) return {}
  const { fields, refinement } = handler.fields
  return Object.fromEntries([
    ...fields.map(({ schema }, i) => [String(i), fingerprintOf(schema as Schema)] as const),
    ...(refinement === undefined ? [] : [[whole, fingerprintOf(refinement)] as const]),
    ...handler.layout.unique.map((index) => [uniqueRule(index), ''] as const),
  ])
}

/** How a part differs from the recorded one. */
export interface PartChange {
  readonly was: PartShape
  readonly hasChanged: (rule: string) => boolean
  readonly isRollback: boolean
}

/** A stored value that a definition rejects. */
export interface Violation {
  readonly problem: string
  /** What makes the definition fit. */
  readonly advice: string
  /** Whether a later state has it too. */
  persists(state: State): boolean
}

/**
 * Validates the stored values whose rules have changed, and yields once for each. Unchanged rules are not checked: the effects of
 * events are never validated, and a refinement may depend on the time.
 */
export function* violationsOf(
  handler: PartHandler,
  state: State,
  change: PartChange,
): Generator<Violation | undefined, void, undefined> {
  const { index, name } = handler.slot
  if (!(handler instanceof TableHandler)) {
    const problemIn = ({ images }: State): string | undefined => valueProblem(handler, images[index], change)
    const problem = problemIn(state)
    const advice = 'keep its schema, and add a value with a new record id'
    if (problem !== undefined) yield { problem, advice, persists: (later) => problemIn(later) !== undefined }
    return
  }
  const checkFields = fieldCheckOf(handler, change)
  const unique = changedUnique(handler, change)
  if (checkFields === undefined && unique.length === 0) return
  const problemOf = (rows: unknown, key: Key, row: AnyRow): string | undefined => {
    const other = rows instanceof TableRows ? rows.duplicateOf(key, row, unique) : undefined
    const isLater = other !== undefined && compareKeys(other.key, key) < 0
    return checkFields?.(row) ?? (isLater ? `: ${describeDuplicate(other, row)}` : undefined)
  }
  const violation = (key: Key, problem: string): Violation => ({
    problem: `${name}${problem} (in row ${JSON.stringify(key)})`,
    advice: migrationAdvice(name, latestFields(change.was)),
    persists({ images }) {
      const row = (images[index] as Rows<Key, AnyRow>).get(key)
      return row !== undefined && problemOf(images[index], key, row) !== undefined
    },
  })
  const rows = state.images[index] as Iterable<AnyRow>
  for (const row of rows) {
    const key = handler.keyOf(row)
    const problem = problemOf(rows, key, row)
    yield problem === undefined ? undefined : violation(key, problem)
  }
}

/** What is wrong with the stored content of a `value`. Undefined for other parts. */
export function valueProblem(handler: PartHandler, value: unknown, change: PartChange): string | undefined {
  const { name, part } = handler.slot
  const was = latestFields(change.was)[0]?.[1]
  const now = latestFields(handler.shape)[0]?.[1]
  if (part.kind !== 'value' || was === undefined || now === undefined) return undefined
  return prefixed(
    name,
    validatorOf(part.schema as Schema, was, now, change.hasChanged(whole), change)?.(value),
  )
}

/** The unique indexes of a table that are new. */
export function changedUnique({ layout }: TableHandler, change: PartChange): (readonly string[])[] {
  return layout.unique.filter((index) => change.hasChanged(uniqueRule(index)))
}

/** Says what is wrong with the fields of a stored row, in words that continue the table's name. Undefined if no rule has changed. */
export function fieldCheckOf(
  table: TableHandler,
  change: PartChange,
): ((row: AnyRow) => string | undefined) | undefined {
  const stored = latestFields(change.was)
  const { fields, refinement } = table.fields
  const checks = fields.flatMap(({ name, schema, codec }, i) => {
    const was = stored[i]?.[1]
    const validate =
      was && validatorOf(schema as Schema, was, codec.shape, change.hasChanged(String(i)), change)
    return validate ? [(row: AnyRow) => prefixed(`.${name}`, validate(row[name]))] : []
  })
  if (refinement !== undefined && change.hasChanged(whole)) checks.push((row) => violationOf(refinement, row))
  if (checks.length === 0) return undefined
  return (row) => checks.reduce<string | undefined>((problem, check) => problem ?? check(row), undefined)
}

/** Says what is wrong with a stored value of a field. Undefined if the field has not changed in a way that needs a look. */
function validatorOf(
  schema: Schema,
  was: Shape,
  now: Shape,
  hasNewRules: boolean,
  { isRollback }: PartChange,
): ((value: unknown) => string | undefined) | undefined {
  const narrowing = changeOf(was, now)
  // Records omit a default, so it would now be read as absent. For a rollback, that is what it was before.
  if (!isRollback && losesDefault(was, now)) return () => ` ${narrowing}`
  if (narrowing === undefined && !hasNewRules) return undefined
  return (value) => violationOf(storedSchema(schema), value)
}

function prefixed(prefix: string, problem: string | undefined): string | undefined {
  return problem === undefined ? undefined : prefix + problem
}
