import { once } from 'node:events'
import { silentLogger } from '@quorate/base'
import { command } from '@quorate/store'
import { z } from 'zod'
import { addUnit, assignUnit, fleet, type Hold, placeEvenly } from '../../src/index.ts'

/** A fleet that is placed by hand, and the same with the even placement. */
export function planes(sessionTimeoutMs: number) {
  const workers = fleet(1, { zone: z.string().default('eu') }, { sessionTimeoutMs })
  const add = command({ workers }, { ids: z.array(z.string()) }, (tx, { ids }) =>
    ids.forEach((id) => addUnit(tx.workers, id)),
  )
  const move = command({ workers }, { id: z.string(), to: z.string().optional() }, (tx, { id, to }) =>
    assignUnit(tx.workers, id, to),
  )
  const manual = { workers, add, move }
  return {
    manual,
    even: { ...manual, place: workers.onChange({ workers }, (tx) => placeEvenly(tx.workers)) },
  }
}

/** Records the calls of every member's `work`, and the codes of their warnings. */
export function recorder() {
  const calls: ({ member: string; unit: string } & Hold)[] = []
  const warnings: string[] = []
  const logger = {
    ...silentLogger,
    warn: (fields: object) => void warnings.push((fields as { code: string }).code),
  }
  const options = (
    id: string,
    work: (unit: string, hold: Hold) => unknown = (_, { signal }) => once(signal, 'abort'),
  ) => ({
    id,
    logger,
    work: (unit: string, hold: Hold) => {
      calls.push({ member: id, unit, ...hold })
      return work(unit, hold)
    },
  })
  const active = () =>
    calls
      .filter(({ signal }) => !signal.aborted)
      .map(({ member, unit }) => `${unit}@${member}`)
      .toSorted()
  return { calls, warnings, options, active }
}
