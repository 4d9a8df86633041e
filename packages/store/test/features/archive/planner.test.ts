import t from 'tap'
import { baseName } from '../../../src/features/archive/format/names.ts'
import {
  basesFor,
  floorsOf,
  isBaseExpired,
  isChunkExpired,
  whyBaseIsDue,
} from '../../../src/features/archive/planner.ts'

const base = (offset: number, timeMs: number, run = 1) =>
  baseName({ lineage: 'a', offset, position: offset, run, timeMs, takenAtMs: timeMs })
const facts = {
  bases: [base(10, 1e6)],
  run: 1,
  offset: 20,
  lastPurge: undefined,
  nowMs: 1e6,
  baseIntervalMs: 500_000,
}
const purge = { offset: 15, position: 15, timeMs: 1_000_100 }

for (const [situation, changes, expected] of [
  ['the base is new', {}, undefined],
  ['there is no base', { bases: [] }, 'gap'],
  ['the base is of another run', { run: 2 }, 'gap'],
  ['the interval has passed', { nowMs: 1_500_000 }, 'interval'],
  ['the interval has passed without a write', { nowMs: 1_500_000, offset: 10 }, undefined],
  ['the clock was far ahead', { nowMs: 0 }, 'interval'],
  ['a purge follows within a minute', { lastPurge: purge, nowMs: 1_059_999 }, undefined],
  ['a purge has waited a minute', { lastPurge: purge, nowMs: 1_060_000 }, 'purge'],
  ['the purge is before the base', { lastPurge: { ...purge, offset: 9 }, nowMs: 1_060_000 }, undefined],
] as const)
  t.equal(whyBaseIsDue({ ...facts, ...changes }), expected, situation)

t.test('retention keeps the last base before its period, and what follows that', async (t) => {
  const bases = [base(10, 100), base(20, 200), base(30, 300)]
  t.same(floorsOf(bases, 99), [])
  const [floor] = floorsOf(bases, 299)
  t.same(
    bases.map((each) => isBaseExpired(each, floor!)),
    [true, false, false],
  )
  const chunk = (offset: number, position: number, run = 1) => ({
    name: '',
    offset,
    position,
    run,
    fromOffset: 0,
    previousId: 0,
  })
  const chunks = [chunk(19, 19), chunk(20, 20), chunk(20, 21), chunk(20, 3, 2), chunk(21, 22)]
  t.same(
    chunks.map((each) => isChunkExpired(each, floor!)),
    [true, true, false, false, false],
  )
})

t.test('a restore begins at the last base before the first that is too late', async (t) => {
  const bases = [base(10, 100), base(20, 900), base(30, 300)]
  t.same(basesFor(bases, { timeMs: 400 }), { usable: [bases[0]], next: bases[1] })
  t.same(basesFor(bases, { offset: 20 }), { usable: [bases[1], bases[0]], next: bases[2] })
  t.same(basesFor(bases, {}).usable, bases.toReversed())
})
