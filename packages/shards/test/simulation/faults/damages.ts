import { errorCode } from '@quorate/base'
import type { Faults } from '../../../../broker/test/shards/simulation/faults/fault.ts'
import { keyOf } from '../../../src/format/keys.ts'
import { type Context, ids, repair } from '../context.ts'

/** Damage that leaves a disk its label, so that the controller trusts it. */
export const damages: Faults<Context> = {
  async loseReplica({ run, system, machines, random, risk }, { id, machine, shard }) {
    if (machines.running(id).length > 1 || !risk.take(id, () => machines.isServing(id))) return
    await machines.stop(machine, random.chance(0.3))
    system.disks.get(machine)!.replicas.delete(keyOf(system.partitions[shard]!))
    await run.pass(random.between(0, random.pick([0, 3_000])))
    await machines.start(id)
  },
  /** A running server erases one replica, as `suspend` allows. */
  erase({ run, system, machines, risk }, { id, machine, shard }) {
    let isOver = false
    if (!risk.take(id, () => isOver)) return
    const broker = machines.broker(machine)
    const partition = system.partitions[shard]!
    const { memory } = system.storages.get(machine)!
    const erased = broker.suspend(partition, { hasLostData: true }).then(
      // An application cannot erase tables, so their rows stay until a snapshot replaces them.
      () =>
        system.hasTables ||
        Object.assign(memory.replicas.get(keyOf(partition)) ?? {}, { marks: [], version: undefined }),
      (error: unknown) => errorCode(error) === 'BROKER_SHARD_BUSY' || Promise.reject(error),
    )
    void run.watch(erased).then(() => {
      broker.resume(partition)
      isOver = true
    })
  },
  /** The copy may be too recent to detect. So within the assumptions, no follower lags and no replica is added until the old disk has been repaired. */
  async restoreOldDisk(context, { id, machine }) {
    const { run, system, machines, random, risk, profile, oldDisks } = context
    const old = oldDisks.get(machine)
    const isAlone = (other: number): boolean => machines.running(other).length < 2
    if (old?.label?.directoryId !== system.disks.get(machine)!.label?.directoryId || !ids.every(isAlone))
      return
    if (old === undefined) return
    if (!profile.mayLose) {
      if (profile.hasBalancer || risk.cause !== undefined) return
      await repair(context)
      await run.pass(500)
      if (!(await run.within(3_000, () => system.isHealed && ids.every((one) => machines.isServing(one)))))
        return
    }
    await system.kill(...(random.chance(0.7) ? system.servers.keys() : [machine]))
    const copy = structuredClone(old)
    system.disks.set(
      machine,
      copy.label ? { ...copy, old: { id: copy.label.directoryId, isEvident: false } } : copy,
    )
    for (const other of [id, ...random.shuffled(ids)]) await machines.start(other)
    if (profile.mayLose) return
    await run.until('the old disk does not register', () => machines.isServing(id))
    const isRepaired = (): boolean => system.isHealed && system.isEqual
    // Under lost messages, some follower of some shard may always lag.
    const { share } = system.wires
    system.wires.share = 0
    await run.until('the old disk is not repaired', isRepaired)
    system.wires.share = share
  },
}
