import { sessionTimeoutMs } from '../../sharded-system.ts'
import { ids } from '../machines.ts'
import type { FaultContext, Faults } from './fault.ts'

/** The machines stop in one instant, and their disks keep only what is synced. */
export async function cutPower({ system, labels }: FaultContext, machines: readonly number[]): Promise<void> {
  await system.crash(machines)
  for (const machine of machines) labels.losePower(system.disks.get(machine)!)
}

/** Cuts the power of every server. Of two processes of one id, only the later starts again. */
export async function crashServers(context: FaultContext): Promise<void> {
  const { system, machines } = context
  for (const [machine, { broker }] of system.servers)
    if (machines.running(broker.id).length > 1 && system.machineOf(broker.id) !== machine)
      await machines.stop(machine, false)
  await cutPower(context, [...system.servers.keys()])
}

/** Crashes of all servers. They lose nothing that is acknowledged, so no disk may look old afterwards. */
export const crashes: Faults = {
  async crashAll(context) {
    const { run, random, machines } = context
    await crashServers(context)
    await run.pass(random.between(0, random.pick([0, 3_000])))
    for (const id of random.shuffled(ids)) if (random.chance(0.85)) await machines.start(id)
  },
  /** The first crash aims at a stamp, and any further one at the labels of the starts. */
  async crashDuringLabels(context) {
    const { run, random, machines, labels } = context
    const { share } = labels
    labels.share = 0.6
    for (let left = random.pick([1, 1, 2, 3]); left > 0; left--) {
      await run.within(sessionTimeoutMs, () => labels.isWriting)
      await run.pass(random.between(0, random.pick([20, 300])))
      await crashServers(context)
      labels.failsStarts = true
      for (const id of random.shuffled(ids)) await machines.start(id)
    }
    await run.pass(random.between(0, 300))
    Object.assign(labels, { share, failsStarts: false })
    for (const machine of labels.failed) {
      const { id } = machines.broker(machine)
      await machines.stop(machine, false)
      await machines.start(id)
    }
  },
}
