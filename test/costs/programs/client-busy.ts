import assert from 'node:assert/strict'
import { noteOf, notes } from '../setup/notes.ts'
import { openQuorum } from '../setup/quorum.ts'
import { atOnce } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const { voters, connect } = await openQuorum(world, notes(world))
  const [leader] = voters
  const client = connect()
  const withinASecond = (commands: number): Promise<void> =>
    atOnce(commands, (id) =>
      world.sleep((1_000 * id) / commands).then(() => client.execute.put(noteOf(id, 1_000))),
    )
  await client.execute.put(noteOf(0))

  await world.step('100 commands of 1 KB within a second', () => withinASecond(100))
  await world.step('500 such commands while both followers pause for 1.2 s', async () => {
    const { offset } = leader
    for (const host of ['node-2', 'node-3']) world.pause(host, 1_200)
    await Promise.all([
      withinASecond(500),
      world.sleep(1_199).then(() => assert.equal(leader.offset, offset)),
    ])
  })
}
