import { brokers } from '../brokers/brokers.ts'
import { check } from '../checks/violation.ts'
import type { Application, ApplicationOptions, StagedNode } from '../cluster/application.ts'
import type { PartitionDisk } from './partition-disk.ts'
import { type Run, settle } from './power-cuts.ts'
import { logName, RecordPlane } from './record-plane.ts'
import { Volumes } from './volumes.ts'
import type { Weather } from './weather.ts'

interface Swaps extends Run {
  readonly volumes: Volumes
  readonly weather: Weather
}

/** With up to three swaps in each, no broker has more disks than the eight that the controller remembers. */
const rounds = 2

/**
 * Brokers with records that stop under load, and start on new disks, older copies and disks that they had before, while stamps fail.
 * No disk is damaged or lost for good, so no record may be lost, and no operator elects a leader.
 */
export function swappedDisks(options: ApplicationOptions): Application {
  const plane = new RecordPlane(options, { hasFaults: false })
  const { disks, weather } = plane
  const cluster = brokers(options, plane)
  const volumes = new Volumes(disks)
  return {
    ...cluster,
    afterEvent() {
      if (cluster.history.image !== undefined) volumes.afterEvent(cluster.history.image)
      cluster.afterEvent!()
    },
    async play(stage, random) {
      const run = { options, cluster, disks, stage, random, volumes, weather }
      await settle(run)
      for (let round = 0; round < rounds; round++) {
        await stage.run(random.between(1.5, 3) * options.fetchTimeoutMs)
        if (random.chance(0.6)) await copyRunning(run)
        weather.stampFaultRate = random.pick([0, 0.3, 0.6])
        for (let left = 2 + random.upTo(2); left > 0; left--) await swap(run)
        weather.stampFaultRate = 0
        await bringBack(run)
      }
    },
  }
}

/** A stamp is due a session timeout after a change. */
async function copyRunning({ options, cluster, disks, stage, volumes }: Swaps): Promise<void> {
  for (const id of disks.members.keys()) await volumes.copy(id)
  await stage.run(options.fetchTimeoutMs)
  await volumes.age(() => stage.run(cluster.sessionTimeoutMs / options.minClockRate + options.fetchTimeoutMs))
}

/** Stops one, several or all brokers, and starts each on any disk. */
async function swap(run: Swaps): Promise<void> {
  const { options, cluster, disks, stage, random, volumes } = run
  const { reach } = options.monitor
  const all = random.shuffled(stage.nodes.filter(({ id }) => disks.members.has(id)))
  const nodes = random.chance(0.6) ? all : all.slice(0, 1 + random.upTo(all.length - 1))
  const isStamping = (): boolean => nodes.some(({ id }) => disks.members.get(id)!.disk.isStamping)
  if (random.chance(0.3)) await leave(run, nodes)
  else if (random.chance(0.5) && (await stage.run(cluster.sessionTimeoutMs, isStamping)))
    await stage.run(random() ** 3 * options.fetchTimeoutMs)
  if (isStamping()) reach.stampsCut += 1
  if (nodes === all) reach.allBrokersStopped += 1
  const controllers =
    nodes === all && random.chance(0.5) ? stage.nodes.filter((node) => !all.includes(node)) : []
  for (const node of [...nodes, ...controllers]) node.kill()
  const kinds = ['same', 'new', 'copy', 'spare'] as const
  const common = random.chance(0.5) ? random.pick(kinds) : undefined
  for (const node of random.shuffled([...nodes, ...controllers])) {
    await stage.run(random() ** 4 * cluster.sessionTimeoutMs)
    if (controllers.includes(node)) {
      await node.start()
      continue
    }
    if (random.chance(0.5)) await volumes.copy(node.id)
    const kind = common ?? random.pick(kinds)
    const spare = volumes.spare(node.id).filter(({ isCopy }) => isCopy === (kind === 'copy'))
    const other = kind === 'same' || spare.length === 0 ? undefined : random.pick(spare.slice(-2))
    await startOn(run, node, kind === 'new' ? disks.newDisk() : other)
  }
  await stage.run(random() * 1.5 * cluster.sessionTimeoutMs)
}

/** An orderly stop, unless it takes too long. */
async function leave({ cluster, stage }: Swaps, nodes: readonly StagedNode[]): Promise<void> {
  const leaving = new Set(
    cluster.runningBrokers().filter(({ host }) => nodes.some(({ id }) => id === host.node.id)),
  )
  for (const one of leaving) one.host.enter(() => void one.leave().then(() => leaving.delete(one)))
  await stage.run(cluster.sessionTimeoutMs, () => leaving.size === 0)
}

/** @param disk - by default, the one that it had last */
async function startOn(
  { options, disks, stage }: Swaps,
  node: StagedNode,
  disk?: PartitionDisk,
): Promise<void> {
  if (disk !== undefined) {
    const kind = disk.isCopy ? 'startsOnCopies' : disk.mounts === 0 ? 'startsOnNewDisks' : 'disksReturned'
    options.monitor.reach[kind] += 1
    stage.traceFault(node.id, kind)
    disks.toMount.set(node.id, disk)
  }
  await node.start()
}

/** Returns complete disks, in any order, until every partition leads. Two partitions can need different disks of a broker. @throws Violation */
async function bringBack(run: Swaps): Promise<void> {
  const { options, cluster, disks, stage, random, volumes } = run
  const offline = () => [...cluster.history.image!.partitions].filter(({ leader }) => leader === -1)
  for (await settle(run); offline().length > 0; await settle(run)) {
    const partition = random.pick(offline())
    const hasLeader = (): boolean => !offline().map(logName).includes(logName(partition))
    for (const [id, disk] of random.shuffled(volumes.complete(partition))) {
      if (hasLeader() || disks.members.get(id)!.disk === disk) continue
      const node = stage.nodes.find((each) => each.id === id)!
      node.kill()
      await startOn(run, node, disk)
      options.monitor.reach.disksAwaited += 1
      await stage.run(random() * cluster.sessionTimeoutMs, hasLeader)
    }
    check(
      await stage.run(4 * cluster.sessionTimeoutMs, hasLeader),
      'a partition leads again when a complete disk returns',
      () => `${logName(partition)} has no leader, although its complete disks are mounted`,
    )
  }
}
