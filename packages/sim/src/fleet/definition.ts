import { addUnit, assignUnit, fleet, placeEvenly, removeUnit } from '@quorate/coordination'
import { command, table } from '@quorate/store'
import { z } from 'zod'

/** A user's own table, so that routers also follow rows that change much more often than a fleet's. */
const routes = table(2, { group: z.int(), name: z.int(), value: z.int() }, { key: ['group', 'name'] })

const unit = { unit: z.string() }
const route = z.object({ group: z.int(), name: z.int(), value: z.int().optional() })

function controlPlane(sessionTimeoutMs: number) {
  const workers = fleet(1, { machine: z.int() }, { sessionTimeoutMs })
  return {
    workers,
    routes,
    place: workers.onChange({ workers }, (tx) => placeEvenly(tx.workers)),
    add: command({ workers }, unit, (tx, input) => addUnit(tx.workers, input.unit)),
    remove: command({ workers }, unit, (tx, input) => removeUnit(tx.workers, input.unit)),
    move: command({ workers }, { ...unit, to: z.string().optional() }, (tx, input) =>
      assignUnit(tx.workers, input.unit, input.to),
    ),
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
    definition: controlPlane(sessionTimeoutMs),
  }),
)
