/** Checks the property of evolution on many seeds, and counts what it finds by kind. See docs/testing.md. */
import { randomInt } from 'node:crypto'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { startVirtualTime } from '@quorate/testkit/virtual-time'
import type { Verdict } from './property.ts'
import type { Release } from './trial.ts'

const text = { type: 'string' } as const
const options = { seed: text, seeds: text, checkout: text, writer: text }
const { values } = parseArgs({ options })
const first = Number(values.seed ?? randomInt(2 ** 30))
const seeds = Number(values.seeds ?? 1_000)

await startVirtualTime({ eventMs: 1 / 16, startMs: Date.now() })
const { verdictsOn } = await import('./property.ts')
const { describe, planOf } = await import('./trial.ts')
const load = async (checkout: string | undefined): Promise<Release | undefined> =>
  checkout === undefined ? undefined : import(resolve(checkout, 'packages/store/src/index.ts'))
const release = (await load(values.checkout)) ?? (await import('../../../src/index.ts'))
const writer = await load(values.writer)
// A rollback that drops a field causes STORE_FIELDS_IGNORED, which is not about types.
process.removeAllListeners('warning')

const nameOf = ({ kind, isFault }: Verdict): string => (isFault ? `FAULT ${kind}` : kind)
const counts = new Map<string, number>()
for (let seed = first; seed < first + seeds; seed++) {
  const plan = planOf(seed)
  for (const [step, verdict] of (await verdictsOn(plan, release, writer)).entries()) {
    const { isFault, refusal } = verdict
    const name = nameOf(verdict)
    counts.set(name, (counts.get(name) ?? 0) + 1)
    if (isFault) process.exitCode = 1
    if (isFault && counts.get(name)! <= 50)
      console.log(`${name}, at change ${step + 1} of ${describe(plan)}${refusal ? `\n  ${refusal}` : ''}`)
  }
}
console.log(
  `seeds ${first} to ${first + seeds - 1}: ${[...counts.values()].reduce((a, b) => a + b, 0)} changes`,
)
for (const name of [...counts.keys()].toSorted()) console.log(String(counts.get(name)).padStart(7), name)
