import { isInstance } from '@quorate/base/internal'
import { z } from 'zod'
import type { Schema } from '../zod/walk.ts'
import {
  type Container,
  literalOf,
  type NamedField,
  optionsAt,
  typeName,
  type TypeRef,
  type TypeTable,
  typeTableOf,
} from './value-type.ts'

/** Says how a stored value contradicts a type, in words that continue the value's name. */
export type ValueCheck = (value: unknown) => string | undefined

/**
 * Checks stored values against the output type of `schema`. Parsing them would not do: zod fills in a default and strips an
 * unknown key, whereas a reader gets the value as it is stored.
 *
 * @param isStrict - also reports what a value may have from a compatible definition: unknown keys, former names that are in
 *   use again, and a missing output of a transform
 */
export function valueCheckOf(schema: Schema, isStrict: boolean): ValueCheck {
  return new CheckBuilder(typeTableOf(schema), isStrict).ofType(0)
}

type Entries = Readonly<Record<string, unknown>>

class CheckBuilder {
  readonly #table: TypeTable
  readonly #isStrict: boolean
  readonly #built = new Map<TypeRef, ValueCheck>()

  constructor(table: TypeTable, isStrict: boolean) {
    this.#table = table
    this.#isStrict = isStrict
  }

  ofType(ref: TypeRef): ValueCheck {
    const built = this.#built.get(ref)
    if (built !== undefined) return built
    const options = optionsAt(this.#table, ref)
    const simple = new Set(options.filter((option) => typeof option === 'string'))
    if (simple.has('bytes')) simple.add('buffer')
    if (simple.has('undeclared')) simple.add('any').add('undefined')
    const takesAny = simple.has('any')
    const containers: { readonly container: Container; readonly check: ValueCheck }[] = []
    const checkType: ValueCheck = (value) => {
      const kind = kindOfValue(value)
      if (simple.size > 0 && simple.has(kind)) return undefined
      if (value === undefined) return ' is missing'
      if (takesAny) return undefined
      if (typeof value !== 'object' && simple.has(literalOf(value as string))) return undefined
      let problems: string[] | undefined
      for (const { container, check } of containers) {
        if (container.kind !== kind) continue
        const problem = check(value)
        if (problem === undefined) return undefined
        problems ??= []
        problems.push(problem)
      }
      if (problems === undefined) return ` is stored as ${kind}, and not as ${typeName(options)}`
      const scores = containers.flatMap(({ container }) =>
        container.kind === kind ? [this.#likeness(container, value as Entries)] : [],
      )
      return problems[scores.indexOf(Math.max(...scores))]
    }
    if (typeof ref !== 'number') return withShortcut(ref, checkType)
    this.#built.set(ref, checkType)
    for (const container of options)
      if (typeof container !== 'string') containers.push({ container, check: this.#ofContainer(container) })
    return checkType
  }

  /** Ranks the options of a union, so that a message describes the one that the value was probably written as. */
  #likeness({ fields }: Container, value: Entries): number {
    return fields.filter(({ name, type, formerNames = [] }) =>
      [name, ...formerNames].some(
        (each) => each in value && (typeof type === 'number' || this.ofType(type)(value[each]) === undefined),
      ),
    ).length
  }

  #ofContainer(container: Container): ValueCheck {
    const names = new Set(container.fields.map(({ name }) => name))
    // Primitives come first, so that a discriminator rules an option out before its nested values are visited.
    const checks = container.fields
      .toSorted((a, b) => Number(typeof a.type === 'number') - Number(typeof b.type === 'number'))
      .map((field) => this.#ofField(field, names))
    if (container.rest !== undefined || this.#isStrict) checks.push(this.#ofRest(container, names))
    return (value) => {
      for (const check of checks) {
        const problem = check(value)
        if (problem !== undefined) return problem
      }
      return undefined
    }
  }

  #ofField({ name, type, formerNames = [] }: NamedField, names: ReadonlySet<string>): ValueCheck {
    const check = this.ofType(type)
    const former = formerNames.filter((each) => this.#isStrict || !names.has(each))
    const needsKey = this.#isStrict && !optionsAt(this.#table, type).includes('undefined')
    const isSimple = former.length === 0 && !needsKey && !(name in Object.prototype)
    return (value) => {
      if (isSimple) {
        const problem = check((value as Entries)[name])
        return problem && `.${name}${problem}`
      }
      for (const each of former)
        if (Object.hasOwn(value as Entries, each)) return `.${name} is stored under its former name ${each}`
      const hasKey = Object.hasOwn(value as Entries, name)
      const problem = hasKey ? check((value as Entries)[name]) : needsKey ? ' is missing' : check(undefined)
      return problem && `.${name}${problem}`
    }
  }

  #ofRest({ kind, rest, key, restKeys }: Container, names: ReadonlySet<string>): ValueCheck {
    const check = rest === undefined ? () => ' is stored, and the schema lacks it' : this.ofType(rest)
    if (key !== undefined) {
      const checkKey = this.ofType(key)
      return (map) =>
        firstProblem('.key', (map as Map<unknown, unknown>).keys(), checkKey) ??
        firstProblem('.*', (map as Map<unknown, unknown>).values(), check)
    }
    if (kind !== 'object' && names.size === 0)
      return (items) => firstProblem('.*', items as Iterable<unknown>, check)
    return (value) => {
      for (const name of Object.keys(value as Entries)) {
        const problem = names.has(name) ? undefined : check((value as Entries)[name])
        if (problem !== undefined && (restKeys === undefined || z.safeParse(restKeys(), name).success))
          return `.${rest === undefined ? name : '*'}${problem}`
      }
      return undefined
    }
  }
}

/** Accepts the most common values without `check`, because every event that is read comes this way. */
function withShortcut(options: readonly string[], check: ValueCheck): ValueCheck {
  if (options.includes('string')) return (value) => (typeof value === 'string' ? undefined : check(value))
  if (options.includes('number')) return (value) => (typeof value === 'number' ? undefined : check(value))
  const texts = new Set<unknown>(options.flatMap((option) => /^string:(.*)/s.exec(option)?.[1] ?? []))
  return texts.size === 0 ? check : (value) => (texts.has(value) ? undefined : check(value))
}

function firstProblem(step: string, items: Iterable<unknown>, check: ValueCheck): string | undefined {
  for (const item of items) {
    const problem = check(item)
    if (problem !== undefined) return step + problem
  }
  return undefined
}

function kindOfValue(value: unknown): string {
  if (typeof value !== 'object') return typeof value
  if (value === null) return 'null'
  if (value.constructor === Object) return 'object'
  if (Array.isArray(value)) return 'array'
  if (isInstance(value, Map)) return 'map'
  if (isInstance(value, Set)) return 'set'
  if (isInstance(value, Date)) return 'date'
  if (!ArrayBuffer.isView(value)) return 'object'
  return Buffer.isBuffer(value) ? 'buffer' : 'bytes'
}
