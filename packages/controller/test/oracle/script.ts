import { seededRandom } from '@quorate/base/testing'
import type { Comparison } from './comparison.ts'
import type { Line } from './kafka.ts'
import type { World } from './operation.ts'
import { operations } from './operations/index.ts'
import { setupOf } from './setups.ts'

/** Often enough that sequences of minutes see what runs by itself. */
const intervals = [
  'leader.imbalance.check.interval.seconds=3',
  'unclean.leader.election.interval.ms=4000',
  'delegation.token.expiry.check.interval.ms=20000',
]

/** How often time passes, beside the operations. */
const tickWeight = 3

/** How a sequence begins. */
export function firstLine(seed: number): Line {
  return { op: 'reset', arguments: [...intervals, ...setupOf(seed).arguments] }
}

/** Lines for Kafka, each made for the cluster that the ones before have led to. */
export function* randomLines(
  seed: number,
  count: number,
  cluster: Pick<Comparison, 'image' | 'end'>,
): Generator<Line, void, undefined> {
  const random = seededRandom(seed)
  const offsets = [0]
  const all = Object.entries(operations).filter(([name]) => setupOf(seed).only?.test(name) ?? true)
  const total = all.reduce((sum, [, { weight = 1 }]) => sum + weight, 0)
  for (let made = 0; made < count;) {
    const world: World = { image: cluster.image, random, offsets }
    let at = random() * (total + tickWeight)
    const chosen = all.find(([, { weight = 1 }]) => (at -= weight) < 0)
    const request = chosen?.[1].request(world)
    if (chosen !== undefined && request === undefined) continue
    made += 1
    if (chosen === undefined) yield { op: 'tick', ms: random.pick([10, 500, 1_000, 1_000, 3_000]) }
    else {
      const { principal, ...rest } = request as { readonly principal?: string }
      const line = { op: chosen[0], request: rest, ...(principal === undefined ? {} : { principal }) }
      yield setupOf(seed).adapt?.(line, random) ?? line
    }
    offsets.push(cluster.end - 1)
  }
}
