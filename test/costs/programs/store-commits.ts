import { freshFetches } from '../setup/fresh-fetches.ts'
import { noteOf, notes } from '../setup/notes.ts'
import { openQuorum } from '../setup/quorum.ts'
import { atOnce, oneByOne } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const { bytes, pauseMs } = world.setting
  const [leader, follower] = (await openQuorum(world, notes(world))).voters
  const put = (size: number): Promise<unknown> => leader.execute.put(noteOf(0, size))

  await world.step('10 commits on the leader', () => oneByOne(10, () => put(bytes)))
  await world.step('10 commits on a follower', () =>
    oneByOne(10, (id) => follower.execute.put(noteOf(id, bytes))),
  )
  await world.step('a barrier on the leader', () => leader.barrier())
  await world.step('100 barriers at once on a follower', () => atOnce(100, () => follower.barrier()))
  await world.step(
    'a command that only reads, on a follower',
    () => follower.execute.get({ id: 0 }),
    freshFetches(world, () => leader.barrier()),
  )
  await world.step('the first commit of 100 KB', () => put(100_000))
  for (const [name, work] of Object.entries({
    '100 KB again': () => put(100_000),
    'a small commit': () => put(10),
    '20 KB': () => put(20_000),
    '1,000 small commits at once': () => atOnce(1_000, () => put(100)),
    'the first commit of 1 MB': () => put(1_000_000),
    '1 MB again': () => put(1_000_000),
  })) {
    await world.sleep(pauseMs)
    await world.step(`${name}, after a quiet time`, work)
  }
  await world.step('an idle minute', () => world.sleep(60_000))
}
