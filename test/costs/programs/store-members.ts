import { freshFetches } from '../setup/fresh-fetches.ts'
import { noteOf, notes } from '../setup/notes.ts'
import { openQuorum } from '../setup/quorum.ts'
import { oneByOne } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const { bytes, pauseMs } = world.setting
  const { voters, open, connect } = await openQuorum(world, notes(world))
  const nodes = [...voters]
  const client = connect()
  await oneByOne(20, (id) => client.execute.put(noteOf(id, bytes)))

  await world.step('a rolling restart, with a commit while each voter is down', async () => {
    for (const id of [3, 2, 1]) {
      await world.close(voters[id - 1]!)
      await client.execute.put(noteOf(100 + id, bytes))
      const node = await open(id)
      nodes[id - 1] = node
      await world.until(() => node.image.rows.get(100 + id) !== undefined)
      while (!(await node.status()).ready) await world.sleep(100)
      await world.sleep(1_000)
    }
  })
  await world.sleep(pauseMs)
  const statuses = await Promise.all(nodes.map((node) => node.status()))
  const leader = nodes[statuses.findIndex(({ role }) => role === 'leader')]!
  await world.step(
    'a fourth voter catches up and joins',
    async () => {
      const node = await open(4)
      await world.until(() => node.image.rows.size === 23)
      await node.members.join()
    },
    freshFetches(world, () => leader.barrier()),
  )
}
