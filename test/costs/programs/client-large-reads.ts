import { callOf, overChannels } from '../setup/large-results.ts'
import { atOnce } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const link = { downBytesPerMs: 100_000, countsInFlight: true }
  const reads = (name: string, count: number, maxWriteQueueBytes: number): Promise<void> =>
    overChannels(world, name, { ...link, maxWriteQueueBytes }, (client) =>
      atOnce(count, (id) => client.read.get(callOf(id, 0, 100_000))),
    )
  await reads('300 reads of 100 KB on a channel that counts the bytes in flight', 300, 64 * 2 ** 20)
  await reads('60 such reads with a queue of 8 MiB', 60, 8 * 2 ** 20)
  let burst: Promise<unknown> | undefined
  await overChannels(
    world,
    'a write beside 100 such reads at 10 MB/s',
    { downBytesPerMs: 10_000 },
    async (client) => {
      burst = Promise.allSettled(
        Array.from({ length: 100 }, (_, id) => client.read.get(callOf(id, 0, 100_000))),
      )
      await world.sleep(50)
      await client.execute.put(callOf(0, 0, 0))
    },
  )
  await burst
}
