import { noteOf, notes } from '../setup/notes.ts'
import { clientOfOneVoter } from '../setup/quorum.ts'
import { atOnce, oneByOne } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const { bytes } = world.setting
  const client = await clientOfOneVoter(world, notes(world))
  const append = (id: number): Promise<unknown> => client.execute.append(noteOf(id, bytes))
  const tried = new Set<number>()
  const handled = new Set<number>()

  /** Ids below 10 always fail, and the others once. */
  function handle({ data: { id } }: { data: { id: number } }): void {
    world.called()
    const fails = id < 10 || !tried.has(id)
    tried.add(id)
    if (fails) throw new Error('the service refused the note')
    handled.add(id)
  }
  // Five in a row, because each backoff is random.
  const failOnce = (firstId: number): Promise<void> =>
    oneByOne(5, async (index) => {
      await append(firstId + index)
      await world.until(() => handled.has(firstId + index))
    })

  world.own(
    await client.consume('mail', { types: ['Noted'] }, handle, {
      key: ({ data }) => String(data.id),
      onFailure: 'park',
    }),
  )
  await world.step('5 events that fail once', () => failOnce(10))
  await world.step('10 events that always fail, for 10 s', () =>
    atOnce(10, append).then(() => world.sleep(10_000)),
  )
  await world.step('5 events that fail once, after those', () => failOnce(20))
}
