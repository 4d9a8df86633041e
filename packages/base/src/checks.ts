import { inspect } from 'node:util'

/**
 * Validates one value and returns a copy with defaults filled in. Every property is read once.
 *
 * Problems are added to `flaws`, each with its `path`. The result must not be used if there are any.
 */
export type Check<Value> = (given: unknown, path: string, flaws: string[]) => Value

/** What a check returns. */
export type Checked<Of> = Of extends Check<infer Value> ? Value : never

type OptionalKey<Shape> = {
  [Key in keyof Shape]: undefined extends Checked<Shape[Key]> ? Key : never
}[keyof Shape]

type CheckedFields<Shape> = {
  readonly [Key in Exclude<keyof Shape, OptionalKey<Shape>>]: Checked<Shape[Key]>
} & { readonly [Key in OptionalKey<Shape>]?: Exclude<Checked<Shape[Key]>, undefined> }

/** Validates `given` and returns the result. @throws the error that `refuse` builds from all problems */
export function checked<Value>(check: Check<Value>, given: unknown, refuse: (flaws: string) => Error): Value {
  const flaws: string[] = []
  const value = check(given, '', flaws)
  if (flaws.length > 0) throw refuse(flaws.join('; '))
  return value
}

/** The lists of flaws that concern options. */
const ofOptions = new WeakSet<string[]>()

/** Validates the options of `factory`. No text is quoted, because a misplaced one may be a secret. @throws TypeError that lists all problems */
export function checkedOptions<Value>(factory: string, check: Check<Value>, given: unknown): Value {
  const checkOptions: Check<Value> = (options, path, flaws) => {
    ofOptions.add(flaws)
    return check(options, path, flaws)
  }
  return checked(checkOptions, given, (flaws) => new TypeError(`${factory}: invalid options: ${flaws}`))
}

/** Adds the condition `isValid` to `check`. `flaw` follows the value's path in the message. */
export function refined<Value>(
  check: Check<Value>,
  isValid: (value: Value) => boolean,
  flaw: string,
): Check<Value> {
  return (given, path, flaws) => {
    const known = flaws.length
    const value = check(given, path, flaws)
    if (flaws.length === known && !isValid(value)) flaws.push(path === '' ? flaw : `${path} ${flaw}`)
    return value
  }
}

/** A value for which `isValid` holds. `expected` completes the sentence "it must be ...". */
export function matching<Value>(expected: string, isValid: (given: unknown) => boolean): Check<Value> {
  return (given, path, flaws) => {
    if (!isValid(given)) flaws.push(`${path || 'it'} must be ${expected}, not ${showGiven(given, flaws)}`)
    return given as Value
  }
}

/** A finite number, at least `min` or greater than `above`, and at most `max`. */
export function number({ min = -Infinity, above = -Infinity, max = Infinity } = {}): Check<number> {
  const isInRange = (given: number): boolean => given >= min && given > above && given <= max
  const limits = [
    ...(above === -Infinity ? [] : [`above ${above}`]),
    ...(min === -Infinity ? [] : [`from ${min}`]),
    ...(max === Infinity ? [] : [`up to ${max}`]),
  ]
  return matching(
    ['a number', ...limits].join(' '),
    (given) => Number.isFinite(given) && isInRange(given as number),
  )
}

