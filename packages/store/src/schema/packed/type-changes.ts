import type { ReplacedField } from '../types/value-check.ts'
import {
  type Container,
  includes,
  kindOf,
  mayLack,
  type NamedField,
  type Option,
  optionsAt,
  signatureOf,
  typeName,
  type TypeRef,
  type TypeTable,
} from '../types/value-type.ts'

/** How a packed type differs from an earlier one. */
export interface TypeChange {
  /** Why a value of the earlier type may not be one of the new type, exactly as it is stored. It continues the value's name. */
  readonly problem: string | undefined
  /** Apart from widenings, the new type only lacks optional fields or enum values. */
  readonly isHarmless: boolean
  readonly replaced: readonly ReplacedField[]
  /** An undeclared output stands where stored values have another type, or nothing. */
  readonly losesType: boolean
}

/** Compares two types of one packed value. */
export function typeChangeOf(was: TypeTable, now: TypeTable): TypeChange {
  const strict = new Comparison(was, now, false)
  const problem = strict.ofTypes(0, 0)
  if (problem === undefined)
    return { problem, isHarmless: true, replaced: [], losesType: strict.losesType || strict.hidesMisfit }
  const lenient = new Comparison(was, now, true)
  const misread = lenient.ofTypes(0, 0)
  const isHarmless =
    misread === undefined &&
    (!lenient.dropsRequired || new Comparison(now, was, false).ofTypes(0, 0) === undefined)
  const losesType = lenient.losesType || strict.hidesMisfit
  return { problem: misread ?? problem, isHarmless, replaced: lenient.replaced, losesType }
}

/** Decides whether one recursive type is a subtype of another. Each method returns the first problem, and goes on to find every replaced field. */
class Comparison {
  dropsRequired = false
  losesType = false
  /** A value that no longer fits its option could pass as an undeclared output, or as an option that holds one. */
  hidesMisfit = false
  readonly replaced: ReplacedField[] = []
  readonly #was: TypeTable
  readonly #now: TypeTable
  readonly #allowsOmissions: boolean
  /** The pairs that fit, provided that those which are still being compared do. This ends the recursion. */
  readonly #assumed: string[] = []
  readonly #problems = new Map<string, string>()

  constructor(was: TypeTable, now: TypeTable, allowsOmissions: boolean) {
    this.#was = was
    this.#now = now
    this.#allowsOmissions = allowsOmissions
  }

