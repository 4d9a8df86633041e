import { noteOf, notes } from '../setup/notes.ts'
import { openQuorum } from '../setup/quorum.ts'
import { atOnce } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const { bytes, pauseMs } = world.setting
  const { voters, connect } = await openQuorum(world, notes(world), { history: 'permanent' })
  const [leader, follower] = voters
  const client = connect()
  const noted = { types: ['Noted'] } as const
  const handle = (): void => world.called()
  await atOnce(20, (id) => leader.execute.append(noteOf(id, bytes)))
  const { offset } = leader

  for (const [kind, consume] of Object.entries({
    'on a follower': (name: string) => follower.consume(name, noted, handle),
    'on a client': (name: string) => client.consume(name, noted, handle),
    'with keys': (name: string) =>
      leader.consume(name, noted, handle, { key: ({ data }) => String(data.id) }),
    'with a command each': (name: string) =>
      leader.consume(name, noted, ({ data }, { execute }) => execute.put(data)),
  }))
    await world.step(`20 events ${kind}`, async () => {
      const name = kind.replaceAll(' ', '-')
      world.own(await consume(name))
      await leader.consumers.reached(name, offset)
    })
  await world.step('the four consumers are idle for 10 s', () => world.sleep(10_000))
  await world.sleep(pauseMs)
  await world.step('one more event, until its command has committed', async () => {
    await leader.execute.append(noteOf(20, bytes))
    await world.until(() => leader.image.rows.get(20) !== undefined)
  })
}
