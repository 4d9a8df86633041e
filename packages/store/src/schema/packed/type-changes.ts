import {
  type Container,
  includes,
  kindOf,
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
}

/** Undefined if every value of the type `was` is, exactly as it is stored, a value of the type `now`. */
export function typeChangeOf(was: TypeTable, now: TypeTable): TypeChange | undefined {
  const problem = new Comparison(was, now, false).ofTypes(0, 0)
  if (problem === undefined) return undefined
  const lenient = new Comparison(was, now, true)
  const misread = lenient.ofTypes(0, 0)
  return {
    problem: misread ?? problem,
    isNarrowing: !lenient.hasFoundRename && new Comparison(now, was, false).ofTypes(0, 0) === undefined,
    onlyOmits: misread === undefined,
  }
}

/** Decides whether one recursive type is a subtype of another. Each method returns the first problem. */
class Comparison {
  /** The reverse comparison does not notice that two fields have swapped their names. */
  hasFoundRename = false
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

  ofTypes(was: TypeRef, now: TypeRef): string | undefined {
    if (typeof was !== 'number' || typeof now !== 'number') return this.#ofOptions(was, now)
    const pair = `${was} ${now}`
    if (this.#problems.has(pair) || this.#assumed.includes(pair)) return this.#problems.get(pair)
    const earlier = this.#assumed.push(pair) - 1
    const problem = this.#ofOptions(was, now)
    if (problem === undefined) return undefined
    this.#assumed.length = earlier
    this.#problems.set(pair, problem)
    return problem
  }

  #ofOptions(was: TypeRef, now: TypeRef): string | undefined {
    const before = optionsAt(this.#was, was)
    const after = optionsAt(this.#now, now)
    for (const option of before) {
      // Nothing is known about the output of a transform, so a later `.pipe(...)` is taken at its word.
      if (option === 'undeclared' || after.some((other) => includes(other, option))) continue
      const isAlike = (other: Option): boolean => kindOf(other) === kindOf(option)
      const alike = after.filter(isAlike)
      if (typeof option !== 'string' && alike.length > 0) {
        const candidates = alike as Container[]
        const likeliest = candidates[before.filter(isAlike).indexOf(option)] ?? candidates[0]!
        const problem = this.#ofContainers(option, likeliest)
        if (problem === undefined) continue
        // With omissions, almost any other option would fit.
        if (this.#allowsOmissions || candidates.every((other) => this.#ofContainers(option, other)))
          return problem
      } else if (option === 'undefined') return ' was optional, and is now required or has a default'
      else if (!this.#allowsOmissions || !alike.some((other) => typeof other === 'string'))
        return ` changed from ${typeName(before)} to ${typeName(after)}`
    }
    return undefined
  }

  #ofContainers(was: Container, now: Container): string | undefined {
    for (const field of now.fields) {
      const problem = this.#ofField(was, field)
      if (problem !== undefined) return `.${field.name}${problem}`
    }
    const added = now.fields.find(({ name }) => fieldNamed(was, name) === undefined)
    for (const { name, type } of was.fields) {
      if (fieldNamed(now, name) !== undefined) continue
      if (added !== undefined) return `.${name} was replaced by ${added.name}`
      const problem = this.#ofUnnamed(type, now, true)
      if (problem !== undefined) return `.${name}${problem}`
    }
    const ofKeys = was.key === undefined ? undefined : this.ofTypes(was.key, now.key!)
    if (ofKeys !== undefined) return `.key${ofKeys}`
    const ofRest = was.rest === undefined ? undefined : this.#ofUnnamed(was.rest, now, false)
    return ofRest && `.*${ofRest}`
  }

  #ofField(was: Container, { name, type, formerNames, hasDefault }: NamedField): string | undefined {
    const before = fieldNamed(was, name)
    const former = formerNames?.find(
      (each) => !before?.formerNames?.includes(each) && (fieldNamed(was, each) ?? was.rest) !== undefined,
    )
    this.hasFoundRename ||= former !== undefined
    if (former !== undefined) return ` was renamed from ${former}`
    if (before !== undefined) return this.ofTypes(before.type, type)
    if (!optionsAt(this.#now, type).includes('undefined'))
      return hasDefault ? ' is new and has a default' : ' is new and required'
    return was.kind === 'array' && was.rest !== undefined ? this.ofTypes(was.rest, type) : undefined
  }

  /** Compares entries for which `now` has no field. */
  #ofUnnamed(was: TypeRef, now: Container, isField: boolean): string | undefined {
    const isOmitted = now.rest === undefined || (now.kind === 'object' && isField)
    if (this.#allowsOmissions && isOmitted) return undefined
    return now.rest === undefined ? ' was removed' : this.ofTypes(was, now.rest)
  }
}

function fieldNamed({ fields }: Container, name: string): NamedField | undefined {
  return fields.find((field) => field.name === name)
}
