import { isInstance } from '@quorate/base/internal'
import { z } from 'zod'
import {
  type Container,
  literalOf,
  type NamedField,
  type Option,
  optionsAt,
  signatureOf,
  typeName,
  type TypeRef,
  type TypeTable,
} from './value-type.ts'

/** Says how a stored value contradicts a type, in words that continue the value's name. */
export type ValueCheck = (value: unknown) => string | undefined

/** A key that a stored value must not have, because another field has replaced it. Readers would miss its value. */
export interface ReplacedField {
  /** The {@link signatureOf} its object in the new type. */
  readonly within: string
  readonly name: string
}

/** Has every type. It stands for a default that only another member can compute. */
export const omittedDefault: unique symbol = Symbol('omitted default')

/** zod's `trim` and the like, by their names in a `text:` option. */
export const normalizers: Readonly<Record<string, (text: string) => string>> = {
  trim: (text) => text.trim(),
  lower: (text) => text.toLowerCase(),
  upper: (text) => text.toUpperCase(),
  ...Object.fromEntries(
    ['NFC', 'NFD', 'NFKC', 'NFKD'].map((to) => [to, (text: string) => text.normalize(to)]),
  ),
}

const isReplaced = ' is stored, and the schema has replaced it'

type Entries = Readonly<Record<string, unknown>>

/**
 * The one check of a value against its output type. Parsing would not do: zod fills in a default and trims a text, whereas a
 * reader gets the value as it is stored. As in TypeScript, an object may have keys that its type does not name.
 */
export function checkOf(table: TypeTable, replaced: readonly ReplacedField[] = []): ValueCheck {
  const built = new Map<TypeRef, ValueCheck>()

  function ofType(ref: TypeRef): ValueCheck {
    if (built.has(ref)) return built.get(ref)!
    const options = optionsAt(table, ref)
    const simple = new Set(options.filter((option) => typeof option === 'string'))
    if (simple.has('bytes')) simple.add('buffer')
    if (simple.has('undeclared')) simple.add('any').add('undefined')
    const takesAny = simple.has('any')
    const words = new Set<unknown>(argumentsOf(simple, 'string:'))
    const nested: {
      readonly kind: string
      readonly check: ValueCheck
      readonly fields?: Container['fields']
    }[] = [
      ...argumentsOf(simple, 'text:').map((names) => ({ kind: 'string', check: ofText(names) })),
      ...argumentsOf(simple, 'pattern:').map((source) => ({ kind: 'string', check: ofPattern(source) })),
    ]
    const mismatches = new Map<string, string>()
    const mismatchOf = (kind: string): string =>
      ` is stored as ${shown(kind, simple)}, and not as ${typeName(options)}`
    const tagged = new Map<unknown, ValueCheck>()
    const tag = takesAny ? undefined : discriminatorOf(options)
    const check: ValueCheck = (value) => {
      const kind = kindOfValue(value)
      if (tag !== undefined && kind === 'object') {
        const option = tagged.get((value as Entries)[tag])
        if (option !== undefined) return option(value)
      }
      // A lookup interns its text, and V8 pauses for 200 ms to grow its table to a million.
      if (simple.has(kind) || (words.size > 0 && words.has(value))) return undefined
      if (value === undefined) return ' is missing'
      if (takesAny || value === omittedDefault) return undefined
      if (typeof value !== 'object' && kind !== 'string' && simple.has(literalOf(value as number)))
        return undefined
      let best: { readonly problem: string; readonly fields: Container['fields'] }[] | undefined
      for (const option of nested) {
        if (option.kind !== kind) continue
        const problem = option.check(value)
        if (problem === undefined) return undefined
        ;(best ??= []).push({ problem, fields: option.fields ?? [] })
      }
      if (best === undefined) return mismatches.getOrInsertComputed(kind, mismatchOf)
      const certain = best.length === 1 ? best[0] : best.find(({ problem }) => problem.endsWith(isReplaced))
      if (certain !== undefined) return certain.problem
      const scores = best.map(({ fields }) => likeness(fields, value as Entries))
      return best[scores.indexOf(Math.max(...scores))]!.problem
    }
    // The usual value takes one comparison.
    const [usual] = options
    const quick: ValueCheck =
      words.size > 0
        ? (value) => (words.has(value) ? undefined : check(value))
        : usual === 'string'
          ? (value) => (typeof value === 'string' ? undefined : check(value))
          : usual === 'number'
            ? (value) => (typeof value === 'number' ? undefined : check(value))
            : check
    built.set(ref, quick)
    for (const option of options) {
      if (typeof option === 'string') continue
      const own = ofContainer(option)
      nested.push({ ...option, check: own })
      for (const word of wordsOf(option, tag)) tagged.set(word, own)
    }
    return quick
  }

  /** Ranks the options of a union, so that a message describes the one that the value was probably written as. */
  function likeness(fields: Container['fields'], value: Entries): number {
    return fields.filter(({ name, type, formerNames = [] }) =>
      [name, ...formerNames].some(
        (each) => each in value && (typeof type === 'number' || ofType(type)(value[each]) === undefined),
      ),
    ).length
  }

  function ofContainer(container: Container): ValueCheck {
    const names = new Set(container.fields.map(({ name }) => name))
    // Primitives come first, so that a discriminator rules an option out before its nested values are visited.
    const checks = container.fields
      .toSorted((a, b) => Number(typeof a.type === 'number') - Number(typeof b.type === 'number'))
      .map((field) => ofField(field, names))
    for (const { within, name } of replaced)
      if (within === signatureOf(container))
        checks.push((value) => (Object.hasOwn(value as Entries, name) ? `.${name}${isReplaced}` : undefined))
    if (container.rest !== undefined || container.kind === 'array') checks.push(ofRest(container, names))
    if (checks.length === 1) return checks[0]!
    return (value) => {
      for (const check of checks) {
        const problem = check(value)
        if (problem !== undefined) return problem
      }
      return undefined
    }
  }

  function ofField({ name, type, formerNames = [] }: NamedField, names: ReadonlySet<string>): ValueCheck {
    const check = ofType(type)
    const former = formerNames.filter((each) => !names.has(each))
    const isInherited = name in Object.prototype
    return (value) => {
      const item = (value as Entries)[name]
      const hasKey = (item !== undefined && !isInherited) || Object.hasOwn(value as Entries, name)
      const stored = hasKey ? undefined : former.find((each) => Object.hasOwn(value as Entries, each))
      if (stored !== undefined) return `.${name} is stored under its former name ${stored}`
      const problem = check(hasKey ? item : undefined)
      return problem && `.${name}${problem}`
    }
  }

  function ofRest({ kind, rest, key, isLoose, restKeys }: Container, names: ReadonlySet<string>): ValueCheck {
    const check = rest === undefined ? () => ' is stored, and the schema lacks it' : ofType(rest)
    const checkKey = key === undefined ? undefined : ofType(key)
    if (kind === 'map')
      return (map) =>
        firstProblem('.key', (map as Map<unknown, unknown>).keys(), checkKey!) ??
        firstProblem('.*', (map as Map<unknown, unknown>).values(), check)
    if (kind === 'set') return (items) => firstProblem('.*', items as Set<unknown>, check)
    if (kind === 'array' && names.size === 0)
      return ((items: readonly unknown[]) => {
        // V8 has no fast iterator for a frozen array.
        for (let i = 0; i < items.length; i++) {
          const problem = check(items[i])
          if (problem !== undefined) return `.*${problem}`
        }
        return undefined
      }) as ValueCheck
    // Another member's type lacks the schema of a loose record's keys.
    const hasRest = (name: string): boolean =>
      !isLoose || (!!restKeys && z.safeParse(restKeys(), name).success)
    return (value) => {
      for (const name of Object.keys(value as Entries)) {
        if (names.has(name)) continue
        const problem = check((value as Entries)[name])
        if (problem !== undefined && hasRest(name)) return `.${rest === undefined ? name : '*'}${problem}`
        const wrongKey = checkKey?.(name)
        if (wrongKey !== undefined) return `.key${wrongKey}`
      }
      return undefined
    }
  }

  return ofType(0)
}

