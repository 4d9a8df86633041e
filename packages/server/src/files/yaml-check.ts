import { z } from 'zod'
import { nearestName } from './nearest-name.ts'
import { ambiguousNumber, type Fault, keyText, type YamlValue } from './yaml-values.ts'

type Path = readonly PropertyKey[]
type Issue = z.core.$ZodIssue

/**
 * Validates a value. Where the schema expects a string, an unquoted `2`, `007` or `no` is the text as written. Where it expects a
 * number, an unquoted reference may supply one.
 *
 * @param prefix - the path of `value` in its document, for messages
 */
export function checkValue<Schema extends z.ZodType>(
  value: YamlValue,
  schema: Schema,
  prefix: Path,
): { readonly data: z.output<Schema> } | Fault {
  let result = schema.safeParse(value.data)
  if (!result.success) {
    const data: unknown = asExpected(value, result.error.issues)
    result = schema.safeParse(data)
  }
  if (result.success) return { data: result.data }
  const issues = result.error.issues.flatMap(withinUnion)
  // A misspelt key also causes a missing one, and only the misspelling tells the user what to do.
  const issue = issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0]!
  if (issue.code !== 'unrecognized_keys') return invalidValue(value, issue, prefix)
  const key = issue.keys[0] ?? ''
  const entry = valueAt(value, issue.path)?.children?.get(key)
  const nearest = nearestName(key, keysAt(schema, issue.path))
  const name = keyText(
    key,
    nearest === undefined ? entry?.value : undefined,
    [...prefix, ...issue.path, key].join('.'),
  )
  const suggestion = nearest === undefined ? '' : `; did you mean "${nearest}"?`
  return { offset: entry?.offset ?? value.offset, what: `unknown ${name}${suggestion}` }
}

/** The offset of the deepest entry on `path` that exists: a missing key is reported where it belongs. */
export function offsetAt(root: YamlValue, path: Path): number {
  let { offset } = root
  let value = root
  for (const key of path) {
    const child = value.children?.get(key)
    if (child === undefined) break
    ;({ offset, value } = child)
  }
  return offset
}

/** A union reports only "invalid input", even if the fault is in one key of a map. */
function withinUnion(issue: Issue): Issue[] {
  if (issue.code !== 'invalid_union') return [issue]
  const ofMap = issue.errors.find((issues) => issues.some(({ path }) => typeof path[0] === 'string'))
  if (ofMap === undefined) return [issue]
  return Array.from(ofMap, (inner) => ({ ...inner, path: [...issue.path, ...inner.path] }))
}

function valueAt(root: YamlValue, path: Path): YamlValue | undefined {
  return path.reduce<YamlValue | undefined>((value, key) => value?.children?.get(key)?.value, root)
}

function invalidValue(root: YamlValue, { path, message }: Issue, prefix: Path): Fault {
  const full = [...prefix, ...path]
  const place = full.length === 0 ? 'the document' : `"${full.join('.')}"`
  const data = valueAt(root, path)?.data
  let what = message.replace(/^Invalid input: /, '').replace(/^./, (first) => first.toLowerCase())
  if (data === undefined) what = 'this key is required'
  if (data === null) what = 'the value is empty; put it in quotes if it starts with #, & or !'
  if (data === ambiguousNumber) what = 'a leading zero means octal to Helm and kubectl; remove it'
  return { offset: offsetAt(root, path), what: `${place}: ${what}` }
}

/** A copy of the data in which scalars that should have been strings are their source text, and references are the numbers that they spell. */
function asExpected(root: YamlValue, issues: readonly Issue[]): unknown {
  const nested = issues.flatMap(withinUnion)
  const texts = pathsExpecting('string', issues)
  const numbers = pathsExpecting('number', nested)
  const depth = nested.reduce((most, { path }) => Math.max(most, path.length), 0)
  const copy = ({ data, text, number, children }: YamlValue, path: Path): unknown => {
    if (number !== undefined && numbers.has(path.join('\0'))) return number
    if (children === undefined) return data !== null && texts.has(path.join('\0')) ? (text ?? data) : data
    if (path.length >= depth) return data
    const child = (key: PropertyKey): unknown => copy(children.get(key)!.value, [...path, key])
    if (Array.isArray(data)) return data.map((_, index) => child(index))
    return Object.fromEntries(Object.keys(data as object).map((key) => [key, child(key)]))
  }
  return copy(root, [])
}

function pathsExpecting(type: string, issues: readonly Issue[]): Set<string> {
  const wrong = issues.filter((issue) => issue.code === 'invalid_type' && issue.expected === type)
  return new Set(wrong.map(({ path }) => path.join('\0')))
}

/** The keys that a schema allows at `path`. */
function keysAt(schema: unknown, path: Path): readonly string[] {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault) return keysAt(schema.unwrap(), path)
  if (schema instanceof z.ZodPipe) return keysAt(schema.out, path)
  if (schema instanceof z.ZodUnion) return schema.options.flatMap((option) => keysAt(option, path))
  if (schema instanceof z.ZodArray) return keysAt(schema.element, path.slice(1))
  if (!(schema instanceof z.ZodObject)) return []
  return path.length === 0 ? Object.keys(schema.shape) : keysAt(schema.shape[String(path[0])], path.slice(1))
}
