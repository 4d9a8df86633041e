import { CoordinationError } from '../errors.ts'
import { checkName } from '../names.ts'

/** The limits of a fleet. Together they keep each of its transactions below the store's 4 MiB. */
export const limits = {
  members: 10_000,
  /** Of the id of a member or a unit, in UTF-8. */
  idBytes: 255,
  /** Of a member's `info`, as V8 serializes it. */
  infoBytes: 2_048,
  /** Characters that are kept of the error of a `work`. */
  errorLength: 200,
  /** Units that one transaction moves, frees or hands over. */
  unitsPerStep: 1_000,
  /** Members that one transaction changes. */
  membersPerStep: 200,
} as const

/** @throws COORDINATION_NAME_INVALID */
export function checkId(id: string): void {
  checkName(id)
  if (Buffer.byteLength(id) <= limits.idBytes) return
  const message = `invalid name: the id of a member or a unit has at most ${limits.idBytes} bytes`
  throw new CoordinationError('COORDINATION_NAME_INVALID', message, { name: id })
}

/** Reads up to `most` rows, so that the caller can then write to their table. */
export function first<Row>(rows: Iterable<Row>, most: number): Row[] {
  const taken: Row[] = []
  for (const row of rows) {
    if (taken.length >= most) break
    taken.push(row)
  }
  return taken
}
