import type { Outcomes } from './outcomes.ts'
import type { Quorum } from './quorum.ts'
import type { Site } from './site.ts'

/** A voter on a new disk crashes when it has a part of the entries. It starts again, usually without a way to the leader. */
export async function restartEarly(stage: {
  readonly site: Site
  readonly quorum: Quorum
  readonly outcomes: Outcomes
}): Promise<void> {
  const { site, quorum, outcomes } = stage
  const { random } = site
  const next = quorum.replace(random.pick(quorum.voters))
  const entries = 1 + random.upTo(outcomes.floor)
  site.trace(next.id, 'fault', `early restart, after ${entries} entries`)
  site.reach.disksReplaced += 1
  next.fetchMaxBytes = 200
  next.start()
  await site.run(30_000, () => (next.store?.image.entries.size ?? 0) >= entries)
  next.kill()
  next.fetchMaxBytes = undefined
  if (random.chance(0.8)) site.cut(next.id, site.voterIds)
  next.start()
  await site.run(random.between(2_000, 6_000))
}
