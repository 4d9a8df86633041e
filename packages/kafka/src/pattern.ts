import { type Failure, failure } from './failure.ts'

/** Whether a whole name matches. */
export type Matcher = (name: string) => boolean

const maxPatternLength = 8_192
/** Matching costs the length of the name times the size of the compiled program. */
const maxProgramSize = 10_000

/** Compiles a client's regular expression in RE2 syntax. Unlike a `RegExp`, it cannot backtrack. */
export async function compilePattern(pattern: string): Promise<Failure | Matcher> {
  if (pattern.length > maxPatternLength) return invalid(`it has more than ${maxPatternLength} characters`)
  const { RE2JS, RE2JSException } = await import('re2js')
  try {
    const compiled = RE2JS.compile(pattern)
    return compiled.programSize() > maxProgramSize
      ? invalid('it is too complex')
      : (name) => compiled.matches(name)
  } catch (error) {
    if (error instanceof RE2JSException) return invalid(error.message)
    throw error
  }
}

function invalid(reason: string): Failure {
  return failure('INVALID_REGULAR_EXPRESSION', `the regular expression is invalid: ${reason}`)
}
