import { coordination, joinCluster } from '@quorate/coordination'
import { openQuorum } from '../setup/quorum.ts'
import { atOnce, oneByOne } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const { voters } = await openQuorum(world, coordination)
  const instances = await Promise.all(
    voters.map(async (store, index) =>
      world.own(await joinCluster({ ...world.ports(`node-${index + 1}`), store })),
    ),
  )
  const lock = (index: number, holdMs = 0): Promise<void> =>
    instances[index]!.lock('report', async ({ signal }) => {
      world.called()
      await world.sleep(holdMs)
      signal.throwIfAborted()
    })

  await world.step('the first lock of a follower', () => lock(1))
  await world.step('5 more', () => oneByOne(5, () => lock(1)))
  await world.step('3 instances contend, 3 times each', () =>
    atOnce(3, (index) => oneByOne(3, () => lock(index))),
  )
  await world.step('a lock is held for 15 s', () => lock(1, 15_000))
}
