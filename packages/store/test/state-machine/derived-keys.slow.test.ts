import assert from 'node:assert/strict'
import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import type { Key } from '../../src/index.ts'
import { buildOrderedBy } from '../../src/state-machine/image/bulk-build.ts'
import { differences } from '../../src/state-machine/image/differences.ts'
import { hintOf, sharedPrefix } from '../../src/state-machine/image/key-hints.ts'
import { compareKeys, indexPart, listOf, spanOfRange } from '../../src/state-machine/image/key-order.ts'
import { mayHavePrefix, orderedBy, type OrderedMap } from '../../src/state-machine/image/ordered-map.ts'
import { keysPerStep } from '../../src/state-machine/image/sort-by-key.ts'

interface Value {
  readonly key: Key
}

const keyOf = ({ key }: Value): Key => key
const byKey = (a: Value, b: Value): number => compareKeys(a.key, b.key)
const oddParts = [
  -Infinity,
  -1e300,
  -(2 ** 28),
  -1.5,
  -0,
  5e-324,
  0.5,
  2 ** 28,
  Infinity,
  '',
  '\0',
  '~',
  '\uffff',
]

/** Keys that differ for each `n`, and that share prefixes in every way that hints must cope with. */
const keysOf: Readonly<Record<string, (n: number) => Key>> = {
  paths: (n) => [`bucket-${n % 3}`, `photos/2024/${n % 7}/${n}`],
  times: (n) => [n % 2, 1.7e12 + 977 * (n >> 3), n],
  'adjacent doubles': (n) => (n % 2 === 0 ? 1 : -1) * (1 + n * Number.EPSILON),
  bigints: (n) => [indexPart(2n ** 70n + BigInt(n >> 1) * 999n), n],
  'non-ASCII text': (n) => n.toString(6).replaceAll(/\d/g, (digit) => 'a}~\u0080я漢'[Number(digit)]!),
  'mixed types and lengths': (n) => (n < 13 ? oddParts[n]! : [oddParts[n % 13]!, n % 5 === 0 ? `${n}` : n]),
}

function built(
  values: readonly Value[],
  afterStep = (): void => undefined,
  derive = keyOf,
): OrderedMap<Value> {
  const steps = buildOrderedBy(values, {
    keyOf: derive,
    partOf: (value, field) => listOf(derive(value))[field],
  })
  for (;;) {
    const step = steps.next()
    afterStep()
    if (step.done === true) return step.value
  }
}

for (const [kind, keyFor] of Object.entries(keysOf)) {
  t.test(`a map agrees with a sorted array, whether it is built at once or grows: ${kind}`, async (t) => {
    const random = seededRandom(46)
    const count = 1500
    for (const start of [0, 1, 25, count]) {
      const model = new Map(Array.from({ length: start }, (_, n) => [n, { key: keyFor(n) }]))
      let map = start === 0 ? orderedBy(keyOf) : built([...model.values()])
      const versions = [{ map, model: new Map(model) }]
      for (const deletions of start % count === 0 ? [0.1, 0.97, 0.3] : [0.5]) {
        const owner = {}
        for (let step = 0; step < count; step++) {
          const n = (step * 611 + random.upTo(2)) % count
          const value = { key: keyFor(n) }
          assert.equal(map.get(value.key), model.get(n))
          if (random.chance(deletions)) {
            map = map.delete(value.key, owner)
            model.delete(n)
          } else {
            map = map.set(value.key, value, step % 9 === 0 ? {} : owner)
            model.set(n, value)
          }
        }
        versions.push({ map, model: new Map(model) })
      }
      for (const [i, version] of versions.entries()) {
        const sorted = [...version.model.values()].toSorted(byKey)
        const found = [...version.map.values()]
        t.ok(found.length === sorted.length && found.every((value, at) => value === sorted[at]), 'its values')
        const from = keyFor(random.upTo(count))
        t.equal(
          version.map.count(spanOfRange({ from })),
          sorted.filter((value) => byKey(value, { key: from }) >= 0).length,
        )
        const older = versions[i - 1] ?? version
        const changed = Array.from({ length: count }, (_, n) => n).filter(
          (n) => older.model.get(n) !== version.model.get(n),
        )
        t.equal([...differences(older.map, version.map, Object.is)].length, changed.length, 'what differs')
      }
    }
  })
}

t.test('hints are in the order of the keys, after any part of the prefix that those share', async (t) => {
  const random = seededRandom(3)
  const keys = Object.values(keysOf)
    .flatMap((keyFor) => Array.from({ length: 300 }, (_, n) => keyFor(n)))
    .toSorted(compareKeys)
  let distinct = 0
  for (let round = 0; round < 5000; round++) {
    const start = random.upTo(keys.length - 10)
    const some = keys.slice(start, start + 2 + random.upTo(8))
    const shared = sharedPrefix(some[0]!, some.at(-1)!)
    for (const prefix of [0, shared - Math.min(shared & 0xffff, random.upTo(4)), shared]) {
      const hints = some.map((key) => hintOf(key, prefix))
      assert.deepEqual(
        hints,
        hints.toSorted((a, b) => a - b),
      )
    }
    if (hintOf(some[0]!, shared) < hintOf(some.at(-1)!, shared)) distinct++
  }
  t.ok(distinct > 4000, `they told ${distinct} of 5,000 pairs apart`)
})

t.test('a lookup reads about one key, however long a prefix the keys share', async (t) => {
  let reads = 0
  let map = orderedBy((value: Value) => (reads++, value.key))
  const values = Array.from({ length: 5000 }, (_, n) => ({ key: keysOf['paths']!((n * 611) % 5000) }))
  for (const value of values) map = map.set(value.key, value, {})
  reads = 0
  for (const { key } of values) map.get(key)
  t.ok(reads < 2 * values.length, `${reads} keys were read`)
})

t.test('the prefixes of its keys are possible in a map, and others are ruled out', async (t) => {
  const map = built(Array.from({ length: 2000 }, (_, n) => ({ key: [2 * n, 'row'] })))
  const possible = Array.from({ length: 4000 }, (_, n) => n).filter((n) => mayHavePrefix(map, [n]))
  t.same(
    possible,
    Array.from({ length: 2000 }, (_, n) => 2 * n),
  )
})

t.test('a large map is built in short steps', async (t) => {
  const values = Array.from({ length: 30_000 }, (_, n) => ({ key: keysOf['paths']!(n) }))
  let [reads, most] = [0, 0]
  const afterStep = (): void => void ([most, reads] = [Math.max(most, reads), 0])
  const map = built(values, afterStep, (value) => (reads++, value.key))
  t.equal(map.size, values.length)
  t.ok(most <= 4 * keysPerStep, `a step read ${most} keys`)
})
