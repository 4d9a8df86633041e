import { noteOf, notes } from '../setup/notes.ts'
import { openQuorum } from '../setup/quorum.ts'
import { oneByOne } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const { voters, open, observe } = await openQuorum(world, notes(world))
  const [leader, , stopped] = voters
  await world.close(stopped)
  await world.step('300 rows of 2,000 bytes, one by one, while a voter is down', () =>
    oneByOne(300, (id) => leader.execute.put(noteOf(id, 2_000))),
  )
  for (const [name, start] of Object.entries({
    'the restarted voter': () => open(3),
    'an observer': observe,
  }))
    await world.step(`${name} catches up`, async () => {
      const node = await start()
      await world.until(() => node.image.rows.size === 300)
    })
}
