import type { FieldShapes } from '../codecs/shape.ts'

/** The first fields of the tables that hold a fleet's `info`. Format 1 of fleets fixes them, and a stored outline has no other mark. */
const firstFields = {
  members: ['id', 'state', 'session', 'principal', 'instance', 'timeoutMs', 'silentMs', 'info'],
  reported: ['id', 'session', 'state', 'info'],
} as const

/** Whether a table is that `part` of a fleet from `@quorate/coordination`. */
export function isFleetTable(part: keyof typeof firstFields, name: string, fields: FieldShapes): boolean {
  return name.endsWith(`.${part}`) && firstFields[part].every((field, index) => fields[index]?.[0] === field)
}
