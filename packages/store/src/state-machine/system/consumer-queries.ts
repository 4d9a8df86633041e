/** The events of `query` after the offset `after` and up to `until` are handled, parked or pending. */
export interface QuerySpan {
  /** As JSON. Empty if it is unknown, which counts as matching every event. */
  readonly query: string
  readonly after: number
  readonly until: number
  /** A process with this query has asked for the name or has lost it, and will catch up from `until` when it gets it. */
  readonly isWanted: boolean
}

/** Under which queries the position of a consumer has advanced. */
export interface Queries {
  /** The query of the latest holder, which has covered the events after the offset `since`. */
  readonly current: string
  readonly since: number
  /** Spans up to this offset were forgotten, so no catch-up begins before it. */
  readonly floor: number
  /**
   * The store's offset when the consumer was created, or at its last seek. Earlier erasures are not reported
   * as overtaking it.
   */
  readonly startedAt: number
  readonly spans: readonly QuerySpan[]
}

/** The offsets in which the holder must look for events that no span covers. */
export interface CatchUp {
  readonly after: number
  readonly until: number
}

const maxSpans = 16

/** The queries of a consumer that starts at `position`. */
export function queriesAt(position: number, current: string, startedAt: number): Queries {
  return { current, since: position, floor: position, startedAt, spans: [] }
}

/** A process with `query` asks for the name, and needs the events after `position`. @returns the argument if nothing changes */
export function afterAsking(queries: Queries, query: string, position: number): Queries {
  if (query === queries.current || wantedBy(queries, query) !== undefined) return queries
  const after = Math.max(position, queries.floor)
  return withSpans(queries, [...queries.spans, { query, after, until: after, isWanted: true }])
}

/** A process with `query` gets the name at `position`. @returns the argument if nothing changes */
export function afterTaking(queries: Queries, query: string, position: number): Queries {
  if (query === queries.current) return queries
  // The query that loses the name stays wanted, because its process may return during a deployment. If it has
  // a wanted span already, it continues that catch-up instead.
  const isWanted = queries.current !== '' && wantedBy(queries, queries.current) === undefined
  const ended = { query: queries.current, after: queries.since, until: position, isWanted }
  const next = { ...queries, current: query, since: position, spans: [...queries.spans, ended] }
  return afterCatchingUp(next, wantedBy(next, query)?.until ?? position)
}

/** The catch-up of the holder has come to the offset `until`. */
export function afterCatchingUp(queries: Queries, until: number): Queries {
  const own = wantedBy(queries, queries.current)
  const isWanted = Math.max(until, queries.floor) < queries.since
  return withSpans(
    queries,
    queries.spans.map((span) => (span === own ? { ...span, until, isWanted } : span)),
  )
}

export function catchUpOf(queries: Queries): CatchUp | undefined {
  const after = Math.max(wantedBy(queries, queries.current)?.until ?? Infinity, queries.floor)
  return after < queries.since ? { after, until: queries.since } : undefined
}

function wantedBy({ spans }: Queries, query: string): QuerySpan | undefined {
  return spans.find((span) => span.isWanted && span.query === query)
}

function withSpans(queries: Queries, all: readonly QuerySpan[]): Queries {
  const spans = all.filter(({ after, until, isWanted }) => isWanted || after < until)
  if (spans.length <= maxSpans) return { ...queries, spans }
  // Forget a wanted span once those fill half of the limit. Queries that never return stay wanted, and would
  // crowd out the spans that a catch-up needs.
  const hasManyWanted = spans.filter(({ isWanted }) => isWanted).length > maxSpans / 2
  const oldest = spans.find(({ isWanted }) => isWanted === hasManyWanted)!
  const floor = Math.max(queries.floor, oldest.until)
  return { ...queries, floor, spans: spans.filter((span) => span !== oldest) }
}
