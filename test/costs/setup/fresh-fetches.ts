import type { Preparation, World } from '../world.ts'

/**
 * Lets a step begin just after the leader has received a new fetch from each voter.
 *
 * An idle fetch expires at a time that follows from the last commit or read round. If that falls into a short step, it costs a request
 * for each voter and up to a round trip, so a change to an earlier step would show in this one.
 *
 * @param read - a linearizable read on the leader. The first may find the fetches in flight; the second finds them held.
 */
export function freshFetches({ setting }: World, read: () => Promise<unknown>): Preparation[] {
  return [2.5, 1.5].map((trips) => ({ work: read, ms: trips * setting.roundTripMs }))
}
