import assert from 'node:assert/strict'
import type { Faults, Target } from '../../../../broker/test/shards/simulation/faults/fault.ts'
import { endHangLater } from '../../../../broker/test/shards/simulation/faults/hangs.ts'
import { keyOf } from '../../../src/format/keys.ts'
import type { Context } from '../context.ts'

function hang(context: Context, { machine, shard }: Target): void {
  const { system, random } = context
  const method = random.pick([undefined, undefined, 'apply', 'apply', 'query', 'chunk', 'commit'])
  const release = system.storages.get(machine)!.disturbances.hang(keyOf(system.partitions[shard]!), method)
  endHangLater(context, release)
}

/** Storages that stop working, and lose nothing that they have acknowledged. */
export const disks: Faults<Context> = {
  hang,
  /** No replica of the server finishes an `apply`. */
  hangDisk(context, { machine, shard }) {
    endHangLater(context, context.system.storages.get(machine)!.disturbances.hang(undefined, 'apply'))
    context.clients.send(shard, 4)
  },
  async closeBesideHang(context, target) {
    const { run, machines, clients, random } = context
    hang(context, target)
    clients.send(target.shard, random.pick([2, 20]))
    await run.pass(random.between(0, 300))
    await machines.stop(target.machine, true)
    await machines.start(target.id)
  },
  /** The replica's `apply` throws until a snapshot replaces it, which takes longer than most faults last. */
  async damageReplica({ run, system, random }, { machine, shard }) {
    const { damaged } = system.storages.get(machine)!.disturbances
    damaged.add(keyOf(system.partitions[shard]!))
    await run.within(random.pick([0, 8_000]), () => damaged.size === 0, 100)
  },
  /** The disk fails, in a write if one comes. A supervisor then restarts the server. */
  async failDisk({ run, system, machines, clients, random }, { id, machine, shard }) {
    const storage = system.storages.get(machine)!
    storage.isFailing = true
    clients.send(shard, 4)
    if (!(await run.within(300, () => !storage.isFailing))) storage.fail()
    const [cause, reported] = await system.cluster.clock.settle(
      Promise.all([storage.failed, machines.broker(machine).failed]),
    )
    // A displaced process has failed before.
    assert(reported === cause || machines.running(id).length > 1, `the server has failed with ${reported}`)
    await run.pass(random.between(0, random.pick([0, 3_000])))
    await machines.stop(machine, random.chance(0.5))
    await machines.start(id)
  },
}
