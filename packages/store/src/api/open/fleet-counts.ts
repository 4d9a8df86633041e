import type { Rows } from '../../schema/definition/rows.ts'
import { isFleetTable } from '../../schema/evolution/fleet-tables.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { TableHandler } from '../../state-machine/parts/table-handler.ts'

/** What a monitor reports about one fleet. */
export interface FleetCounts {
  readonly name: string
  /** By state. */
  readonly members: Readonly<Record<string, number>>
  readonly silentMembers: number
  readonly unownedUnits: number
  readonly failingUnits: number
}

/** Counts the rows of every fleet. The cost grows with the members, and not with the units. */
export function fleetCounts(tables: readonly TableHandler[], { images }: State): FleetCounts[] {
  const byName = new Map(
    tables.map(({ slot }) => [
      slot.name,
      images[slot.index] as Rows<string, { state: string; silentMs: number }>,
    ]),
  )
  return tables.flatMap(({ slot, fields }) => {
    if (!isFleetTable('members', slot.name, fields.shapes)) return []
    const name = slot.name.slice(0, slot.name.lastIndexOf('.'))
    const sizeOf = (table: string): number => byName.get(`${name}.${table}`)?.size ?? 0
    const members: Record<string, number> = { fenced: 0, online: 0, stopping: 0, gone: 0 }
    for (const { state } of byName.get(slot.name)!) members[state] = (members[state] ?? 0) + 1
    // A unit has an owner exactly while it has an assignment.
    return {
      name,
      members,
      silentMembers: [...byName.get(slot.name)!].filter(({ silentMs }) => silentMs > 0).length,
      unownedUnits: sizeOf('units') - sizeOf('assignments'),
      failingUnits: sizeOf('failures'),
    }
  })
}
