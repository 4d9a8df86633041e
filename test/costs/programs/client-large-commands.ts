import { callOf, type LargeClient, overChannels } from '../setup/large-results.ts'
import { atOnce } from '../setup/repeat.ts'
import type { World } from '../world.ts'

const writes = (client: LargeClient): Promise<void> =>
  atOnce(400, (id) => client.execute.put(callOf(id, 100_000, 300_000)))

export async function run(world: World): Promise<void> {
  const behindResults = (name: string, downBytesPerMs: number, upBytesPerMs: number): Promise<void> =>
    overChannels(world, name, { downBytesPerMs, upBytesPerMs }, async (client) => {
      const results = atOnce(100, (id) => client.execute.put(callOf(id, 0, 400_000)))
      await world.sleep(1)
      await Promise.all([results, atOnce(20, (id) => client.execute.put(callOf(id, 200_000, 0)))])
    })
  await behindResults('20 inputs of 200 KB behind 100 results of 400 KB, at 100 MB/s', 100_000, 100_000)
  await behindResults('the same at 20 MB/s down and 2 MB/s up', 20_000, 2_000)
  await overChannels(world, '2,000 commands with inputs of 5 KB and results of 100 KB', {}, (client) =>
    atOnce(2_000, (id) => client.execute.get(callOf(id, 5_000, 100_000))),
  )
  await overChannels(world, '400 writes with inputs of 100 KB and results of 300 KB', {}, writes)
  await overChannels(world, 'the same through a relay', { hasRelay: true }, writes)
}
