import type { SeededRandom } from '@quorate/base/testing'
import { brokers, type ClusterOfBrokers } from '../brokers/brokers.ts'
import { check } from '../checks/violation.ts'
import type { Application, ApplicationOptions, Stage, StagedNode } from '../cluster/application.ts'
import type { BrokerDisks } from './broker-disks.ts'
import { logName, RecordPlane } from './record-plane.ts'

/** What a scripted run works with. */
export interface Run {
  readonly options: ApplicationOptions
  readonly cluster: ClusterOfBrokers
  readonly disks: BrokerDisks
  readonly stage: Stage
  readonly random: SeededRandom
}

const rounds = 5

/**
 * Brokers with records that all lose their power under load, with or without the controllers. A minority of them stays away. No disk
 * is damaged, so not even an unclean election may lose a record.
 */
export function powerCuts(options: ApplicationOptions): Application {
  const plane = new RecordPlane(options, { hasFaults: false })
  const cluster = brokers(options, plane)
  return {
    ...cluster,
    async play(stage, random) {
      const run = { options, cluster, disks: plane.disks, stage, random }
      for (let round = 0; round < rounds; round++) {
        await settle(run)
        await survive(run)
      }
      await settle(run)
    },
  }
}

/** Cuts the power once or twice, and keeps a minority of the brokers away. @throws Violation */
export async function survive(run: Run): Promise<void> {
  const { options, cluster, disks, stage, random } = run
  const { sessionTimeoutMs, history } = cluster
  const nodes = random.shuffled(stage.nodes.filter(({ id }) => disks.members.has(id)))
  const away = nodes.splice(0, 1 + random.upTo((nodes.length - 1) >> 1))
  await stage.run(random.between(1.5, 3) * options.fetchTimeoutMs)
  await stage.run(options.fetchTimeoutMs, () => nodes.some(({ id }) => disks.members.get(id)!.disk.isWriting))
  let inSync = [...history.image!.partitions]
  for (const { disk } of disks.members.values()) disk.doubted.clear()
  await cut(run, nodes)
  if (random.chance(0.4)) {
    await stage.run(random() * random() * 2 * sessionTimeoutMs)
    // A broker that returned late has left the ISR, and its partition may have committed records without it.
    inSync = inSync.map((partition) => {
      const now = history.image!.partitions.get([partition.topicId, partition.partitionId])!
      const hasAll = (id: number): boolean => now.isr.includes(id) || now.eligibleLeaderReplicas.includes(id)
      return { ...partition, isr: partition.isr.filter(hasAll) }
    })
    await cut(run, nodes)
  }
  const isBack = (id: number): boolean => nodes.some((node) => node.id === id)
  const required = inSync.filter((partition) => {
    const isIntact = (id: number): boolean =>
      isBack(id) && !disks.members.get(id)!.disk.doubted.has(logName(partition))
    return partition.isr.filter(isIntact).length >= disks.minInsyncReplicas
  })
  const offline = () =>
    required.find(
      ({ topicId, partitionId }) => !isBack(history.image!.partitions.get([topicId, partitionId])!.leader),
    )
  await stage.run(2 * sessionTimeoutMs)
  check(
    await stage.run(4 * sessionTimeoutMs, () => offline() === undefined),
    'intact in-sync replicas lead after a power cut',
    () => `${logName(offline()!)} has no leader without the brokers ${away.map(({ id }) => id).join(', ')}`,
  )
  options.monitor.reach.partitionsResumed += required.length
  for (const node of away) await node.start()
}

/** Crashes all brokers, and starts those of `back` at random times. */
async function cut(
  { options, cluster, disks, stage, random }: Run,
  back: readonly StagedNode[],
): Promise<void> {
  const controllers = random.chance(0.6) ? stage.nodes.filter(({ id }) => !disks.members.has(id)) : []
  stage.traceFault(0, 'power cut')
  options.monitor.reach.powerCuts += 1
  for (const node of stage.nodes) if (disks.members.has(node.id) || controllers.includes(node)) node.kill()
  for (const node of random.shuffled([...controllers, ...back])) {
    await stage.run(random() ** 3 * cluster.sessionTimeoutMs)
    await node.start()
  }
}

/** Runs until the cluster has converged. @throws Violation */
export async function settle({ cluster, stage }: Pick<Run, 'cluster' | 'stage'>): Promise<void> {
  const isSettled = (): boolean =>
    cluster.missing?.() === undefined && cluster.history.image!.partitions.size > 0
  check(
    await stage.run(6 * cluster.sessionTimeoutMs, isSettled),
    'a healed majority makes progress',
    () => `the cluster does not converge: ${cluster.missing?.()}`,
  )
}
