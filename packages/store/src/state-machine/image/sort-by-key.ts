import type { KeyPart } from '../../schema/definition/parts.ts'
import { hintOfPart, type PartOf, sharedLength } from './key-hints.ts'
import { compareParts } from './key-order.ts'

/** Up to this many values are sorted by comparing their keys. */
const maxCompared = 32
/** The keys that are read in one step: about a millisecond of work. */
export const keysPerStep = 4096

/** Positions of values whose keys are equal before `field`. */
interface Run {
  readonly positions: Int32Array
  readonly field: number
}

/**
 * The positions of `values` in the order of their keys, computed in short steps.
 *
 * It is a radix sort by hints, repeated behind a longer prefix wherever hints are equal. So it reads a field of each key a few
 * times, where a comparison sort of a million would read the key forty times.
 */
export function* sortByKey<V>(
  values: readonly V[],
  partOf: PartOf<V>,
): Generator<void, Int32Array, undefined> {
  const order = new Int32Array(values.length)
  for (let i = 0; i < order.length; i++) order[i] = i
  const partAt: PartOf<number> = (position, field) => partOf(values[position] as V, field)
  const unsorted: Run[] = [{ positions: order, field: 0 }]
  let work = 0
  for (let run = unsorted.pop(); run !== undefined; run = unsorted.pop()) {
    work += run.positions.length
    if (run.positions.length <= maxCompared) sortByComparing(run, partAt)
    else for (const rest of yield* split(run, partAt)) if (unsorted.push(rest) % keysPerStep === 0) yield
    if (work < keysPerStep) continue
    work = 0
    yield
  }
  return order
}

/** Sorts a run by the hints of its field. @returns the runs that are still to be sorted */
function* split(run: Run, partAt: PartOf<number>): Generator<void, Iterable<Run>, undefined> {
  const { positions, field } = run
  const hints = yield* hintsOf(run, partAt)
  if (hints === undefined) return [{ positions, field: field + 1 }]
  yield* sortByHints({ hints, positions })
  if (hints[0] !== hints.at(-1)) return tiesIn(run, hints)
  // Hints cannot tell all keys apart: bigints that round to one double, for example.
  sortByComparing(run, partAt)
  return []
}

function sortByComparing({ positions, field: first }: Run, partAt: PartOf<number>): void {
  positions.sort((a, b) => {
    for (let field = first; ; field++) {
      const left = partAt(a, field)
      const right = partAt(b, field)
      if (left === undefined || right === undefined)
        return Number(left !== undefined) - Number(right !== undefined)
      if (left !== right) return compareParts(left, right)
    }
  })
}

/** The hints of a run's field, or `undefined` if that is equal in all keys too. */
function* hintsOf(
  { positions, field }: Run,
  partAt: PartOf<number>,
): Generator<void, Int32Array | undefined, undefined> {
  const sample = partAt(positions[0]!, field)
  const parts: (KeyPart | undefined)[] = []
  let offset = Infinity
  yield* inSteps(positions.length, (i) => {
    const part = partAt(positions[i]!, field)
    parts.push(part)
    if (offset > 0 && part !== sample) offset = Math.min(offset, sharedLength(sample, part))
  })
  if (offset === Infinity && sample !== undefined) return undefined
  const hints = new Int32Array(positions.length)
  // With the sign bit flipped, the bytes sort as the numbers do.
  yield* inSteps(positions.length, (i) => (hints[i] = hintOfPart(parts[i], offset) ^ (1 << 31)))
  return hints
}

function* sortByHints(here: Hinted): Generator<void, void, undefined> {
  const { length } = here.hints
  const there = { hints: new Int32Array(length), positions: new Int32Array(length) }
  for (let shift = 0; shift < 32; shift += 8) {
    if (shift % 16 === 0) distribute(here, there, shift)
    else distribute(there, here, shift)
    if (length > keysPerStep) yield
  }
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

function* tiesIn({ positions, field }: Run, hints: Int32Array): Generator<Run, void, undefined> {
  for (let start = 0, end = 1; end <= hints.length; end++) {
    if (end < hints.length && hints[end] === hints[start]) continue
    if (end - start > 1) yield { positions: positions.subarray(start, end), field }
    start = end
  }
}

function* inSteps(count: number, visit: (i: number) => void): Generator<void, void, undefined> {
  for (let start = 0; start < count; start += keysPerStep) {
    if (start > 0) yield
    for (let i = start; i < Math.min(count, start + keysPerStep); i++) visit(i)
  }
}
