import { seededRandom } from '@quorate/base/testing'
import type { StoreStatus } from '@quorate/store'
import { clusterProblems, type NodeProblem } from '@quorate/store/internal'
import { check } from '../checks/violation.ts'
import type { Cluster } from '../cluster/cluster.ts'
import type { SimulatedNode } from '../cluster/node.ts'
import { type Drill, drills } from '../faults/drills.ts'
import type { FaultContext } from '../faults/fault-context.ts'
import { shutDownImpaired } from '../faults/lasting-faults.ts'

type DrillName = keyof typeof drills

/** The faults that no other part of a run has come more often. */
const drillNames = [
  ...Object.keys(drills),
  ...['skewed', 'cut', 'blocked', 'flapping'].flatMap((name) => [name, name]),
] as DrillName[]
/** Milliseconds in which the slowest clock sees five lapses of the slowest flapping. */
const drillMs = 70_000

/**
 * Plays the operator of a store. If all voters are healthy, one gets a lasting fault, which the first problem must name. Then the
 * operator stops a voter if the status allows that. It ends a run, because the store may have no majority afterwards.
 */
export async function checkDiagnosis({ cluster, electionTimeoutMs }: FaultContext): Promise<void> {
  const { application, voters, voterIds, options } = cluster
  // The bounds of a slow disk and a lapse suit the default timeouts.
  if (application.watchesVoters !== true || electionTimeoutMs < 1_000 || voterIds.length < 3) return
  if (voters.some(({ disk }) => disk.hasDamage || disk.snapshots.hasDamage)) return
  const context = { cluster, electionTimeoutMs, random: seededRandom(options.seed + 0xd1a6) }
  const isHealthy = voters.length === voterIds.length && voters.every((node) => node.isUp && !node.isImpaired)
  if (isHealthy && context.random.chance(0.9)) await runDrill(context, context.random.pick(drillNames))
  await stopIfAllowed(context)
}

/** Gives a follower the fault `name`. @throws Violation */
export async function runDrill(context: FaultContext, name: DrillName): Promise<void> {
  const { cluster, random } = context
  const { leader, voters } = cluster
  const [victim, other] = random.shuffled(voters.filter((node) => node !== leader))
  if (leader === undefined || victim === undefined || other === undefined) return
  const drill: Drill = drills[name]
  shutDownImpaired(context)
  cluster.traceFault(victim.id, `${name} for good`)
  victim.lastingFault = name
  drill.begin(context, victim, other)
  const processes = voters.map(({ process }) => process)
  // A rollout may restart a node, and a disk may stop one.
  const isDisturbed = (): boolean => voters.some(({ process }, index) => process !== processes[index])
  leader.write(0)
  await cluster.run(10_000)
  if (name === 'skewed' && !isDisturbed()) await leadWithWrongClock(cluster, victim, other)
  await cluster.run(drillMs - 10_000)
  // At several moments, because a node that flaps has good ones.
  for (let look = 0; look < 10; look++, await cluster.run(1_000)) {
    const asked = name === 'cut' ? cluster.leader : random.pick(voters.filter((node) => node !== victim))
    const status = await statusOf(cluster, asked)
    if (status === undefined || isDisturbed()) return
    const first = clusterProblems([status]).find((problem) => !isUnrelated(cluster, problem))
    check(
      first !== undefined && first.cause === undefined && drill.names(first, victim.id, other.id),
      'the first problem names the cause',
      () => `node ${victim.id} is ${name}, and node ${status.nodeId} leads with ${JSON.stringify(first)}`,
    )
    check(
      status.spareVoters! <= Math.max(0, voters.length - 1 - Math.floor(voters.length / 2) - 1),
      'a spare voter may stop',
      () =>
        `node ${victim.id} is ${name}, and node ${status.nodeId} counts ${status.spareVoters} of ${voters.length} voters as spare`,
    )
  }
  cluster.reach.causesNamed += 1
}

/** An observer that is down, another version of the application or a consumer's handler may have caused a problem too. */
function isUnrelated({ nodes }: Cluster, { code, nodeId }: NodeProblem): boolean {
  const service = nodes.find(({ id }) => id === nodeId)?.process?.service
  const codes = ['STORE_PURGE_INCOMPLETE', 'STORE_UPGRADE_PENDING', ...(service?.lastingProblems?.() ?? [])]
  return codes.includes(code) || service?.explains?.(code) === true
}

/** A deadline is due by the time of the log, so that time bounds how early one can be. */
async function leadWithWrongClock(
  cluster: Cluster,
  victim: SimulatedNode,
  other: SimulatedNode,
): Promise<void> {
  const { leader, monitor } = cluster
  if (leader?.process === undefined) return
  leader.isResigning = true
  // If the transfer fails, the victim does not lead below.
  leader.process.raft.transferLeadership(victim.id).catch(() => undefined)
  monitor.touch(leader)
  if (!(await cluster.run(3_000, () => victim.isLeader))) return
  victim.write(0)
  await cluster.run(3_000)
  const aheadMs = (other.process?.service.logTimeMs?.() ?? 0) - (other.process?.clock.wallTime() ?? 0)
  check(
    aheadMs <= 30_000,
    'no deadline comes early',
    () => `node ${victim.id} has put the log ${aheadMs} ms ahead`,
  )
  cluster.reach.wrongClocksLed += 1
}

/** Stops a voter, mostly the leader, if some node counts a spare one. The others must then commit. @throws Violation */
export async function stopIfAllowed({ cluster, random, electionTimeoutMs }: FaultContext): Promise<void> {
  const { reach, voters } = cluster
  const running = voters.filter((node) => node.isUp && !node.isImpaired)
  const status = running.length === 0 ? undefined : await statusOf(cluster, random.pick(running))
  if ((status?.spareVoters ?? 0) === 0) return
  const stopped = (random.chance(0.6) ? cluster.leader : undefined) ?? random.pick(running)
  cluster.traceFault(stopped.id, `stopped, because node ${status!.nodeId} counts a spare voter`)
  stopped.kill(random.chance(0.5))
  await cluster.run(electionTimeoutMs)
  const before = reach.proposalsAcknowledged
  for (let second = 0; second < 100 && reach.proposalsAcknowledged === before; second++) {
    // A read of a disk may fail at any time, and stop its node.
    for (const node of running) if (node !== stopped) await node.start()
    if (cluster.leader?.openWrites === 0) cluster.leader.write(0)
    await cluster.run(electionTimeoutMs)
  }
  check(
    reach.proposalsAcknowledged > before,
    'a spare voter may stop',
    () => `nothing commits without node ${stopped.id}`,
  )
  reach.spareVotersStopped += 1
}

async function statusOf(cluster: Cluster, node: SimulatedNode | undefined): Promise<StoreStatus | undefined> {
  let status: StoreStatus | undefined
  void node?.process?.service.status?.()?.then((given) => (status = given))
  await cluster.run(1_500, () => status !== undefined)
  return status
}
