import { configByTopic, ConfigOperation, ConfigResource } from '@quorate/controller'
import type { FaultContext, Faults } from './fault.ts'

const name = 'min.insync.replicas'

function minimumOf({ system }: FaultContext): number {
  return Number(configByTopic(system.cluster.image, name)(system.topicName))
}

async function setMinimum(context: FaultContext, scope: 'topic' | 'cluster', minimum: number): Promise<void> {
  const resource =
    scope === 'topic'
      ? { resourceType: ConfigResource.topic, resourceName: context.system.topicName }
      : { resourceType: ConfigResource.broker, resourceName: '' }
  const configs = [{ name, configOperation: ConfigOperation.set, value: String(minimum) }]
  await context.run.settle(
    context.system.execute.incrementalAlterConfigs({ resources: [{ ...resource, configs }] }),
  )
}

/** Returns to the minimum that survives both a lost disk and a stopped server. */
export async function restoreMinimum(context: FaultContext): Promise<void> {
  if (minimumOf(context) !== 2) await setMinimum(context, 'topic', 2)
}

/** Changes of `min.insync.replicas`. */
export const minimums: Faults = {
  /** In half of the cases, the shard's servers first stop one by one, so that it has no leader and they differ. */
  async changeMinimum(context, { shard }) {
    const { run, system, random, machines, risk } = context
    if (!risk.take('minimum', () => minimumOf(context) === 2)) return
    const stopped = random.chance(0.5) ? random.shuffled(system.partitions[shard]!.replicas) : []
    for (const machine of stopped.flatMap((id) => machines.running(id))) {
      await machines.stop(machine, random.chance(0.7))
      await run.pass(random.between(0, 300))
    }
    if (stopped.length > 0) await run.within(3_000, () => system.partitions[shard]!.leader === -1)
    // The topic's own minimum overrides the cluster's, but a write of either clears eligible leader replicas.
    await setMinimum(context, random.chance(0.7) ? 'topic' : 'cluster', random.pick([1, 2, 3]))
    for (const id of random.shuffled(stopped)) await machines.start(id)
  },
}
