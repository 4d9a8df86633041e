import { type FleetMember, joinFleet } from '@quorate/coordination'
import { ClientProcess } from './process.ts'
import type { Quorum } from './quorum.ts'
import type { Site } from './site.ts'

const memberCount = 3
/** Longer than a session, so a member that is not renewed is fenced by then. */
const watchedSeconds = 12

/**
 * Runs a busy fleet whose members are clients, and kills the leader or cuts it off from the other voters. The leader is the first
 * peer of each client, and so serves its changes.
 *
 * @throws Violation
 */
export async function checkFailover(site: Site, quorum: Quorum): Promise<void> {
  const { random, reach } = site
  const { leader } = quorum
  const survivor = quorum.voters.find((voter) => voter !== leader)!
  const peerIds = [leader.id, ...site.voterIds.filter((id) => id !== leader.id)]
  const processes = Array.from({ length: memberCount }, (_, at) => new ClientProcess(site, 101 + at, peerIds))
  const join = ({ id, client, ports }: ClientProcess): Promise<FleetMember> =>
    joinFleet(client, 'workers', {
      ...ports,
      id: `m${id}`,
      info: {},
      work: (_, { signal }) =>
        new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve())),
    })
  const members = await site.finish('joining', Promise.all(processes.map(join)))
  const fenced = (): FleetMember | undefined => members.find(({ state }) => state !== 'online')
  let units = 0
  const runBusily = async (durationMs: number): Promise<void> => {
    // One that fails during the election only makes the fleet less busy.
    for (const _ of members) survivor.store!.execute.addUnit({ unit: `u${units++}` }).catch(() => undefined)
    const isFenced = await site.run(durationMs, () => fenced() !== undefined)
    site.expect(!isFenced, 'a failover fences no member', () => `${fenced()!.id} is ${fenced()!.state}`)
  }
  await runBusily(random.between(500, 2_500))
  site.trace(leader.id, 'fault', 'failover')
  if (random.chance(0.6)) site.cut(leader.id, site.voterIds)
  else leader.kill(random.chance(0.5))
  for (let second = 0; second < watchedSeconds; second++) await runBusily(1_000)
  reach.sessionsOverFailovers += members.length
  await quorum.heal()
  await site.finish('leaving', Promise.all(members.map((member) => member.close())))
  await site.finish('closing', Promise.all(processes.map((process) => process.close())))
}
