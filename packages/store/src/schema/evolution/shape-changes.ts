import { isDeepStrictEqual } from 'node:util'
import type { FieldShapes, Shape } from '../codecs/shape.ts'

/** Why stored objects cannot be read with other fields. `text` continues the name of the field. */
export interface FieldProblem {
  readonly field: string
  readonly text: string
}

/** Why objects that were written with the fields `was` cannot be read with the fields `now`. */
export function fieldProblems(was: FieldShapes, now: FieldShapes): FieldProblem[] {
  const hadNames = new Set(was.map(([name]) => name))
  const hasNames = new Set(now.map(([name]) => name))
  const old = was.flatMap(([field, shape, formerNames], place) => {
    const [nameNow, shapeNow, formerNamesNow] = now[place] ?? []
    // The second is a rollback of a declared rename.
    const isSameField =
      nameNow === field ||
      formerNamesNow?.includes(field) ||
      (nameNow !== undefined && formerNames?.includes(nameNow))
    if (isSameField && shapeNow !== undefined) {
      const text = changeOf(shape, shapeNow)
      return text === undefined ? [] : [{ field: nameNow ?? field, text }]
    }
    if (hasNames.has(field)) return [{ field, text: 'moved to another position' }]
    if (nameNow === undefined || hadNames.has(nameNow)) return [{ field, text: 'was removed' }]
    return [
      { field, text: `was replaced by ${nameNow} (for a rename, declare renamedFrom('${field}', schema))` },
    ]
  })
  const added = now
    .slice(was.length)
    .filter(([name, shape]) => !hadNames.has(name) && omittedAs(shape) === undefined)
    .map(([field]) => ({ field, text: 'is new and required, without a constant default' }))
  return [...old, ...added]
}

/** Whether every value that was written in the shape `was` is read correctly in the shape `now`. */
export function isReadable(was: Shape, now: Shape): boolean {
  return changeOf(was, now) === undefined
}

/** Why values of the shape `was` cannot be read in the shape `now`; undefined if they can. */
export function changeOf(was: Shape, now: Shape): string | undefined {
  if (isDeepStrictEqual(was, now)) return undefined
  const before = omittedAs(was)
  const after = omittedAs(now)
  // Records omit a value that equals its default, so the default is part of the data.
  if (before?.value !== undefined && !isDeepStrictEqual(before, after)) {
    const change = after?.value === undefined ? 'was removed' : `changed to ${JSON.stringify(after.value)}`
    return `had the default ${JSON.stringify(before.value)}, which ${change}`
  }
  if (before !== undefined && after === undefined) return 'was optional and is now required'
  const from = unwrapped(was)
  const to = unwrapped(now)
  if (from.isNullable && !to.isNullable && !fits({ one: [null] }, to.core)) return 'is no longer nullable'
  if (hasKey(from.core, 'fields') && hasKey(to.core, 'fields')) {
    const [problem] = fieldProblems(from.core.fields, to.core.fields)
    return problem && `has a field ${problem.field} that ${problem.text}`
  }
  if (hasKey(from.core, 'array') && hasKey(to.core, 'array')) return changeOf(from.core.array, to.core.array)
  if (hasKey(from.core, 'record') && hasKey(to.core, 'record'))
    return changeOf(from.core.record, to.core.record)
  return fits(from.core, to.core) ? undefined : `changed from ${nameOf(from.core)} to ${nameOf(to.core)}`
}

/** Whether a problem that {@link changeOf} has described is a default with another value. */
export function isChangedDefault(problem: string): boolean {
  return /had the default .*, which changed to /.test(problem)
}

/** Whether a default of `was`, at any depth, is optional in `now`. The stored values do not show that they are misread. */
export function losesDefault(was: Shape, now: Shape): boolean {
  const after = omittedAs(now)
  if (omittedAs(was)?.value !== undefined && after !== undefined && after.value === undefined) return true
  const nested = nestedIn(unwrapped(now).core)
  return nestedIn(unwrapped(was).core).some(
    (shape, i) => nested[i] !== undefined && losesDefault(shape, nested[i]),
  )
}

