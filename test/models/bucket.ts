import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import type { Bucket } from '@quorate/store'
import { drawText } from '@quorate/testkit'
import type { Test } from 'tap'
import { SimulatedBucket } from '../../packages/sim/src/machine/bucket.ts'
import { type Call, compare, drawBytes, hastyClock } from './compare.ts'

/** A name has up to 200 characters, and is never a folder. Some have text that no bucket accepts. */
function drawName(random: SeededRandom, folder: string) {
  const text = drawText(random, 199 - folder.length)
  const valid = Array.from(Buffer.from(text), (byte) => 'ab-09z'[byte % 6]).join('')
  return `${folder}${random.chance(0.15) ? text.replaceAll('/', '_') : valid}x`
}

/** Compares the simulator's bucket with `real`, which returns a new client of one empty bucket. One of `folders` is `a/`. */
export function compareBucket(t: Test, folders: readonly string[], real: () => Bucket): Promise<void> {
  const model = Object.assign(new SimulatedBucket(seededRandom(1), () => 0), { hasFaults: false })
  const list = (bucket: Bucket, folder: string, after = '') => Array.fromAsync(bucket.list(folder, { after }))
  return compare<Bucket>(t, {
    real,
    model: () => model.on(hastyClock),
    draw(random): Call<Bucket> {
      const kind = random.pick(['put', 'put', 'put', 'get', 'get', 'list', 'delete'] as const)
      const isKnown = model.objects.size > 0 && random.chance(kind === 'put' ? 0.2 : 0.7)
      const name = isKnown ? random.pick([...model.objects.keys()]) : drawName(random, random.pick(folders))
      const folder = !isKnown && random.chance(0.5) ? `${name}-/` : random.pick(folders)
      if (kind === 'list')
        return [[kind, folder, name], (bucket) => list(bucket, folder, isKnown ? name : '')]
      if (kind !== 'put') return [[kind, name], (bucket) => bucket[kind](name)]
      const bytes = drawBytes(random, 2_000)
      const put = (bucket: Bucket) => {
        const reused = bytes.slice()
        const done = bucket.put(name, reused)
        reused.fill(0)
        return done
      }
      return [[kind, name], put]
    },
    contents: (bucket) => list(bucket, 'a/'),
  })
}
