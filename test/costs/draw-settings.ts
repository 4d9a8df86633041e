import { crc32 } from 'node:zlib'
import { seededRandom } from '@quorate/base/testing'
import type { Setting } from './costs.ts'

/**
 * Draws round trips of 1 to 300 ms, sizes of 100 to 20,000 bytes, and pauses of up to 10 s. Each setting has its own slice of
 * each range, so that chance leaves no gap. Small values are denser, as they are in practice.
 */
export function drawSettings(program: string, seed: number, count: number): Setting[] {
  const random = seededRandom(crc32(`${program} ${seed}`))
  const shares = (): number[] =>
    random.shuffled(Array.from({ length: count }, (_, slice) => (slice + random()) / count))
  const sizes = shares()
  const pauses = shares()
  return shares().map((share, index) => ({
    roundTripMs: Math.round(1 + 299 * share ** 1.5),
    bytes: Math.round(100 * 200 ** sizes[index]!),
    pauseMs: Math.round(10_000 * pauses[index]! ** 1.5),
    seed: random.upTo(2 ** 31),
  }))
}
