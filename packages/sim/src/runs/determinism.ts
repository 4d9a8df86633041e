import { type ApplicationName, applications } from './run.ts'
import { runScenario } from '../scenario/scenario.ts'

/** A seed whose two runs differed. */
export interface Differing {
  readonly seed: number
  readonly hashes: readonly string[]
}

/** Runs `count` seeds twice each and compares the hashes of their traces. */
export async function checkDeterminism(
  firstSeed: number,
  count: number,
  name: ApplicationName = 'registers',
): Promise<Differing[]> {
  const options = applications[name]
  const differing: Differing[] = []
  for (let seed = firstSeed; seed < firstSeed + count; seed += 1) {
    const first = await runScenario(seed, options)
    const second = await runScenario(seed, options)
    const hashes = [first.traceHash, second.traceHash]
    if (first.traceHash !== second.traceHash) differing.push({ seed, hashes })
  }
  return differing
}
