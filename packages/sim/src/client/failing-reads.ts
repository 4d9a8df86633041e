import { errorCode } from '@quorate/base'
import { check } from '../checks/violation.ts'
import type { Stage } from './faults.ts'
import { ClientProcess } from './process.ts'

/** Isolates a follower, and kills the node from which a client has read a newer entry. That read throws on the follower. */
export async function readBesideLaggingNode({ site, quorum, outcomes }: Stage): Promise<void> {
  const { random } = site
  const { leader, voters } = quorum
  const lagging = random.pick(voters.filter((voter) => voter !== leader))
  const current = random.shuffled(voters.filter((voter) => voter !== lagging))
  site.trace(lagging.id, 'fault', 'isolated before a read that throws')
  site.cut(lagging.id, site.voterIds)
  const id = await site.finish(
    'a write',
    leader.store.execute.add({ id: outcomes.newId(), user: 'operator' }),
  )
  await site.finish('a barrier', Promise.all(current.map(({ store }) => store!.barrier())))
  const process = new ClientProcess(site, 121, [current[0]!.id, lagging.id, current[1]!.id])
  await site.finish('a read', process.client.read.stepsOf({ id }))
  for (const voter of current.slice(0, random.pick([1, 1, 2]))) voter.kill(random.chance(0.3))
  const steps = await site.finish('a read', process.client.read.stepsOf({ id }).catch(errorCode))
  check(
    steps === 1 || (current[1]!.store === undefined && process.warnedMs > -Infinity),
    'a read goes back only with a warning',
    () => `client ${process.id} has read entry ${id}, and then got ${steps}`,
  )
  site.reach.failingReadsChecked += 1
  await site.finish('closing', process.close())
}
