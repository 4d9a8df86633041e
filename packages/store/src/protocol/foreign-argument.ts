import { isPlainObject } from '@quorate/base/internal'
import { inspect } from 'node:util'
import type { Logger } from '@quorate/base'

/** The options of a read, a subscription or an erasure, except `signal`. */
const queryKeys: ReadonlySet<string> = new Set([
  'after',
  'anyOf',
  'backwards',
  'commandEnds',
  'erasures',
  'limit',
  'olderThanMs',
  'onCaughtUp',
  'tags',
  'types',
  'unknown',
  'until',
])
const comparedLetters = 4
/** For each definition, the lists of keys that have had their warning. */
const warned = new WeakMap<object, Set<string>>()
const maxWarnings = 32
const maxNamedKeys = 8

/** Whether the second argument of a command is a condition that was not put under `unchanged`. */
export function isMisplacedQuery(given: object): boolean {
  const keys = Object.keys(given).filter((key) => key !== 'signal')
  return isPlainObject(given) && keys.length > 0 && keys.every((key) => queryKeys.has(key))
}

/**
 * Whether the second argument of a command is not meant for it, as the `{ signal }` that a stream passes to its callbacks. One
 * that has an option, or what looks like a misspelled one, is meant for it: ignoring that would drop a condition.
 */
export function isForeignArgument(given: object, optionKeys: readonly string[]): boolean {
  const keys = Object.keys(given)
  // An instance may have its options on its prototype.
  if (optionKeys.some((option) => option in given) || keys.some((key) => key === 'anyOf' || key === 'after'))
    return false
  return !keys.some((key) =>
    optionKeys.some(
      (option) =>
        key.length > comparedLetters && key.toLowerCase().startsWith(option.slice(0, comparedLetters)),
    ),
  )
}

/** Warns of a foreign argument that may hold a misnamed option, once for each `definition` and list of keys. */
export function warnOfIgnored(
  given: object,
  optionKeys: readonly string[],
  definition: object,
  logger: Logger,
): void {
  const keys = isPlainObject(given) ? Object.keys(given) : []
  if (keys.every((key) => key === 'signal')) return
  const named = keys
    .slice(0, maxNamedKeys)
    .map((key) => inspect(key, { maxStringLength: 64 }))
    .join(', ')
  const known = warned.get(definition) ?? new Set()
  if (known.has(named) || known.size >= maxWarnings) return
  warned.set(definition, known.add(named))
  logger.warn(
    { code: 'STORE_ARGUMENT_IGNORED' },
    `a command ignores its second argument, which has the keys ${named}; the options of a command are ${optionKeys.join(', ')}`,
  )
}
