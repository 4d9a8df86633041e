import { callOf, overChannels } from '../setup/large-results.ts'
import { atOnce } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const small = { downBytesPerMs: 100_000, countsInFlight: true, maxWriteQueueBytes: 8 * 2 ** 20 }
  await overChannels(world, '10 reads of 5 MB with a queue of 8 MiB', small, (client) =>
    atOnce(10, (id) => client.read.get(callOf(id, 0, 5_000_000))),
  )
  await overChannels(world, 'reads of 100 KB and of 6 MB with that queue', small, (client) =>
    atOnce(90, (id) => client.read.get(callOf(id, 0, id % 30 === 29 ? 6_000_000 : 100_000))),
  )
}
