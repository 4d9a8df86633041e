import { addUnit, assignUnit, fleet, placeEvenly, placeStably, removeUnit } from '@quorate/coordination'
import { command, table } from '@quorate/store'
import { z } from 'zod'

/** A user's own table, so that routers also follow rows that change much more often than a fleet's. */
const routes = table(2, { group: z.int(), name: z.int(), value: z.int() }, { key: ['group', 'name'] })

const unit = { unit: z.string() }
const route = z.object({ group: z.int(), name: z.int(), value: z.int().optional() })

/** Units are named `u0`, `u1` and so on. Those from `u10` on have no group. */
export function groupOf(id: string): number | undefined {
  const index = Number(id.slice(1))
  return index < 10 ? index % 3 : undefined
}

function controlPlane(sessionTimeoutMs: number, isStable: boolean) {
  const workers = fleet(1, { machine: z.int() }, { sessionTimeoutMs })
  return {
    workers,
    routes,
    place: workers.onChange({ workers }, (tx, _change, at) =>
      isStable ? placeStably(tx.workers, at, { groupOf }) : placeEvenly(tx.workers),
    ),
    add: command({ workers }, unit, (tx, input) => addUnit(tx.workers, input.unit)),
    remove: command({ workers }, unit, (tx, input) => removeUnit(tx.workers, input.unit)),
    move: command({ workers }, { ...unit, to: z.string().optional() }, (tx, input, at) => {
      const refusal = assignUnit(tx.workers, input.unit, input.to)
      // A move does not call `onChange`, and the run checks that a stable placement ends evenly.
      if (isStable && refusal === undefined) placeStably(tx.workers, at, { groupOf })
      return refusal
    }),
    route: command({ routes }, { changes: z.array(route) }, (tx, { changes }) => {
      for (const { group, name, value } of changes) {
        if (value === undefined) tx.routes.delete([group, name])
        else tx.routes.set({ group, name, value })
      }
    }),
  }
}

/** The definition of the simulated service. */
export type ControlPlane = ReturnType<typeof controlPlane>

/** The definitions that seeds choose from. Most have a short session timeout, because the fleet's periodic commands make a run's cost grow with it. */
export const controlPlanes = [2_000, 2_000, 3_000, 3_000, 3_000, 5_000, 5_000, 10_000].map(
  (sessionTimeoutMs) => ({
    sessionTimeoutMs,
    even: controlPlane(sessionTimeoutMs, false),
    stable: controlPlane(sessionTimeoutMs, true),
  }),
)