/** A field whose text decides among several objects. */
function discriminatorOf(options: readonly Option[]): string | undefined {
  const objects = options.filter((option) => typeof option !== 'string')
  if (objects.length < 2) return undefined
  return objects[0]!.fields.find(({ name }) => {
    const words = objects.map((each) => wordsOf(each, name))
    return words.every(({ length }) => length > 0) && new Set(words.flat()).size === words.flat().length
  })?.name
}

/** The values of an object's field, if it allows only literal strings. */
function wordsOf({ kind, fields }: Container, name: string | undefined): string[] {
  const type = fields.find((field) => field.name === name)?.type
  if (kind !== 'object' || typeof type !== 'object') return []
  const words = argumentsOf(type, 'string:')
  return words.length === type.length ? words : []
}

function argumentsOf(options: Iterable<string>, prefix: string): string[] {
  return [...options].flatMap((option) => (option.startsWith(prefix) ? [option.slice(prefix.length)] : []))
}

function ofText(names: string): ValueCheck {
  const steps = names.split(',').map((name) => normalizers[name]!)
  const outputOf = (input: string): string => steps.reduce((text, normalize) => normalize(text), input)
  // A change of case can undo `normalize`, so some text is the output only of its other case.
  return ((text: string) =>
    outputOf(text) === text || [text.toLowerCase(), text.toUpperCase()].map(outputOf).includes(text)
      ? undefined
      : ' has text that its schema would trim or normalize, or whose case it would change') as ValueCheck
}

function ofPattern(source: string): ValueCheck {
  const pattern = new RegExp(source)
  return (text) => (pattern.test(text as string) ? undefined : ' does not match its template literal')
}

function firstProblem(step: string, items: Iterable<unknown>, check: ValueCheck): string | undefined {
  for (const item of items) {
    const problem = check(item)
    if (problem !== undefined) return step + problem
  }
  return undefined
}

/** A message quotes no stored value, which may be personal. */
function shown(kind: string, options: ReadonlySet<string>): string {
  return argumentsOf(options, `${kind}:`).length > 0 ? `another ${kind}` : kind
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
