/**
 * An internal invariant does not hold, because of a bug or corrupted memory and never because of external input. The
 * component that detects it stops.
 */
export class InvariantError extends Error {
  override readonly name = 'InvariantError'
  readonly code = 'INVARIANT_BROKEN'
}

/** @throws InvariantError, naming `whatMustHold`, unless `condition` holds. Stays on in production. */
export function assertInvariant(condition: boolean, whatMustHold: string): asserts condition {
  if (!condition) throw new InvariantError(`invariant violated: ${whatMustHold}`)
}
