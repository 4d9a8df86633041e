import { addUnit, fleet, placeEvenly } from '@quorate/coordination'
import { command } from '@quorate/store'
import { z } from 'zod'

/** A fleet whose units are spread evenly. */
export function fleetDefinition(sessionTimeoutMs: number) {
  const workers = fleet(1, {}, { sessionTimeoutMs })
  const add = command({ workers }, { units: z.array(z.string()) }, (tx, { units }) => {
    for (const unit of units) addUnit(tx.workers, unit)
  })
  const place = workers.onChange({ workers }, (tx) => placeEvenly(tx.workers))
  return { workers, add, place }
}
