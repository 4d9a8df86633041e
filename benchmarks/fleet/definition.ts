import { addUnit, assignUnit, fleet, placeEvenly, placeStably } from '@quorate/coordination'
import { command } from '@quorate/store'
import { z } from 'zod'

export const sessionTimeoutMs = 10_000

/** From the environment, which every process of the benchmark inherits. */
const placement = z.enum(['even', 'stable', 'grouped']).default('even').parse(process.env['PLACEMENT'])
/** Groups of ten units. */
const groupOf = placement === 'grouped' ? (unit: string): string => unit.slice(0, -1) : undefined

const workers = fleet(1, {}, { sessionTimeoutMs })

/** A fleet whose units are spread evenly, and can be moved one by one. */
export const definition = {
  workers,
  add: command({ workers }, { units: z.array(z.string()) }, (tx, { units }) => {
    for (const unit of units) addUnit(tx.workers, unit)
  }),
  move: command({ workers }, { unit: z.string(), to: z.string() }, (tx, { unit, to }) =>
    assignUnit(tx.workers, unit, to),
  ),
  place: workers.onChange({ workers }, (tx, _change, at) =>
    placement === 'even' ? placeEvenly(tx.workers) : placeStably(tx.workers, at, { groupOf }),
  ),
}

/** Names have one length in fleets of every size, so that their bytes compare. */
export const memberName = (index: number): string => `member-${String(index).padStart(4, '0')}`
export const unitName = (index: number): string => `unit-${String(index).padStart(6, '0')}`

/** Milliseconds on the monotonic clock that all processes of the machine share. */
export function machineMs(): number {
  return Number(process.hrtime.bigint()) / 1e6
}
