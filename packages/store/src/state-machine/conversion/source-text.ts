const literalPattern = /(["'`])((?:(?!\1)[^\\\n])*)\1|(-?)\b(\d[\d_]*(?:\.\d+)?(?:e[+-]?\d+)?)(n?)\b/g
const assignmentPattern = /(\+\+|--)[\w$.()]*\.([\w$]+)|\.([\w$]+)\s*(\+\+|--|(?:\*\*|[-+*/%])=|=(?![=>]))/g
const accessPattern = /([\w$]*)\??(?<!\.)\.([\w$]+)|\[["']([\w$]+)["']\]/g
const destructuringPattern = /\{((?:[^{}]|\{[^{}]*\})*)\}\s*(?:=(?![=>])|of\b|(?:,[^()]*)?\)\s*=>)/g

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
  /** The properties that it accesses or destructures, other than those of its input. */
  readonly accessed: ReadonlySet<string>
}

const texts = new WeakMap<object, SourceText>()

/** Scans the text of a function, once. */
export function sourceTextOf(run: object): SourceText {
  const known = texts.get(run)
  if (known !== undefined) return known
  const source = Function.prototype.toString.call(run)
  const text = {
    literals: new Set<unknown>(),
    assigned: new Set<string>(),
    updated: new Set<string>(),
    accessed: accessedIn(source),
  }
  for (const [, , string, sign, digits, suffix] of source.matchAll(literalPattern)) {
    const number = `${sign}${digits}`.replaceAll('_', '')
    text.literals.add(string ?? (suffix && /^-?\d+$/.test(number) ? BigInt(number) : Number(number)))
  }
  for (const [, , prefixed, name, operator] of source.matchAll(assignmentPattern))
    (operator === '=' ? text.assigned : text.updated).add((prefixed ?? name) as string)
  texts.set(run, text)
  return text
}

function accessedIn(source: string): Set<string> {
  const input = /^[^()]*\([\w$\s]+,\s*([\w$]+)/.exec(source)?.[1]
  const body = source.slice(source.indexOf(')') + 1)
  const names = [...body.matchAll(accessPattern)].flatMap(([, object, name, quoted]) =>
    object !== undefined && object === input ? [] : [(name ?? quoted) as string],
  )
  const destructured = [...body.matchAll(destructuringPattern)].flatMap(
    ([, list]) => list?.match(/[\w$]+/g) ?? [],
  )
  return new Set([...names, ...destructured])
}