/** An integer from `min` to `max`. */
export function integer(min: number, max: number = Number.MAX_SAFE_INTEGER): Check<number> {
  const limits = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`
  return matching(
    `an integer ${limits}`,
    (given) => Number.isSafeInteger(given) && (given as number) >= min && (given as number) <= max,
  )
}

/** A string of 1 to `maxLength` characters. */
export function text(maxLength: number): Check<string> {
  return matching(
    `text of 1 to ${maxLength} characters`,
    (given) => typeof given === 'string' && given.length > 0 && given.length <= maxLength,
  )
}

/** Exactly `value`. */
export function literal<const Value extends string | number | boolean>(value: Value): Check<Value> {
  return matching(show(value), (given) => given === value)
}

/** True or false. */
export const flag: Check<boolean> = matching('true or false', (given) => typeof given === 'boolean')

/** A function. It is not copied. */
export function callable<Fn>(): Check<Fn> {
  return matching('a function', (given) => typeof given === 'function')
}

/** An object with methods of these names, such as a port. It is not copied. */
export function withMethods<Port extends object>(...names: readonly (keyof Port & string)[]): Check<Port> {
  return matching(
    `an object with the methods ${names.join(', ')}`,
    (given) => isObject(given) && names.every((name) => typeof given[name] === 'function'),
  )
}

/** An optional value. */
export function optional<Value>(check: Check<Value>): Check<Value | undefined> {
  return (given, path, flaws) => (given === undefined ? undefined : check(given, path, flaws))
}

/** An optional value that defaults to `fallback`. */
export function withDefault<Value>(check: Check<Value>, fallback: Value): Check<Value> {
  return (given, path, flaws) => (given === undefined ? fallback : check(given, path, flaws))
}

/** Checks an object with these fields, and drops all others. */
export function fields<const Shape extends Readonly<Record<string, Check<unknown>>>>(
  shape: Shape,
): Check<CheckedFields<Shape>> {
  return (given, path, flaws) => {
    const value: Record<string, unknown> = {}
    if (!isObject(given)) {
      flaws.push(`${path || 'it'} must be an object, not ${showGiven(given, flaws)}`)
      return value as CheckedFields<Shape>
    }
    for (const [name, check] of Object.entries(shape)) {
      const field = check(given[name], path === '' ? name : `${path}.${name}`, flaws)
      if (field !== undefined) value[name] = field
    }
    return value as CheckedFields<Shape>
  }
}

/** An object with these fields and no others, so that misspelled names are rejected. */
export function onlyFields<const Shape extends Readonly<Record<string, Check<unknown>>>>(
  shape: Shape,
): Check<CheckedFields<Shape>> {
  const check = fields(shape)
  return (given, path, flaws) => {
    const unknown = isObject(given) ? Object.keys(given).filter((name) => !Object.hasOwn(shape, name)) : []
    flaws.push(...unknown.map((name) => `${path === '' ? name : `${path}.${name}`} is unknown`))
    return check(given, path, flaws)
  }
}

/** An object of up to `max` entries with any keys that pass `key` and values that pass `value`. */
export function record<Value>(
  key: Check<string>,
  value: Check<Value>,
  max: number,
): Check<Readonly<Record<string, Value>>> {
  return (given, path, flaws) => {
    const entries = isObject(given) ? Object.entries(given) : []
    if (!isObject(given) || entries.length > max)
      flaws.push(`${path || 'it'} must be an object of up to ${max} entries, not ${showGiven(given, flaws)}`)
    return Object.fromEntries(
      entries.map(([name, each]) => [
        key(name, `a key of ${path}`, flaws),
        value(each, `${path}.${name}`, flaws),
      ]),
    )
  }
}

/** An array of `min` to `max` items. */
export function list<Item>(item: Check<Item>, { min = 0, max = Infinity } = {}): Check<readonly Item[]> {
  return (given, path, flaws) => {
    if (Array.isArray(given) && given.length >= min && given.length <= max)
      return given.map((each, index) => item(each, `${path}[${index}]`, flaws))
    const length = max === Infinity ? `${min} or more` : `${min} to ${max}`
    const found = Array.isArray(given) ? `${given.length}` : showGiven(given, flaws)
    flaws.push(`${path || 'it'} must be an array of ${length} items, not ${found}`)
    return []
  }
}

/** An array of exactly these items. */
export function tuple<const Items extends readonly Check<unknown>[]>(
  ...items: Items
): Check<{ readonly [Index in keyof Items]: Checked<Items[Index]> }> {
  return (given, path, flaws) => {
    const length = { min: items.length, max: items.length }
    const values = list((item) => item, length)(given, path, flaws)
    return values.map((value, index) => items[index]!(value, `${path}[${index}]`, flaws)) as never
  }
}

function isObject(given: unknown): given is Readonly<Record<string, unknown>> {
  return typeof given === 'object' && given !== null
}

function showGiven(given: unknown, flaws: string[]): string {
  if (ArrayBuffer.isView(given)) return `${given.byteLength} bytes`
  if (!ofOptions.has(flaws)) return show(given)
  if (typeof given === 'string' && given !== '') return 'the given string'
  return isObject(given) && !Array.isArray(given) ? 'the given object' : show(given)
}

function show(value: unknown): string {
  return inspect(value, { depth: -1, maxStringLength: 40 })
}
