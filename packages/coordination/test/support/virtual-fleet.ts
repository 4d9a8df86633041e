import { once } from 'node:events'
import { silentLogger } from '@quorate/base'
import { manualClock, seededRandom } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import { command, type CommandAt, openStore, table, type Tx } from '@quorate/store'
import { localOrdering } from '@quorate/store/internal'
import type { Test } from 'tap'
import { z } from 'zod'
import {
  addUnit,
  fleet,
  type FleetMember,
  joinFleet,
  placeStably,
  type PlaceStablyOptions,
} from '../../src/index.ts'

const workers = fleet(1, {})
const drained = table(2, { id: z.string() }, { key: 'id' })
const uses = { workers, drained }

type Placement = (tx: Tx<typeof uses>, at: CommandAt) => void

export function stably(groupOf?: PlaceStablyOptions['groupOf']): Placement {
  return (tx, at) => placeStably(tx.workers, at, { isEligible: ({ id }) => !tx.drained.has(id), groupOf })
}

/** A fleet on a manual clock. Unlike in `testFleet`, its members start, stop and die without advancing the clock. */
export async function virtualFleet(t: Test, placement: Placement) {
  const clock = manualClock()
  const ports = {
    clock,
    random: seededRandom(1),
    logger: { ...silentLogger, error: (_: object, message: string) => void t.fail(message) },
  }
  const seen = { placements: 0, maxLoad: 0, starts: new Map<string, number>() }
  const definition = {
    ...uses,
    add: command(uses, { ids: z.array(z.string()) }, (tx, { ids }) =>
      ids.forEach((id) => addUnit(tx.workers, id)),
    ),
    drain: command(uses, { id: z.string(), isDrained: z.boolean() }, (tx, { id, isDrained }, at) => {
      if (isDrained) tx.drained.set({ id })
      else tx.drained.delete(id)
      placement(tx, at)
    }),
    place: workers.onChange(uses, (tx, _change, at) => {
      placement(tx, at)
      seen.placements += 1
      seen.maxLoad = Math.max(seen.maxLoad, ...Array.from(tx.workers.loads, ({ units }) => units))
    }),
  }
  const log = await openMemoryLog({ clock })
  const store = await clock.settle(openStore(definition, { ...ports, log: localOrdering({ log, clock }) }))
  t.teardown(() => clock.settle(store.close()).then(() => log.close()))

  const start = (id: string) => {
    const crash = new AbortController()
    const { heartbeat } = store.attempt.workers as unknown as {
      heartbeat: (input: object) => Promise<unknown>
    }
    const ownStore = {
      image: store.image,
      attempt: {
        workers: {
          ...store.attempt.workers,
          heartbeat: (input: object) =>
            worker.isMuted ? Promise.reject(new Error('muted')) : heartbeat(input),
        },
      },
      // A member whose feed ends stops without a word to the leader.
      changes: ({ signal }: { signal: AbortSignal }) =>
        store.changes({ signal: AbortSignal.any([signal, crash.signal]) }),
    }
    const joined: Promise<FleetMember | undefined> = joinFleet(
      ownStore as unknown as typeof store,
      'workers',
      {
        ...ports,
        id,
        work(unit, { signal }) {
          seen.starts.set(unit, (seen.starts.get(unit) ?? 0) + 1)
          return once(signal, 'abort')
        },
      },
    ).catch((error: Error) => (crash.signal.aborted ? undefined : Promise.reject(error)))
    const worker = {
      isMuted: false,
      kill: () => crash.abort(),
      stop: () => void joined.then((member) => member?.close()),
    }
    return worker
  }
  /** The units that each member owns, in the order of the members' ids. */
  const owned = (): string[][] => {
    const { members, assignments } = store.image.workers
    return Array.from(members, ({ id }) => Array.from(assignments.prefix([id]), ({ unit }) => unit))
  }
  return { clock, store, seen, start, owned, loads: (): number[] => owned().map(({ length }) => length) }
}
