/** A condition that was not put under `unchanged`. */
const queryKeys: ReadonlySet<string> = new Set(['anyOf', 'after'])
const comparedLetters = 4

/**
 * Whether the second argument of a command is not meant for it, as the `{ signal }` that a stream passes to its callbacks. One
 * that has an option, or what looks like a misspelled one, is meant for it: ignoring that would drop a condition.
 */
export function isForeignArgument(given: object, optionKeys: readonly string[]): boolean {
  const keys = Object.keys(given)
  // An instance may have its options on its prototype.
  if (optionKeys.some((option) => option in given) || keys.some((key) => queryKeys.has(key))) return false
  return !keys.some((key) =>
    optionKeys.some(
      (option) =>
        key.length > comparedLetters && key.toLowerCase().startsWith(option.slice(0, comparedLetters)),
    ),
  )
}
