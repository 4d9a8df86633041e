const literalPattern = /(["'`])((?:(?!\1)[^\\\n])*)\1|(-?)\b(\d[\d_]*(?:\.\d+)?(?:e[+-]?\d+)?)(n?)\b/g
const assignmentPattern = /(\+\+|--)[\w$.()]*\.([\w$]+)|\.([\w$]+)\s*(\+\+|--|(?:\*\*|[-+*/%])=|=(?![=>]))/g

/**
 * What the source text of a command shows. A run cannot tell `row.price = 1` from `row.price += 1`, nor a literal from a computed
 * number. The text is only further evidence: a command may call functions that are not part of it.
 */
export interface SourceText {
  readonly literals: ReadonlySet<unknown>
  /** The properties that it assigns with `=`. */
  readonly assigned: ReadonlySet<string>
  /** The properties that it changes with `+=`, `++` and the like. */
  readonly updated: ReadonlySet<string>
}

const texts = new WeakMap<object, SourceText>()

/** Scans the text of a function, once. */
export function sourceTextOf(run: object): SourceText {
  const known = texts.get(run)
  if (known !== undefined) return known
  const source = Function.prototype.toString.call(run)
  const text = { literals: new Set<unknown>(), assigned: new Set<string>(), updated: new Set<string>() }
  for (const [, , string, sign, digits, suffix] of source.matchAll(literalPattern)) {
    const number = `${sign}${digits}`.replaceAll('_', '')
    text.literals.add(string ?? (suffix && /^-?\d+$/.test(number) ? BigInt(number) : Number(number)))
  }
  for (const [, , prefixed, name, operator] of source.matchAll(assignmentPattern))
    (operator === '=' ? text.assigned : text.updated).add((prefixed ?? name) as string)
  texts.set(run, text)
  return text
}
