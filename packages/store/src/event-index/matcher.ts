import type { Query } from '../protocol/history/query.ts'
import type { TypeId } from '../state-machine/events/taggers.ts'
import type { SearchRange } from './contents.ts'

/**
 * Moves through a set of offsets in one direction. It returns `offset` if that is in the set, and otherwise an offset further on,
 * before which none is.
 */
export type Matcher = (offset: number) => number

/** The lists of an index. A matcher is valid until they change. */
export interface Lists {
  all(): Matcher
  tag(tag: string): Matcher
  type(typeId: TypeId): Matcher
}

/** Comparisons after which a walk returns, so that it holds the event loop for about a millisecond. */
const maxComparisons = 20_000

/**
 * Visits the offsets in `range` that `lists` has for `query`, until the work is too much or `goesOn` returns false.
 *
 * @returns see `Found.reached`
 */
export function walk(
  lists: Lists,
  query: Query,
  { after, until, backwards = false }: Omit<SearchRange, 'limit'>,
  visit: (offset: number) => void,
  goesOn: () => boolean,
): number {
  const matcher = matcherOf(lists, query, backwards)
  const size = query.reduce((sum, { tags, typeIds }) => sum + tags.length + typeIds.length, 1)
  let next = backwards ? until : after + 1
  for (let work = 0; next > after && next <= until && work <= maxComparisons && goesOn(); work += size) {
    const bound = matcher(next)
    if (bound === next) visit(next)
    next = bound === next ? next + (backwards ? -1 : 1) : bound
  }
  return backwards ? Math.max(next, after) : Math.min(next - 1, until)
}

function matcherOf(lists: Lists, query: Query, backwards: boolean): Matcher {
  const [nearest, furthest] = backwards ? [Math.max, Math.min] : [Math.min, Math.max]
  const filters = query.map(({ tags, typeIds }) => {
    const required = tags.map((tag) => lists.tag(tag))
    const types = typeIds.map((id) => lists.type(id))
    if (types.length > 0) required.push(combined(types, nearest))
    return required.length === 0 ? lists.all() : combined(required, furthest)
  })
  return combined(filters, nearest)
}

function combined(matchers: readonly Matcher[], pick: typeof Math.min): Matcher {
  return matchers.reduce((one, other) => (offset) => pick(one(offset), other(offset)))
}
