import {
  type Container,
  includes,
  kindOf,
  mayLack,
  type NamedField,
  type Option,
  optionsAt,
  typeName,
  type TypeRef,
  type TypeTable,
} from './value-type.ts'

/** Why a packed value of one type may not be a value of another. */
export interface TypeChange {
  /** It continues the name of the packed value. */
  readonly problem: string
  /** The reverse change is a widening, so this may be a rollback. */
  readonly isNarrowing: boolean
  /** The new type only lacks fields or enum values. Every field that it declares has the primitive or container that it expects. */
  readonly onlyOmits: boolean
  /** Apart from widenings, the new type only lacks optional fields or enum values. */
  readonly isHarmless: boolean
  readonly suspects: readonly Suspect[]
}

/** A field that stored values must be checked for, because they could fit the new type and still be misread. */
export interface Suspect {
  /** The {@link signatureOf} its object in the new type. */
  readonly within: string
  readonly name: string
  /**
   * Another field has replaced it, it has gained a default, or it is new in an option of a union and has a default. `closed`
   * stands for the further elements of an array that has become a tuple.
   */
  readonly change: 'replaced' | 'defaulted' | 'appended' | 'closed'
}

/** What a widening leaves open. */
export interface Widening {
  /** It gives a type to a key that was untyped, which a stored value may have. */
  readonly typesKey: boolean
  /** It gives a type to the output of a transform. */
  readonly typesOutput: boolean
  /** It no longer names a field that stored values have. */
  readonly forgetsField: boolean
}

/** Undefined if every value of the type `was` is, exactly as it is stored, a value of the type `now`. */
export function typeChangeOf(was: TypeTable, now: TypeTable): TypeChange | undefined {
  const problem = new Comparison(was, now, false).ofTypes(0, 0)
  if (problem === undefined) return undefined
  const lenient = new Comparison(was, now, true)
  const misread = lenient.ofTypes(0, 0)
  const isNarrowing = !lenient.hasFoundRename && new Comparison(now, was, false).ofTypes(0, 0) === undefined
  return {
    problem: misread ?? problem,
    isNarrowing,
    onlyOmits: misread === undefined,
    isHarmless: misread === undefined && (isNarrowing || !lenient.dropsRequired),
    suspects: lenient.suspects,
  }
}

/** Undefined if the change is no widening. */
export function wideningOf(was: TypeTable, now: TypeTable): Widening | undefined {
  const comparison = new Comparison(was, now, false)
  return comparison.ofTypes(0, 0) === undefined ? comparison : undefined
}

/** The first problem between two nested types, other than an omitted field or enum value. */
export function misreadingOf(was: TypeTable, from: TypeRef, now: TypeTable, to: TypeRef): string | undefined {
  return new Comparison(was, now, false).ofTypes(from, to) && new Comparison(was, now, true).ofTypes(from, to)
}

