import type { SeededRandom } from '@quorate/base/testing'
import type { StoreNodeOptions } from '@quorate/store/testing'
import type { Host } from '../cluster/application.ts'
import type { Reach } from '../reach.ts'

type IndexPlace = NonNullable<StoreNodeOptions<never>['indexPlace']>

/** The two slots of the event index on each simulated disk. */
const indexes = new WeakMap<object, readonly [Map<string, Uint8Array>, Map<string, Uint8Array>]>()

/** Keeps the event index of a process beside its log. A write takes time, and a value may be damaged between two processes. */
export function indexPlaceOf({ node, clock }: Host, random: SeededRandom, reach: Reach): IndexPlace {
  const slots = indexes.get(node.disk) ?? [new Map<string, Uint8Array>(), new Map<string, Uint8Array>()]
  indexes.set(node.disk, slots)
  for (const values of slots) {
    if (values.size === 0 || !random.chance(0.2)) continue
    const key = random.pick([...values.keys()])
    values.set(key, Buffer.concat([values.get(key)!, Uint8Array.of(1)]))
    reach.indexesDamaged += 1
  }
  const later = <Result>(action: () => Result): Promise<Result> =>
    new Promise((resolve) => void clock.setTimer(random.between(0, 5), () => resolve(action())))
  return {
    has: (slot) => Promise.resolve(slots[slot].size > 0),
    remove: (slot) => later(() => slots[slot].clear()),
    open: (isFresh, slot = 0) =>
      later(() => {
        const values = slots[slot]
        if (isFresh) values.clear()
        return {
          get: (key) => values.get(key),
          getMany: (keys) => later(() => keys.map((key) => values.get(key))),
          write: (entries) => later(() => entries.forEach((value, key) => values.set(key, value))),
          close: () => Promise.resolve(),
        }
      }),
  }
}
