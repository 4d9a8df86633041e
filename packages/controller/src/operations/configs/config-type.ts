/** Kafka's config types. */
export type ConfigType =
  | 'BOOLEAN'
  | 'CLASS'
  | 'DOUBLE'
  | 'INT'
  | 'LIST'
  | 'LONG'
  | 'PASSWORD'
  | 'SHORT'
  | 'STRING'

/** A config that Kafka knows. */
export interface ConfigDefinition {
  readonly type: ConfigType
  /** The default value; null if there is none. */
  readonly default: string | null
  /** A description of its valid values. */
  readonly values: string
  /** Returns why a value is invalid; nothing for a valid one. */
  readonly check: (value: string) => string | undefined
  /** Whether an invalid value is stored nevertheless, with a warning, because an earlier release gave it a meaning. @internal */
  readonly tolerates?: (value: string) => boolean
  /** The broker configs that a topic config inherits, highest precedence first, each with its unit factor. */
  readonly synonyms: readonly (readonly [name: string, factor: number])[]
}

/** Definitions by the names of configs. */
export type ConfigDefinitions = ReadonlyMap<string, ConfigDefinition>

const mostBits = { SHORT: 16, INT: 32, LONG: 64 } as const

/** Integers from `min` to `max`, within the range of the type. */
export function whole(
  type: keyof typeof mostBits,
  fallback: bigint | number | null,
  min = -Infinity,
  max = Infinity,
): ConfigDefinition {
  return defined(type, fallback, shownRange(min, max), (value) => {
    const number = wholeNumber(value)
    if (number === undefined || BigInt.asIntN(mostBits[type], number) !== number)
      return `must be a ${mostBits[type]}-bit integer, got '${value}'`
    return outside(Number(number), min, max)
  })
}

/** Parses a config value as an integer, if it is one. */
export function wholeNumber(value: string): bigint | undefined {
  const digits = value.trim().replace(/^\+(?=\d)/, '')
  return /^-?\d{1,40}$/.test(digits) ? BigInt(digits) : undefined
}

/** Numbers from `min` to `max`. */
export function real(fallback: number, min = -Infinity, max = Infinity): ConfigDefinition {
  return defined('DOUBLE', fallback, shownRange(min, max), (value) => {
    const number = Number(value)
    return !/^\s*[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?\s*$/i.test(value)
      ? `must be a number, got '${value}'`
      : outside(number, min, max)
  })
}

/** `true` or `false`. */
export function truth(fallback: boolean): ConfigDefinition {
  return defined('BOOLEAN', fallback, 'true, false', (value) =>
    /^(?:true|false)$/i.test(value.trim()) ? undefined : `must be true or false, got '${value}'`,
  )
}

/** Text; one of `allowed`, if that is given. */
export function text(fallback: string | null, allowed?: readonly string[]): ConfigDefinition {
  return defined('STRING', fallback, allowed?.join(', ') ?? 'any', (value) =>
    notAmong([value.trim()], allowed),
  )
}

/** A comma-separated list, of `allowed` if that is given. */
export function list(fallback: string, allowed?: readonly string[]): ConfigDefinition {
  return defined('LIST', fallback, allowed?.join(', ') ?? 'any', (value) => notAmong(itemsOf(value), allowed))
}

/** A secret, or a value that only a program can interpret. */
export function opaque(type: 'CLASS' | 'PASSWORD', fallback: string | null = null): ConfigDefinition {
  return defined(type, fallback, 'any', () => undefined)
}

/** The items of a value that is a list. */
export function itemsOf(value: string): string[] {
  const trimmed = value.trim()
  return trimmed === '' ? [] : trimmed.split(/\s*,\s*/)
}

/** The normalized form of a value: `TRUE` is `true`. */
export function asRead(type: ConfigType, value: string): string {
  const trimmed = value.trim()
  switch (type) {
    case 'BOOLEAN':
      return trimmed.toLowerCase()
    case 'INT':
    case 'LONG':
    case 'SHORT':
      return String(wholeNumber(trimmed))
    case 'DOUBLE':
      // Formatted as in Java.
      return Number.isInteger(Number(trimmed)) ? Number(trimmed).toFixed(1) : String(Number(trimmed))
    case 'LIST':
      return itemsOf(trimmed).join(',')
    default:
      return trimmed
  }
}

/** `definition` for topics, with the broker configs that it inherits. */
export function following(
  definition: ConfigDefinition,
  ...synonyms: readonly (string | readonly [name: string, factor: number])[]
): ConfigDefinition {
  return {
    ...definition,
    synonyms: synonyms.map((synonym) => (typeof synonym === 'string' ? [synonym, 1] : synonym)),
  }
}

function defined(
  type: ConfigType,
  fallback: bigint | boolean | number | string | null,
  values: string,
  check: ConfigDefinition['check'],
): ConfigDefinition {
  return { type, default: fallback === null ? null : String(fallback), values, check, synonyms: [] }
}

function shownRange(min: number, max: number): string {
  if (max < Infinity) return `${min} to ${max}`
  return min > -Infinity ? `${min} or more` : 'any'
}

function outside(value: number, min: number, max: number): string | undefined {
  if (value < min) return `must be at least ${min}, got ${value}`
  return value > max ? `must be at most ${max}, got ${value}` : undefined
}

function notAmong(values: readonly string[], allowed: readonly string[] | undefined): string | undefined {
  const wrong = values.find((value) => allowed?.includes(value) === false)
  return wrong === undefined ? undefined : `must be one of ${allowed!.join(', ')}, got '${wrong}'`
}
