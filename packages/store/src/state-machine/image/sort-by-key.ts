import { hintOf, type PrefixLength, sharedPrefix } from './key-hints.ts'
import { compareKeys } from './key-order.ts'
import type { KeyOf } from './tree-node.ts'

/** Up to this many values are sorted by comparing their keys. */
const maxCompared = 32
/** The keys that are read in one step: about a millisecond of work. */
export const keysPerStep = 4096

/**
 * The positions of `values` in the order of their keys, computed in short steps.
 *
 * It is a radix sort by hints, repeated behind a longer prefix wherever hints are equal. So it reads each key a few times, where a
 * comparison sort of a million would read it forty times.
 */
export function* sortByKey<V>(values: readonly V[], keyOf: KeyOf<V>): Generator<void, Int32Array, undefined> {
  const order = new Int32Array(values.length)
  for (let i = 0; i < order.length; i++) order[i] = i
  const keyAt: KeyOf<number> = (position) => keyOf(values[position] as V)
  const unsorted: Int32Array[] = [order]
  let work = 0
  for (let run = unsorted.pop(); run !== undefined; run = unsorted.pop()) {
    work += run.length
    if (run.length <= maxCompared) sortByComparing(run, keyAt)
    else
      for (const tie of yield* sortByHints(run, keyAt)) {
        // Hints cannot tell all keys apart: bigints that round to one double, for example.
        if (tie.length === run.length) sortByComparing(tie, keyAt)
        else if (unsorted.push(tie) % keysPerStep === 0) yield
      }
    if (work < keysPerStep) continue
    work = 0
    yield
  }
  return order
}

function sortByComparing(run: Int32Array, keyAt: KeyOf<number>): void {
  const keyed = []
  for (const position of run) keyed.push({ position, key: keyAt(position) })
  keyed.sort((a, b) => compareKeys(a.key, b.key))
  for (let i = 0; i < run.length; i++) run[i] = keyed[i]!.position
}

/** @returns the parts of `run` whose hints are equal */
function* sortByHints(
  run: Int32Array,
  keyAt: KeyOf<number>,
): Generator<void, Iterable<Int32Array>, undefined> {
  const sample = keyAt(run[0]!)
  let prefix: PrefixLength = Infinity
  yield* inSteps(run.length, (i) => {
    if (prefix > 0) prefix = Math.min(prefix, sharedPrefix(sample, keyAt(run[i]!)))
  })
  const hints = new Int32Array(run.length)
  // With the sign bit flipped, the bytes sort as the numbers do.
  yield* inSteps(run.length, (i) => (hints[i] = hintOf(keyAt(run[i]!), prefix) ^ (1 << 31)))
  const here = { hints, positions: run }
  const there = { hints: new Int32Array(run.length), positions: new Int32Array(run.length) }
  for (let shift = 0; shift < 32; shift += 8) {
    if (shift % 16 === 0) distribute(here, there, shift)
    else distribute(there, here, shift)
    if (run.length > keysPerStep) yield
  }
  return tiesIn(here)
}

interface Hinted {
  readonly hints: Int32Array
  readonly positions: Int32Array
}

/** Copies entries in the order of one byte of their hints, and otherwise in the order that they have. */
function distribute({ hints, positions }: Hinted, to: Hinted, shift: number): void {
  const starts = new Int32Array(257)
  for (let i = 0; i < hints.length; i++) starts[((hints[i]! >> shift) & 255) + 1]!++
  for (let byte = 1; byte < 256; byte++) starts[byte]! += starts[byte - 1]!
  for (let i = 0; i < hints.length; i++) {
    const at = starts[(hints[i]! >> shift) & 255]!++
    to.hints[at] = hints[i]!
    to.positions[at] = positions[i]!
  }
}

function* tiesIn({ hints, positions }: Hinted): Generator<Int32Array, void, undefined> {
  for (let start = 0, end = 1; end <= hints.length; end++) {
    if (end < hints.length && hints[end] === hints[start]) continue
    if (end - start > 1) yield positions.subarray(start, end)
    start = end
  }
}

function* inSteps(count: number, visit: (i: number) => void): Generator<void, void, undefined> {
  for (let start = 0; start < count; start += keysPerStep) {
    if (start > 0) yield
    for (let i = start; i < Math.min(count, start + keysPerStep); i++) visit(i)
  }
}
