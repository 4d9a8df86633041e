import { type Failure, failure } from './failure.ts'

/** Whether a whole name matches. */
export type Matcher = (name: string) => boolean

// Compiling, and matching one name, cannot be interrupted. These limits keep each to a few tens of milliseconds.
const maxPatternLength = 4_096
/** Matching costs the length of the name times the size of the compiled program. */
const maxProgramSize = 1_500
const maxEstimatedSize = 20_000
/** Simplifying nested groups takes quadratic time. */
const maxGroups = 200
/** Each has hundreds of ranges. */
const maxUnicodeClasses = 16
/** To ignore case, the parser visits every character of a range. */
const maxFoldedWideRanges = 4

/** An alternative that matches nothing. For a program that starts with `^`, the library would run an analysis of cubic cost. */
const unanchored = String.raw`\b\B|`

/** Compiles a client's regular expression in RE2 syntax. Unlike a `RegExp`, it cannot backtrack. */
export async function compilePattern(pattern: string): Promise<Failure | Matcher> {
  if (pattern.length > maxPatternLength)
    return invalidPattern(`it has more than ${maxPatternLength} characters`)
  if (isCostly(pattern)) return tooComplex
  const { RE2JS, RE2JSException } = await import('re2js')
  try {
    const compiled = RE2JS.compile(unanchored + pattern)
    return compiled.programSize() > maxProgramSize ? tooComplex : (name) => compiled.matches(name)
  } catch (error) {
    if (error instanceof RE2JSException) return invalidPattern(error.message.replace(unanchored, ''))
    throw error
  }
}

export function invalidPattern(reason: string): Failure {
  return failure('INVALID_REGULAR_EXPRESSION', `the regular expression is invalid: ${reason}`)
}

const tooComplex = invalidPattern('it is too complex')

/** Overestimates without parsing, so that no quoting can hide a cost. */
function isCostly(pattern: string): boolean {
  const count = (part: RegExp): number => pattern.match(part)?.length ?? 0
  const ignoresCase = count(/\(\?[msU]*i/g) > 0
  return (
    count(/\(/g) > maxGroups ||
    count(/\\p/gi) > maxUnicodeClasses ||
    (ignoresCase && count(/-(?:\\x\{|[^ -~])/g) > maxFoldedWideRanges) ||
    expandedSize(pattern) > maxEstimatedSize
  )
}

/** The length with counted repetitions written out. A repeated group is taken to be all that precedes it. */
function expandedSize(pattern: string): number {
  let [size, position] = [0, 0]
  for (const { 1: min, 2: max, index } of pattern.matchAll(/(?<!(?:^|[^\\])\\x)\{(\d+)(?:,(\d*))?\}/g)) {
    const times = Math.max(1, Number(max || min))
    size += index - position
    position = index
    size = ')E*+?}'.includes(pattern.charAt(index - 1)) ? size * times : size + times
  }
  return size + pattern.length - position
}
