// Virtual time.
import { isDeepStrictEqual } from 'node:util'
import { until } from '@quorate/testkit'
import t from 'tap'
import type { Any } from '../../../src/schema/definition/any.ts'
import { archived, archiving, contentsOf } from '../../support/archiving.ts'

t.test('with any one object changed or deleted, a restore is exact or names the object', async (t) => {
  const { open, restored, bucket, skip } = archiving(t)
  const points: { source: object; contents: object }[] = []
  {
    await using store = await open()
    for (let step = 0; step < 6; step++) {
      await store.execute.note({ user: 'ann', text: String(step) })
      await store.execute.describe({ user: String(step), text: 'row' })
      const offset = await archived(store)
      if (step === 1 || step === 5)
        points.push({ source: step === 1 ? { until: offset } : {}, contents: await contentsOf(store) })
      if (step !== 2) continue
      skip(86_400_000)
      await until(() => bucket.names('bases/').length === 2)
    }
  }
  const outcomes = new Set<string>()
  for (const [name, bytes] of new Map(bucket.objects)) {
    const flipped = Buffer.from(bytes)
    flipped[bytes.length >> 1]! ^= 1
    for (const change of [() => bucket.objects.set(name, flipped), () => bucket.objects.delete(name)]) {
      change()
      for (const { source, contents } of points) {
        const outcome = await restored(source).then(
          (found) => (isDeepStrictEqual(found, contents) ? 'exact' : 'wrong'),
          ({ message }: Any) => (message.includes(name) ? 'refused' : message),
        )
        outcomes.add(outcome)
        t.match(outcome, /^(exact|refused)$/, name)
      }
      bucket.objects.set(name, bytes)
    }
  }
  t.equal(outcomes.size, 2)
})
