import { noteOf, notes } from '../setup/notes.ts'
import { clientOfOneVoter } from '../setup/quorum.ts'
import { atOnce } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const { pauseMs } = world.setting
  const client = await clientOfOneVoter(world, notes(world))
  await atOnce(2, (id) => client.execute.append(noteOf(id)))

  /** The first event starts an upload that cannot be cancelled. Resolves when the second is handled, or the consumer gives up. */
  async function upload(name: string, ms: number): Promise<void> {
    const next = Promise.withResolvers<void>()
    const consumer = world.own(
      await client.consume(name, { types: ['Noted'] }, async ({ data }, { signal }) => {
        world.called()
        signal.throwIfAborted()
        if (data.id === 0) await world.sleep(ms)
        else next.resolve()
      }),
    )
    await Promise.race([next.promise, consumer.failed.then(() => world.signal('the consumer gave up'))])
    await world.close(consumer)
  }

  await world.step('a slow call, and the next event', () => upload('short', pauseMs))
  await world.step('a call of 70 s that has checked its signal, and the next event', () =>
    upload('long', 70_000),
  )
}