  ofTypes(was: TypeRef, now: TypeRef, allowsAbsence = false): string | undefined {
    if (typeof was !== 'number' || typeof now !== 'number') return this.#ofOptions(was, now, allowsAbsence)
    const pair = `${was} ${now} ${allowsAbsence}`
    if (this.#problems.has(pair) || this.#assumed.includes(pair)) return this.#problems.get(pair)
    const earlier = this.#assumed.push(pair) - 1
    const problem = this.#ofOptions(was, now, allowsAbsence)
    if (problem === undefined) return undefined
    this.#assumed.length = earlier
    this.#problems.set(pair, problem)
    return problem
  }

  #ofOptions(was: TypeRef, now: TypeRef, allowsAbsence: boolean): string | undefined {
    const before = optionsAt(this.#was, was)
    const after = optionsAt(this.#now, now)
    const declared = after.filter((option) => option !== 'undeclared')
    const problemOf = (option: Option): string | undefined => {
      // Nothing is known about the output of a transform, so a later `.pipe(...)` is taken at its word.
      if (option === 'undeclared' || declared.some((other) => includes(other, option))) return undefined
      if (option === 'undefined')
        return allowsAbsence ? undefined : ' was optional, and is now required or has a default'
      const isAlike = (other: Option): boolean => kindOf(other) === kindOf(option)
      const alike = declared.filter(isAlike)
      if (typeof option !== 'string' && alike.length > 0)
        return this.#ofUnion(
          option,
          before.filter(isAlike).filter((other) => typeof other !== 'string'),
          alike as Container[],
        )
      if (this.#allowsOmissions && alike.some((other) => typeof other === 'string')) return undefined
      return ` changed from ${typeName(before)} to ${typeName(after)}`
    }
    const problem = withBooleans(before).map(problemOf).find(Boolean)
    if (problem === undefined || declared.length === after.length) return problem
    this.hidesMisfit = true
    return undefined
  }

  /** Compares `was`, which is one of `siblings`, with the options of its kind. */
  #ofUnion(
    was: Container,
    siblings: readonly Container[],
    candidates: readonly Container[],
  ): string | undefined {
    if (candidates.length === 1) return this.#ofContainers(was, candidates[0]!)
    const possible = candidates.filter((other) => !areDisjoint(was, other))
    const likeliest =
      possible.length === 1 ? possible[0]! : (candidates[siblings.indexOf(was)] ?? candidates[0]!)
    const problem = this.#ofContainers(was, likeliest)
    // With omissions, almost any other option would fit.
    if (problem === undefined || this.#allowsOmissions) return problem
    const fits = (part: Container): boolean =>
      possible.some((other) => !areDisjoint(part, other) && this.#ofContainers(part, other) === undefined)
    // Each alternative of one field may belong to another option.
    const fitsWhenSplit = (field: NamedField, i: number): boolean =>
      typeof field.type !== 'number' &&
      withBooleans(field.type).every((only) =>
        fits({ ...was, fields: was.fields.with(i, { ...field, type: [only] }) }),
      )
    if (fits(was) || was.fields.some(fitsWhenSplit)) return undefined
    this.hidesMisfit ||= possible.some((other) => other !== likeliest && holdsUndeclared(this.#now, other))
    return problem
  }

  #ofContainers(was: Container, now: Container): string | undefined {
    let first: string | undefined
    const note = (step: string, problem: string | undefined): void => {
      first ??= problem && `.${step}${problem}`
    }
    for (const field of now.fields)
      note(field.name, this.#ofField(was, now, field) ?? this.#ofDefault(was, field))
    const added = now.fields.find(({ name }) => fieldNamed(was, name) === undefined)
    for (const field of was.fields) {
      const { name, type } = field
      if (fieldNamed(now, name) !== undefined) continue
      this.dropsRequired ||= this.#allowsOmissions && !mayLack(this.#was, field)
      if (added !== undefined) this.replaced.push({ within: signatureOf(now), name })
      note(name, added === undefined ? this.#ofUnnamed(type, now, true) : ` was replaced by ${added.name}`)
    }
    this.dropsRequired ||= was.rest !== undefined && now.rest === undefined
    if (was.key !== undefined) note('key', this.ofTypes(was.key, now.key!))
    if (was.rest !== undefined) note('*', this.#ofUnnamed(was.rest, now, false))
    return first
  }

  /** Finds a new default that the types do not show, because one of them is the output of a transform. */
  #ofDefault(was: Container, { name, type, hasDefault }: NamedField): string | undefined {
    const before = fieldNamed(was, name)
    if (!hasDefault || before === undefined || before.hasDefault) return undefined
    const wasOptional = before.mayBeAbsent ?? optionsAt(this.#was, before.type).includes('undefined')
    if (!wasOptional || optionsAt(this.#now, type).includes('undefined')) return undefined
    this.losesType ||= optionsAt(this.#now, type).includes('undeclared')
    return ' was optional, and now has a default'
  }

  #ofField(was: Container, now: Container, field: NamedField): string | undefined {
    const { name, type, formerNames, hasDefault } = field
    const before = fieldNamed(was, name)
    const former = formerNames?.find(
      (each) => !before?.formerNames?.includes(each) && (fieldNamed(was, each) ?? was.rest) !== undefined,
    )
    if (former !== undefined) {
      this.replaced.push({ within: signatureOf(now), name: former })
      return ` was renamed from ${former}`
    }
    if (before !== undefined) return this.ofTypes(before.type, type)
    // A stored entry of that name has not come from this field's transform.
    this.losesType ||=
      was.rest !== undefined &&
      optionsAt(this.#now, type).some((option) => holdsUndeclared(this.#now, option))
    // A recorded transform may supply a default, so its type is not known to be wider than one without the field.
    const known = this.#allowsOmissions ? field : { ...field, mayBeAbsent: undefined }
    if (!mayLack(this.#now, known)) {
      this.losesType ||= optionsAt(this.#now, type).includes('undeclared')
      return hasDefault ? ' is new and has a default' : ' is new and required'
    }
    if (was.rest === undefined) return undefined
    if (was.kind === 'array' || !(was.hasKeyRule ?? optionsAt(this.#was, was.rest).includes('any')))
      return this.ofTypes(was.rest, type)
    return undefined
  }

  /** Compares entries for which `now` has no field. */
  #ofUnnamed(was: TypeRef, now: Container, isField: boolean): string | undefined {
    const isOmitted = now.rest === undefined || (now.kind === 'object' && isField)
    if (this.#allowsOmissions && isOmitted) return undefined
    return now.rest === undefined ? ' was removed' : this.ofTypes(was, now.rest, isField)
  }
}

function holdsUndeclared(table: TypeTable, option: Option, seen = new Set<Option>()): boolean {
  if (typeof option === 'string' || seen.has(option)) return option === 'undeclared'
  seen.add(option)
  return [...option.fields.map(({ type }) => type), option.rest ?? [], option.key ?? []].some((ref) =>
    optionsAt(table, ref).some((nested) => holdsUndeclared(table, nested, seen)),
  )
}

function withBooleans<T extends Option>(options: readonly T[]): (T | string)[] {
  return options.flatMap((option): (T | string)[] =>
    option === 'boolean' ? ['boolean:true', 'boolean:false'] : [option],
  )
}

/** Whether a type has only literals. */
function isEnum(type: TypeRef | undefined): type is readonly string[] {
  return typeof type === 'object' && type.every((option) => option.includes(':'))
}

/** Whether a discriminator tells the values of two containers apart. */
function areDisjoint(one: Container, other: Container): boolean {
  return one.fields.some(({ name, type }) => {
    if (!isEnum(type)) return false
    const others = fieldNamed(other, name)?.type
    return isEnum(others) && !type.some((option) => others.includes(option))
  })
}

/** The field of a container with this name. */
function fieldNamed({ fields }: Container, name: string): NamedField | undefined {
  return fields.find((field) => field.name === name)
}
