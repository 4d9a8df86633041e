import { addUnit, assignUnit, fleet, placeEvenly } from '@quorate/coordination'
import { command } from '@quorate/store'
import { z } from 'zod'

export const sessionTimeoutMs = 10_000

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
  place: workers.onChange({ workers }, (tx) => placeEvenly(tx.workers)),
}

/** Names have one length in fleets of every size, so that their bytes compare. */
export const memberName = (index: number): string => `member-${String(index).padStart(4, '0')}`
export const unitName = (index: number): string => `unit-${String(index).padStart(6, '0')}`

/** Milliseconds on the monotonic clock that all processes of the machine share. */
export function machineMs(): number {
  return Number(process.hrtime.bigint()) / 1e6
}