/** Decides whether one recursive type is a subtype of another. Each method returns the first problem, and goes on to find every suspect. */
class Comparison {
  /** The reverse comparison does not notice that two fields have swapped their names. */
  hasFoundRename = false
  typesKey = false
  typesOutput = false
  forgetsField = false
  dropsRequired = false
  readonly suspects: Suspect[] = []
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
    const problems = withBooleans(before).map((option) => {
      this.typesOutput ||= option === 'undeclared' && !after.some((other) => includes(other, option))
      // Nothing is known about the output of a transform, so a later `.pipe(...)` is taken at its word.
      if (option === 'undeclared' || after.some((other) => includes(other, option))) return undefined
      if (option === 'undefined')
        return allowsAbsence ? undefined : ' was optional, and is now required or has a default'
      const isAlike = (other: Option): boolean => kindOf(other) === kindOf(option)
      const alike = after.filter(isAlike)
      if (typeof option !== 'string' && alike.length > 0)
        return this.#ofUnion(
          option,
          before.filter(isAlike).filter((other) => typeof other !== 'string'),
          alike as Container[],
        )
      if (this.#allowsOmissions && alike.some((other) => typeof other === 'string')) return undefined
      return ` changed from ${typeName(before)} to ${typeName(after)}`
    })
    return problems.find(Boolean)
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
    const appended = this.#ofAppendedDefault(was, siblings, possible)
    const problem = this.#ofContainers(was, likeliest)
    // With omissions, almost any other option would fit.
    if (appended !== undefined || problem === undefined || this.#allowsOmissions) return appended ?? problem
    const fits = (part: Container): boolean =>
      possible.some((other) => !areDisjoint(part, other) && this.#ofContainers(part, other) === undefined)
    // Each alternative of one field may belong to another option.
    const fitsWhenSplit = (field: NamedField, i: number): boolean =>
      typeof field.type !== 'number' &&
      withBooleans(field.type).every((only) =>
        fits({ ...was, fields: was.fields.with(i, { ...field, type: [only] }) }),
      )
    return fits(was) || was.fields.some(fitsWhenSplit) ? undefined : problem
  }

  /** An option that has gained a default would pass for a later, wider option, which zod does not choose for its values. */
  #ofAppendedDefault(
    was: Container,
    siblings: readonly Container[],
    candidates: readonly Container[],
  ): string | undefined {
    if (candidates.some((other) => signatureOf(other) === signatureOf(was))) return undefined
    for (const now of candidates) {
      const added = now.fields.filter(
        ({ name, type, hasDefault }) =>
          hasDefault && !fieldNamed(was, name) && !optionsAt(this.#now, type).includes('undefined'),
      )
      const fields = now.fields.filter((field) => !added.includes(field))
      if (
        was.fields.some(({ name }) => !fieldNamed(now, name)) ||
        this.#ofContainers(was, { ...now, fields })
      )
        continue
      const within = signatureOf(now)
      if (siblings.some((other) => signatureOf(other) === within)) return undefined
      for (const { name } of added) this.suspects.push({ within, name, change: 'appended' })
      return added[0] && `.${added[0].name} is new and has a default`
    }
    return undefined
  }

  #ofContainers(was: Container, now: Container): string | undefined {
    let first: string | undefined
    const note = (step: string, problem: string | undefined): void => {
      first ??= problem && `.${step}${problem}`
    }
    for (const field of now.fields)
      note(field.name, this.#ofField(was, field) ?? this.#ofDefault(was, now, field))
    const added = now.fields.find(({ name }) => fieldNamed(was, name) === undefined)
    for (const field of was.fields) {
      const { name, type } = field
      if (fieldNamed(now, name) !== undefined) continue
      this.forgetsField = true
      this.dropsRequired ||= this.#allowsOmissions && !mayLack(this.#was, field)
      if (added !== undefined) this.suspects.push({ within: signatureOf(now), name, change: 'replaced' })
      note(name, added === undefined ? this.#ofUnnamed(type, now, true) : ` was replaced by ${added.name}`)
    }
    this.dropsRequired ||= was.rest !== undefined && now.rest === undefined
    if (was.kind === 'array' && was.rest !== undefined && now.rest === undefined)
      this.suspects.push({ within: signatureOf(now), name: '*', change: 'closed' })
    if (was.key !== undefined) note('key', this.ofTypes(was.key, now.key!))
    if (was.rest !== undefined) note('*', this.#ofUnnamed(was.rest, now, false))
    return first
  }

  /** Finds a new default that the types do not show, because one of them is the output of a transform. */
  #ofDefault(was: Container, now: Container, { name, type, hasDefault }: NamedField): string | undefined {
    const before = fieldNamed(was, name)
    if (!hasDefault || before === undefined || before.hasDefault) return undefined
    const wasOptional = before.mayBeAbsent ?? optionsAt(this.#was, before.type).includes('undefined')
    if (!wasOptional || optionsAt(this.#now, type).includes('undefined')) return undefined
    this.suspects.push({ within: signatureOf(now), name, change: 'defaulted' })
    return ' was optional, and now has a default'
  }

  #ofField(was: Container, field: NamedField): string | undefined {
    const { name, type, formerNames, hasDefault } = field
    const before = fieldNamed(was, name)
    const former = formerNames?.find(
      (each) => !before?.formerNames?.includes(each) && (fieldNamed(was, each) ?? was.rest) !== undefined,
    )
    this.hasFoundRename ||= former !== undefined
    if (former !== undefined) return ` was renamed from ${former}`
    if (before !== undefined) return this.ofTypes(before.type, type)
    // A recorded transform may supply a default, so its type is not known to be wider than one without the field.
    const known = this.#allowsOmissions ? field : { ...field, mayBeAbsent: undefined }
    if (!mayLack(this.#now, known)) return hasDefault ? ' is new and has a default' : ' is new and required'
    if (was.rest === undefined) return undefined
    if (was.kind === 'array' || !(was.hasKeyRule ?? optionsAt(this.#was, was.rest).includes('any')))
      return this.ofTypes(was.rest, type)
    this.typesKey = true
    return undefined
  }

  /** Compares entries for which `now` has no field. */
  #ofUnnamed(was: TypeRef, now: Container, isField: boolean): string | undefined {
    const isOmitted = now.rest === undefined || (now.kind === 'object' && isField)
    if (this.#allowsOmissions && isOmitted) return undefined
    return now.rest === undefined ? ' was removed' : this.ofTypes(was, now.rest, isField)
  }
}

function withBooleans<T extends Option>(options: readonly T[]): (T | string)[] {
  return options.flatMap((option): (T | string)[] =>
    option === 'boolean' ? ['boolean:true', 'boolean:false'] : [option],
  )
}

/** Whether a type has only literals. */
export function isEnum(type: TypeRef | undefined): type is readonly string[] {
  return typeof type === 'object' && type.every((option) => option.includes(':'))
}

/** Whether a discriminator tells the values of two containers apart. */
export function areDisjoint(one: Container, other: Container): boolean {
  return one.fields.some(({ name, type }) => {
    if (!isEnum(type)) return false
    const others = fieldNamed(other, name)?.type
    return isEnum(others) && !type.some((option) => others.includes(option))
  })
}

/** Identifies a container across type tables, by the names of its fields. */
export function signatureOf({ fields }: Container): string {
  return JSON.stringify(fields.map(({ name }) => name).toSorted())
}

/** The field of a container with this name. */
export function fieldNamed({ fields }: Container, name: string): NamedField | undefined {
  return fields.find((field) => field.name === name)
}
