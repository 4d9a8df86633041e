import { noteOf, notes } from '../setup/notes.ts'
import { openQuorum } from '../setup/quorum.ts'
import { atOnce, oneByOne } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const { bytes, pauseMs } = world.setting
  const { connect } = await openQuorum(world, notes(world))

  await world.step('a short-lived client commits once', async () => {
    const client = connect()
    await client.execute.put(noteOf(0, bytes))
    await world.close(client)
  })
  const client = connect()
  const put = (id: number, size = bytes): Promise<unknown> => client.execute.put(noteOf(id, size))
  await put(0)
  await world.step('a light client sends 5 commands a second for 6 s', () =>
    atOnce(30, (id) => world.sleep(200 * id).then(() => put(id))),
  )
  await world.step('10 reads', () => oneByOne(10, (id) => client.read.get({ id })))
  await world.step('an idle client for 10 s', () => world.sleep(10_000))
  await world.step('the first commit of 100 KB', () => put(0, 100_000))
  await world.sleep(pauseMs)
  await world.step('100 KB again, after a quiet time', () => put(0, 100_000))
}
