import { z } from 'zod'
import { hasConversions, lastOverwriteOf, normalizersOf } from './conversions.ts'
import { defOf, resolved, type Schema } from './walk.ts'

/** Says why a string is no output of a schema, in words that continue the value's name. */
export type TextCheck = (text: string) => string | undefined

const accepts: TextCheck = () => undefined
const rejects: TextCheck = () => ' is stored as a string'

/**
 * Checks what a schema says about its strings apart from its rules: that `trim` or the like has run, and the form of a template
 * literal. Undefined if it says nothing.
 *
 * @param isKey - the input side of a pipe, and what follows an overwrite, count too. A write skips them, but a lookup by a parsed input would miss such a key
 */
export function textCheckOf(schema: Schema, isKey = false): TextCheck | undefined {
  const check = checkOf(schema, [], isKey)
  return check === accepts || check === rejects ? undefined : check
}

/** Whether a schema itself is a template literal, or has `trim` or the like. */
export function restrictsText(schema: Schema): boolean {
  return defOf(schema).type === 'template_literal' || ownNormalizersOf(schema).length > 0
}

/** The normalizers that a schema applies itself, or on the input side of a pipe that passes their result on. */
export function ownNormalizersOf(schema: Schema): ((text: string) => string)[] {
  const def = defOf(schema)
  if (def.type === 'string') return normalizersOf(schema)
  if (def.type !== 'pipe' || 'transform' in def || hasConversions(def.out) || def.checks?.length) return []
  return [...ownNormalizersOf(def.in), ...ownNormalizersOf(def.out)]
}

/** The normalizers whose effect shows in every string that a schema has written. */
function certainNormalizersOf(schema: Schema): ((text: string) => string)[] {
  if (defOf(schema).type !== 'string' || lastOverwriteOf(schema) >= 0) return []
  const normalizers = normalizersOf(schema)
  // NFKC and NFKD produce capitals and spaces, and so undo the earlier ones.
  const last = normalizers.findLastIndex((normalize) => normalize('\u2122') === 'TM')
  return normalizers.slice(Math.max(last, 0))
}

/** Whether an application's `check`, which may assign to the value, restores `text` after the normalizers have changed it. */
function survivesChecks(schema: Schema, text: string): boolean {
  // A refinement has `fn`, and gets only the value.
  const mayAssign = ({ _zod: { def } }: z.core.$ZodCheck): boolean => def.check === 'custom' && !('fn' in def)
  if (!defOf(schema).checks?.some(mayAssign) || lastOverwriteOf(schema) >= 0) return false
  try {
    return z.safeParse(schema, text).data === text
  } catch {
    // A check that throws has not written the text, so the caller reports it.
    return false
  }
}

function checkOf(schema: Schema, outer: readonly Schema[], isKey: boolean): TextCheck {
  if (outer.includes(schema)) return rejects
  const inner = (nested: Schema): TextCheck => checkOf(nested, [...outer, schema], isKey)
  const def = defOf(schema)
  const normalizers = isKey ? ownNormalizersOf(schema) : certainNormalizersOf(schema)
  // Of `toLowerCase` and `toUpperCase`, only the later one shows in an output, so they count together.
  const outputOf = (input: string): string => normalizers.reduce((text, normalize) => normalize(text), input)
  // A change of case can undo `normalize`, so some text is the output only of its other case.
  if (normalizers.length > 0)
    return (text) =>
      outputOf(text) === text ||
      [text.toLowerCase(), text.toUpperCase()].map(outputOf).includes(text) ||
      survivesChecks(schema, text)
        ? undefined
        : ' is stored as text that its schema would now trim or normalize, or whose case it would change'
  switch (def.type) {
    case 'template_literal':
      return (text) => (schema._zod.pattern!.test(text) ? undefined : ' does not match its template literal')
    case 'enum':
    case 'literal':
      return (text) => (schema._zod.values?.has(text) === false ? rejects(text) : undefined)
    case 'union': {
      const checks = def.options.map(inner).filter((check) => check !== rejects)
      if (checks.length === 0) return rejects
      if (checks.includes(accepts)) return accepts
      return (text) => {
        const problems = checks.map((check) => check(text))
        if (problems.includes(undefined)) return undefined
        return problems.find((each) => each !== rejects(text)) ?? rejects(text)
      }
    }
    case 'pipe':
      return inner(def.out)
    case 'lazy':
      return inner(resolved(schema))
    case 'string':
    case 'any':
    case 'unknown':
    case 'transform':
    case 'custom':
    case 'intersection':
      return accepts
    default:
      return 'innerType' in def ? inner(def.innerType) : rejects
  }
}
