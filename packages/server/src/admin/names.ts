import { ServerError } from '../errors.ts'

type Numbers = Readonly<Record<string, number>>

/**
 * The number for a name in any spelling: `describeConfigs`, `DescribeConfigs`, `DESCRIBE_CONFIGS`.
 *
 * @param what - the kind of name, for the message
 * @throws USAGE that lists the names
 */
export function numberOf(numbers: Numbers, name: string, what: string): number {
  const found = Object.entries(numbers).find(([known]) => plain(known) === plain(name))
  if (found !== undefined) return found[1]
  throw new ServerError('USAGE', `unknown ${what} "${name}"`, `Use one of ${Object.keys(numbers).join(', ')}`)
}

/** The name of a number; the number itself if only newer versions know it. */
export function nameOf(numbers: Numbers, number: number): string {
  return Object.entries(numbers).find(([, known]) => known === number)?.[0] ?? String(number)
}

function plain(name: string): string {
  return name.replaceAll(/[-_ ]/g, '').toLowerCase()
}

/**
 * The pairs in arguments such as `retention.ms=1000`.
 *
 * @throws USAGE: one has no name or no `=`, or a name comes twice. It quotes no value, which may be a password
 */
export function pairsOf(given: readonly string[]): ReadonlyMap<string, string> {
  const pairs = new Map<string, string>()
  for (const [index, pair] of given.entries()) {
    const at = pair.indexOf('=')
    const name = pair.slice(0, at).trim()
    if (at < 1 || name === '')
      throw new ServerError(
        'USAGE',
        `setting ${index + 1} of ${given.length} is not a name=value pair`,
        'Write it like retention.ms=1000',
      )
    if (pairs.has(name)) throw new ServerError('USAGE', `${name} is given twice`, 'Remove one of them')
    pairs.set(name, pair.slice(at + 1))
  }
  return pairs
}
