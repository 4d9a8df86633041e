import { isDeepStrictEqual } from 'node:util'
import { isInstance } from '@quorate/base/internal'
import { z } from 'zod'
import { hasConstantDefault } from '../codecs/schema.ts'
import { lastOverwriteOf } from '../zod/conversions.ts'
import { restrictsText, textCheckOf } from '../zod/text-rules.ts'
import { defOf, eachNested, type Schema } from '../zod/walk.ts'
import { isEnum, signatureOf, type Suspect, type TypeChange } from './type-changes.ts'
import {
  type Container,
  kindOf,
  literalOf,
  mayLack,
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
export function valueCheckOf(
  schema: Schema,
  isStrict: boolean,
  suspects: readonly Suspect[] = [],
): ValueCheck {
  return new CheckBuilder(schema, isStrict ? 'strict' : 'lenient', suspects).ofType(0)
}

/** The check that decides whether the stored values allow these changes inside `schema`. */
export function changeCheckOf(schema: Schema, changes: readonly TypeChange[]): ValueCheck {
  // After a narrowing, an unknown key is an optional field of the wider definition.
  const isStrict = changes.some(({ isNarrowing, isHarmless }) => !isNarrowing && !isHarmless)
  return valueCheckOf(
    schema,
    isStrict,
    changes.flatMap(({ suspects }) => suspects),
  )
}

/** The check behind a warning. It also accepts an enum value that has been removed, since that is read correctly. */
export function contradictionCheckOf(schema: Schema, changes: readonly TypeChange[] = []): ValueCheck {
  return new CheckBuilder(
    schema,
    'warning',
    changes.flatMap(({ suspects }) => suspects),
  ).ofType(0)
}

/**
 * Checks the whole output type: also enum values, the length of tuples, and what {@link textCheckOf} checks. Unknown keys are allowed,
 * as in TypeScript.
 *
 * @param takesAnyText - some writes are not parsed
 */
export function exactCheckOf(schema: Schema, takesAnyText = false): ValueCheck {
  const skipsText = takesAnyText || isOrHas(schema, bypassesTextRules)
  return new CheckBuilder(schema, 'exact', [], skipsText ? undefined : new Map()).ofType(0)
}

/** Whether the application's overwrite, computed default or `catch` may put any string in the place of a nested one. */
function bypassesTextRules(schema: Schema): boolean {
  const { type } = defOf(schema)
  if (type === 'catch' || (type === 'default' && !hasConstantDefault(schema)))
    return isOrHas(schema, restrictsText)
  return type !== 'string' && lastOverwriteOf(schema) >= 0
}

function isOrHas(schema: Schema, matches: (schema: Schema) => boolean): boolean {
  let found = matches(schema)
  eachNested(schema, (nested) => void (found ||= matches(nested)))
  return found
}

type Entries = Readonly<Record<string, unknown>>

class CheckBuilder {
  readonly #table: TypeTable
  readonly #isStrict: boolean
  readonly #isExact: boolean
  readonly #built = new Map<TypeRef, ValueCheck>()
  readonly #allowsAnyLiteral: boolean
  readonly #suspects: readonly Suspect[]
  readonly #fallbacks = new Map<TypeRef, readonly Schema[]>()
  readonly #texts: Map<TypeRef, readonly Schema[]> | undefined

  constructor(
    schema: Schema,
    mode: 'strict' | 'exact' | 'lenient' | 'warning',
    suspects: readonly Suspect[],
    texts?: Map<TypeRef, readonly Schema[]>,
  ) {
    this.#texts = texts
    this.#isExact = mode === 'exact'
    this.#table = typeTableOf(schema, { fallbacks: this.#fallbacks, texts: this.#texts })
    this.#isStrict = mode === 'strict'
    this.#allowsAnyLiteral = mode === 'warning'
    this.#suspects = suspects
  }

  ofType(ref: TypeRef): ValueCheck {
    const built = this.#built.get(ref)
    if (built !== undefined) return built
    const options = optionsAt(this.#table, ref)
    const simple = new Set(options.filter((option) => typeof option === 'string'))
    if (this.#allowsAnyLiteral) for (const option of simple) simple.add(kindOf(option))
    if (simple.has('bytes')) simple.add('buffer')
    if (simple.has('undeclared')) simple.add('any').add('undefined')
    const takesAny = simple.has('any')
    const containers: { readonly container: Container; readonly check: ValueCheck }[] = []
    const appended: ValueCheck[] = []
    const checkType: ValueCheck = (value) => {
      const kind = kindOfValue(value)
      if (simple.size > 0 && simple.has(kind)) return undefined
      if (value === undefined) return ' is missing'
      if (takesAny) return undefined
      if (typeof value !== 'object' && simple.has(literalOf(value as string))) return undefined
      const lacking = kind === 'object' ? appended.map((check) => check(value)).find(Boolean) : undefined
      if (lacking !== undefined) return lacking
      let candidates = containers.filter(({ container }) => container.kind === kind)
      if (this.#allowsAnyLiteral && candidates.length > 1) {
        // Where any literal is allowed, a discriminator rules nothing out by itself.
        const selected = candidates.filter(
          ({ container }) => isSelected(container, value as Entries) !== false,
        )
        if (selected.some(({ container }) => isSelected(container, value as Entries))) candidates = selected
      }
      let problems: string[] | undefined
      for (const { check } of candidates) {
        const problem = check(value)
        if (problem === undefined) return undefined
        problems ??= []
        problems.push(problem)
      }
      if (problems === undefined) return ` is stored as ${kind}, and not as ${typeName(options)}`
      const scores = candidates.map(({ container }) => this.#likeness(container, value as Entries))
      return problems[scores.indexOf(Math.max(...scores))]
    }
    const fallbacks = this.#fallbacks.get(ref) ?? []
    const texts = this.#texts?.get(ref)?.flatMap((schema) => textCheckOf(schema) ?? []) ?? []
    const checkValue: ValueCheck = (value) => {
      let problem = checkType(value)
      if (typeof value === 'string') for (const check of texts) problem ??= check(value)
      return problem === undefined || fallbacks.some((schema) => fallsBackTo(schema, value))
        ? undefined
        : problem
    }
    this.#built.set(ref, checkValue)
    for (const container of options) {
      if (typeof container === 'string') continue
      containers.push({ container, check: this.#ofContainer(container) })
      const names = this.#suspectsIn(container, 'appended')
      if (names.length > 0) appended.push(this.#ofAppended(container, names))
    }
    return checkValue
  }

  #suspectsIn(container: Container, wanted: Suspect['change']): string[] {
    return this.#suspects
      .filter(({ within, change }) => change === wanted && within === signatureOf(container))
      .map(({ name }) => name)
  }

  /** Reports a value that lacks only the new defaults of this option, even if another option accepts it. */
  #ofAppended(container: Container, names: readonly string[]): ValueCheck {
    const fields = container.fields.filter(({ name }) => !names.includes(name))
    const check = this.#ofContainer({ ...container, fields })
    return (value) => {
      const missing = names.find((name) => !Object.hasOwn(value as Entries, name))
      return missing !== undefined && check(value) === undefined ? `.${missing} is missing` : undefined
    }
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
    const isClosed =
      this.#isStrict ||
      (this.#isExact && container.kind === 'array') ||
      this.#suspectsIn(container, 'closed').length > 0
    if (container.rest !== undefined || isClosed) checks.push(this.#ofRest(container, names))
    const keys = this.#texts && container.keys?.()
    const checkKey = keys && textCheckOf(keys)
    // A key that its schema rejects is an unknown key.
    if (checkKey)
      checks.push((value) =>
        firstProblem('.key', Object.keys(value as Entries), (key) => {
          const problem = checkKey(key as string)
          return problem !== undefined && z.safeParse(keys, key).success ? problem : undefined
        }),
      )
    for (const name of this.#suspectsIn(container, 'replaced'))
      checks.push((value) =>
        Object.hasOwn(value as Entries, name)
          ? `.${name} is stored, and the schema has replaced it`
          : undefined,
      )
    for (const name of this.#suspectsIn(container, 'defaulted'))
      checks.push((value) => ((value as Entries)[name] === undefined ? `.${name} is missing` : undefined))
    return (value) => {
      for (const check of checks) {
        const problem = check(value)
        if (problem !== undefined) return problem
      }
      return undefined
    }
  }

  #ofField(field: NamedField, names: ReadonlySet<string>): ValueCheck {
    const { name, type, formerNames = [] } = field
    const check = this.ofType(type)
    const former = this.#isExact ? [] : formerNames.filter((each) => this.#isStrict || !names.has(each))
    return (value) => {
      for (const each of former)
        if (Object.hasOwn(value as Entries, each)) return `.${name} is stored under its former name ${each}`
      const hasKey = Object.hasOwn(value as Entries, name)
      if (!hasKey && this.#isStrict && !mayLack(this.#table, field)) return `.${name} is missing`
      const problem = check(hasKey ? (value as Entries)[name] : undefined)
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

/** Whether a value has the literals of a container. Undefined if that has none. */
function isSelected({ fields }: Container, value: Entries): boolean | undefined {
  const matches = fields.flatMap(({ name, type }) =>
    isEnum(type) ? [typeof value[name] !== 'object' && type.includes(literalOf(value[name] as string))] : [],
  )
  return matches.length === 0 ? undefined : matches.every(Boolean)
}

/** Whether the default or the `catch` of a schema writes exactly this value. */
function fallsBackTo(schema: Schema, value: unknown): boolean {
  const def = defOf(schema)
  try {
    const fallback: unknown =
      def.type === 'catch'
        ? def.catchValue({ value, input: value, issues: [], error: { issues: [] } })
        : z.parse(schema, undefined)
    return isDeepStrictEqual(structuredClone(fallback), structuredClone(value))
  } catch {
    // A fallback that throws has written nothing, so the caller reports the value.
    return false
  }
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
