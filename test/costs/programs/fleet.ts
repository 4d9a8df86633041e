import { once } from 'node:events'
import { addUnit, fleet, joinFleet, placeEvenly } from '@quorate/coordination'
import { command } from '@quorate/store'
import { z } from 'zod'
import { openQuorum } from '../setup/quorum.ts'
import { atOnce, oneByOne } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const workers = fleet(1, { url: z.string() })
  const create = command({ workers }, { id: z.string() }, (tx, { id }) => addUnit(tx.workers, id))
  const place = workers.onChange({ workers }, (tx) => {
    world.called()
    return placeEvenly(tx.workers)
  })
  const { voters, connect } = await openQuorum(world, { workers, create, place })
  const running = new Set<string>()
  const allRun = (): Promise<void> => world.until(() => running.size === 12)

  async function work(unit: string, { signal }: { signal: AbortSignal }): Promise<void> {
    world.called()
    running.add(unit)
    if (!signal.aborted) await once(signal, 'abort')
    running.delete(unit)
  }
  /** @returns a function that stops the member */
  async function start(id: string): Promise<() => Promise<void>> {
    const client = connect()
    const member = world.own(
      await joinFleet(client, 'workers', { ...world.ports('client'), id, info: { url: id }, work }),
    )
    return () => world.close(member).then(() => world.close(client))
  }

  const stops = await world.step('3 members join', () => Promise.all(['a', 'b', 'c'].map(start)))
  await world.step('12 units start', () =>
    atOnce(12, (id) => voters[0].execute.create({ id: `unit-${id}` })).then(allRun),
  )
  await world.step('the fleet is idle for 10 s', () => world.sleep(10_000))
  await world.step('a deployment replaces each member', () =>
    oneByOne(3, async (index) => {
      await start(`new-${index}`)
      await stops[index]!()
      await allRun()
      await world.sleep(world.setting.pauseMs / 10)
    }),
  )
}
