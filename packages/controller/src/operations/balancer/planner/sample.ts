import type { Budget, Steps } from './steps.ts'

/** The acceptable partitions that one choice compares. */
const sampleSize = 24
/** A prime above every list's length, so that a walk visits each element once and neighbours, which share a topic, far apart. */
const stride = 2_654_435_761

/**
 * The partition with the highest score among a sample of `partitions`; `undefined` only if none of them is acceptable.
 *
 * @param turn - varies the sample
 * @param scoreOf - returns `undefined` for a partition that is not acceptable
 */
export function* bestOfSample(
  partitions: readonly number[],
  turn: number,
  budget: Budget,
  scoreOf: (partition: number) => number | undefined,
): Steps<number | undefined> {
  const { length } = partitions
  const step = stride % length
  let best: number | undefined
  let highest = -Infinity
  let index = (((turn * sampleSize) % length) * step) % length
  for (let visited = 0, found = 0; visited < length && found < sampleSize; visited++) {
    index = (index + step) % length
    const score = scoreOf(partitions[index]!)
    if (budget.spend(score === undefined ? 6 : 30)) yield
    if (score === undefined) continue
    found += 1
    if (score <= highest) continue
    highest = score
    best = partitions[index]
  }
  return best
}
