import type { SeededRandom } from '@quorate/base/testing'
import type { NodeId } from '@quorate/raft'
import { check } from '../checks/violation.ts'
import type { ApplicationFactory, ApplicationOptions, Stage, StagedNode } from '../cluster/application.ts'
import { brokers, type ClusterOfBrokers } from './brokers.ts'
import { type NetworkPartition, type NetworkPartitionName, networkPartitions } from './network-partitions.ts'

/** Dependencies of a run. */
interface Run {
  readonly partition: NetworkPartition
  readonly cluster: ClusterOfBrokers
  readonly stage: Stage
  readonly random: SeededRandom
  /** Milliseconds in which an isolated broker must be fenced, by the controller and by itself. */
  readonly limitMs: number
}

/** Controllers and brokers under writes, whose network is partitioned in one way and then healed. */
export const parted =
  (
    name: NetworkPartitionName,
    open: (options: ApplicationOptions) => ClusterOfBrokers = brokers,
  ): ApplicationFactory =>
  (options) => {
    options.monitor.mustKeepLeader = true
    const cluster = open(options)
    // By the slowest clock. Controllers check forty times per session, and then commit the result.
    const limitMs = (cluster.sessionTimeoutMs * (1 + 1 / 40)) / options.minClockRate + 300
    const partition = networkPartitions[name]
    return { ...cluster, play: (stage, random) => play({ partition, cluster, stage, random, limitMs }) }
  }

async function play(run: Run): Promise<void> {
  const { stage, random, limitMs } = run
  await settle(run)
  await work(run, 20, () => undefined)
  await settle(run)

  const { leader } = stage
  check(
    leader !== undefined,
    'a leader with a quorum stays',
    () => 'there is no leader, although there is no fault',
  )
  const { leaving, dead } = part(run, leader)
  await stage.run(limitMs, () => leaving.every((id) => isFenced(run, id) && !serves(run, id)))
  // No other broker is fenced, and none is unfenced, however long the partition lasts.
  await work(run, 1 + random.upTo(40), () => {
    for (const { id } of stage.nodes) checkBroker(run, id, leaving.includes(id))
    check(stage.leader === leader, 'a leader with a quorum stays', () => `node ${leader.id} lost leadership`)
  })

  stage.traceFault(0, 'heal')
  stage.network.heal()
  await dead?.start()
  await settle(run)
}

/** Partitions the network. In some clusters another broker crashes at the same moment. @returns the brokers that must be fenced */
function part(
  { partition, stage, random }: Run,
  leader: StagedNode,
): { readonly leaving: readonly NodeId[]; readonly dead: StagedNode | undefined } {
  // Voters may be brokers, too: they are controllers here.
  const controllers = stage.nodes.filter(({ id }) => id < 100).map(({ id }) => id)
  const others = random.shuffled(stage.nodes.filter(({ id }) => id > 100))
  const dead = others.length > 2 && random.chance(0.5) ? others.at(-1) : undefined
  const ids = others.map(({ id }) => id)
  stage.traceFault(0, 'partition')
  for (const [one, other] of partition.cuts({ brokers: ids, controllers, activeController: leader.id })) {
    stage.network.block(one, other)
    stage.network.block(other, one)
  }
  dead?.kill()
  const leaving = [
    ...(partition.fencesFirst ? ids.slice(0, 1) : []),
    ...(dead === undefined ? [] : [dead.id]),
  ]
  return { leaving, dead }
}

/** Writes to the metadata repeatedly, and checks the cluster before each write. */
async function work({ cluster, stage, random }: Run, times: number, look: () => void): Promise<void> {
  for (let time = 0; time < times; time += 1) {
    look()
    stage.leader?.write(random.upTo(8))
    await stage.run((random() * cluster.sessionTimeoutMs) / 10)
  }
}

/** Waits until all brokers serve, and agree with the metadata. */
async function settle({ cluster, stage, limitMs }: Run): Promise<void> {
  const isSettled = await stage.run(2 * limitMs, () => cluster.missing?.() === undefined)
  check(
    isSettled,
    'a healed majority makes progress',
    () => `the cluster does not converge: ${cluster.missing?.()}`,
  )
}

/** @param isLeaving - whether it must be fenced on both sides, or on neither @throws Violation */
function checkBroker(run: Run, id: NodeId, isLeaving: boolean): void {
  // Some controllers are not brokers.
  if (run.cluster.history.image?.brokers.get(id) === undefined) return
  check(
    isFenced(run, id) === isLeaving,
    isLeaving ? 'the session of a crashed process expires' : 'a live, connected process keeps its session',
    () => `broker ${id} is ${isLeaving ? 'unfenced' : 'fenced'}`,
  )
  check(
    serves(run, id) !== isLeaving,
    isLeaving ? 'an isolated broker stops serving' : 'a live, connected process keeps its session',
    () => `broker ${id} ${isLeaving ? 'serves' : 'does not serve'}`,
  )
}

function isFenced({ cluster }: Run, id: NodeId): boolean {
  return cluster.history.image?.brokers.get(id)?.fenced === true
}

function serves({ cluster }: Run, id: NodeId): boolean {
  return cluster.runningBrokers().some(({ host, broker }) => host.node.id === id && broker?.serving === true)
}