/** Whether `now` has an undeclared output where `was` also allowed `null` or no value. No check can tell those from an output. */
export function hidesAbsence(was: Shape, now: Shape): boolean {
  const [before, after] = [unwrapped(was), unwrapped(now)]
  if (after.core === 'packed transform')
    return (
      (before.isNullable && !after.isNullable) ||
      (omittedAs(was) !== undefined && omittedAs(now) === undefined)
    )
  const nested = nestedIn(after.core)
  return nestedIn(before.core).some((each, i) => nested[i] !== undefined && hidesAbsence(each, nested[i]))
}

function nestedIn(shape: Shape): readonly Shape[] {
  if (hasKey(shape, 'fields')) return shape.fields.map(([, field]) => field)
  if (hasKey(shape, 'array')) return [shape.array]
  if (hasKey(shape, 'record')) return [shape.record]
  if (hasKey(shape, 'tuple')) return shape.tuple.concat(shape.rest ?? [])
  return hasKey(shape, 'union') ? shape.union : []
}

/** Primitives describe themselves, so a union reads them without the index of an option. */
const primitives: ReadonlySet<Shape> = new Set(['string', 'number', 'boolean', 'bigint', 'date', 'bytes'])

function fits(was: Shape, now: Shape): boolean {
  if (isDeepStrictEqual(was, now)) return true
  if (hasKey(was, 'one')) {
    return was.one.every((value) => {
      if (hasKey(now, 'one')) return now.one.includes(value)
      if (hasKey(now, 'union')) return now.union.some((option) => isReadable({ one: [value] }, option))
      // The outline shows a bigint as text.
      return typeof value === now && !/^-?\d+n$/.test(String(value))
    })
  }
  if (hasKey(was, 'tuple') && hasKey(now, 'tuple')) {
    const rest = was.rest === undefined || (now.rest !== undefined && isReadable(was.rest, now.rest))
    // A short tuple is read as it was written, without defaults.
    const addsDefault = was.tuple.some((item, i) => {
      const before = omittedAs(item)
      const after = omittedAs(now.tuple[i] ?? item)
      return before !== undefined && !isDeepStrictEqual(before, after)
    })
    return rest && !addsDefault && was.tuple.length === now.tuple.length && startsWith(was.tuple, now.tuple)
  }
  if (!hasKey(now, 'union')) return false
  if (primitives.has(was)) return now.union.some((option) => isReadable(was, option))
  return hasKey(was, 'union') && startsWith(was.union, now.union)
}

function startsWith(was: readonly Shape[], now: readonly Shape[]): boolean {
  return was.every((shape, i) => now[i] !== undefined && isReadable(shape, now[i]))
}

/** What a field of this shape is read as when a record omits it; undefined if it is always written. */
function omittedAs(shape: Shape): { readonly value: unknown } | undefined {
  if (hasKey(shape, 'optional')) return { value: undefined }
  if (hasKey(shape, 'default')) return { value: shape.default }
  return hasKey(shape, 'nullable') ? omittedAs(shape.nullable) : undefined
}

function unwrapped(shape: Shape, isNullable = false): { readonly core: Shape; readonly isNullable: boolean } {
  if (hasKey(shape, 'optional')) return unwrapped(shape.optional, isNullable)
  if (hasKey(shape, 'default')) return unwrapped(shape.of, isNullable)
  return hasKey(shape, 'nullable') ? unwrapped(shape.nullable, true) : { core: shape, isNullable }
}

function nameOf(shape: Shape): string {
  if (typeof shape === 'string') return shape.replace('packed ', '')
  if (hasKey(shape, 'one')) return shape.one.map((value) => JSON.stringify(value)).join(' | ')
  if (hasKey(shape, 'union')) return shape.union.map((option) => nameOf(unwrapped(option).core)).join(' | ')
  return hasKey(shape, 'fields') ? 'object' : (Object.keys(shape)[0] as string)
}

function hasKey<Name extends string>(
  shape: Shape,
  name: Name,
): shape is Extract<Shape, Readonly<Record<Name, unknown>>> {
  return typeof shape === 'object' && name in shape
}
