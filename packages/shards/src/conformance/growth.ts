import { isDeepStrictEqual } from 'node:util'
import { systemClock } from '@quorate/base'
import { packValue } from '@quorate/store/internal'
import type { ShardReplica } from '../storage.ts'
import { one, other, type Scenarios, type Subject, versionOf } from './subject.ts'

/** A replica that catches up can get this much in one call. */
const maxChanges = 16_384
const maxBytes = 262_144
/** A slow storage gets fewer rounds, because some runners end a test after five seconds. */
const maxGrowthMs = 3_000

/** Repeats the samples in groups that double, to reach the limits of a call and the later chunks of a snapshot. */
export const growth: Scenarios = {
  async 'large groups and large snapshots work like small ones'(subject) {
    const source = await subject.open(one)
    const sink = await subject.open(other)
    const endMs = systemClock.now() + maxGrowthMs
    for (let half = subject.changes; fitsTwice(half); half = [...half, ...half]) {
      const startMs = systemClock.now()
      // A correct storage may throw for repeated samples, as when they break a constraint or a quota.
      const outcome = await round(subject, source, sink, half).catch(() => 'refused' as const)
      if (outcome === 'refused') return
      if (outcome !== 'equal') throw outcome
      const nextRoundMs = 2 * (systemClock.now() - startMs)
      if (systemClock.now() + nextRoundMs > endMs) return
    }
  },
}

function fitsTwice(changes: readonly unknown[]): boolean {
  return 2 * changes.length <= maxChanges && 2 * packValue(changes).length <= maxBytes
}

/**
 * The source applies `half` twice beside a snapshot. The sink installs that snapshot, and catches up in one call.
 *
 * @returns the storage's mistake, if it has made one
 */
async function round(
  subject: Subject,
  source: ShardReplica,
  sink: ShardReplica,
  half: readonly unknown[],
): Promise<Error | 'equal'> {
  const inHalves = async (replica: ShardReplica): Promise<unknown[]> => [
    ...(await subject.apply(replica, half, versionOf(1))),
    ...(await subject.apply(replica, half, versionOf(2))),
  ]
  const before = await subject.state(source)
  const snapshot = await subject.snapshot(source)
  const results = await inHalves(source).catch(async (error: unknown) => {
    await snapshot.abandon()
    throw error
  })
  await subject.install(sink, versionOf(3), await snapshot.rest())
  // `assert` takes minutes to show the difference of large values.
  if (!isDeepStrictEqual((await subject.state(sink)).answers, before.answers))
    return new Error('a large snapshot must hold the state at its opening, whatever changes follow')

  const message = `${2 * half.length} changes must have the same effect in one call of apply as in two`
  let resultsAtOnce: unknown[]
  try {
    resultsAtOnce = await subject.apply(sink, [...half, ...half], versionOf(2))
  } catch (cause) {
    // If this throws too, the size of the call is not the cause.
    await inHalves(sink)
    return new Error(message, { cause })
  }
  const isEqual = isDeepStrictEqual(
    [resultsAtOnce, await subject.state(sink)],
    [results, await subject.state(source)],
  )
  return isEqual ? 'equal' : new Error(message)
}
