import type { ErrorCode } from './errors.ts'

/** Why one item of a request was refused, in the answer's place; the others go on. */
export interface Failure {
  /** The name of Kafka's code. */
  readonly error: string
  /** For people. */
  readonly message: string
  /** With THROTTLING_QUOTA_EXCEEDED: milliseconds after which the item would be let through. */
  readonly throttleTimeMs?: number
}

/** Refuses one item, with the name of Kafka's code. */
export function failure(error: ErrorCode, message: string): Failure {
  return { error, message }
}

/** Names that come more than once: Kafka refuses all of them. */
export function repeated<Name>(names: readonly Name[]): ReadonlySet<Name> {
  const seen = new Set<Name>()
  return new Set(names.filter((name) => seen.has(name) || !seen.add(name)))
}
