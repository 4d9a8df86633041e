import jsTokens, { type Token } from 'js-tokens'
import { type Structure, structureOf } from './structure.ts'

const assignmentPattern = /(\+\+|--)[\w$.()]*\.([\w$]+)|\.([\w$]+)\s*(\+\+|--|(?:\*\*|[-+*/%])=|=(?![=>]))/g
const accessPattern = /([\w$]*)\??(?<!\.)\.([\w$]+)|\[["']([\w$]+)["']\]/g
const destructuringPattern = /\{((?:[^{}]|\{[^{}]*\})*)\}\s*(?:=(?![=>])|of\b|(?:,[^()]*)?\)\s*=>)/g

/**
 * What the source text of a command shows. A run cannot tell `row.price = 1` from `row.price += 1`, nor a literal from a computed
 * number. The text is only further evidence: a command may call functions that are not part of it.
 */
export interface SourceText extends Structure {
  readonly literals: ReadonlySet<unknown>
  /** The properties that it assigns with `=`. */
  readonly assigned: ReadonlySet<string>
  /** The properties that it changes with `+=`, `++` and the like. */
  readonly updated: ReadonlySet<string>
  /** The first character of each of those operators. */
  readonly operators: ReadonlySet<string>
  /** The properties that it accesses or destructures, other than those of its input. */
  readonly accessed: ReadonlySet<string>
}

const texts = new WeakMap<object, SourceText>()

/** Scans the text of a function, once. */
export function sourceTextOf(run: object): SourceText {
  const known = texts.get(run)
  if (known !== undefined) return known
  const tokens = [...jsTokens(Function.prototype.toString.call(run))]
  const code = tokens.map(codeOf)
  const source = code.join('')
  const text = {
    ...structureOf(code.map((word) => word.trim()).filter((word) => word !== '')),
    literals: literalsIn(tokens),
    assigned: new Set<string>(),
    updated: new Set<string>(),
    operators: new Set<string>(),
    accessed: accessedIn(source),
  }
  for (const [, prefix, prefixed, name, operator = prefix] of source.matchAll(assignmentPattern)) {
    ;(operator === '=' ? text.assigned : text.updated).add((prefixed ?? name) as string)
    if (operator !== '=') text.operators.add(operator?.[0] as string)
  }
  texts.set(run, text)
  return text
}

/** A token without any text that is not code. A string of one word stays, because it may name a property. */
function codeOf({ type, value }: Token): string {
  if (type.endsWith('Comment')) return ' '
  if (type === 'StringLiteral') return /^.[\w$]*.$/.test(value) ? value : '""'
  return type.includes('Template') || type === 'RegularExpressionLiteral' ? '``' : value
}

function literalsIn(tokens: readonly Token[]): Set<unknown> {
  const literals = new Set<unknown>()
  let last: Token | undefined
  let beforeLast: Token | undefined
  for (const [i, token] of tokens.entries()) {
    const { type, value } = token
    if (/Comment|WhiteSpace|LineTerminator/.test(type)) continue
    if (type === 'StringLiteral' || type === 'NoSubstitutionTemplate') literals.add(value.slice(1, -1))
    if (type === 'NumericLiteral') {
      const digits = value.replaceAll('_', '')
      const number = digits.endsWith('n') ? BigInt(digits.slice(0, -1)) : Number(digits)
      const isSign = tokens[i - 1] === last || /^([^\w$)\]'"`]+|return)$/.test(beforeLast?.value ?? '')
      literals.add(last?.value === '-' && isSign ? -number : number)
    }
    beforeLast = last
    last = token
  }
  return literals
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
