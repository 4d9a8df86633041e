import assert from 'node:assert/strict'
import type { Faults, Target } from '../../../../broker/test/shards/simulation/faults/fault.ts'
import { endHangLater } from '../../../../broker/test/shards/simulation/faults/hangs.ts'
import { keyOf } from '../../../src/format/keys.ts'
import { type Context, ids } from '../context.ts'

const dayMs = 86_400_000

/** A supervisor restarts the server. */
async function restart({ run, machines, random }: Context, { id, machine }: Target): Promise<void> {
  await run.pass(random.between(0, random.pick([0, 3_000])))
  await machines.stop(machine, random.chance(0.5))
  await machines.start(id)
}

/** They replace the faults of the same name, because the built-in storage has no passing errors. */
export const tableFaults: Faults<Context> = {
  async failDisk(context, target) {
    const { run, system, machines, clients, random } = context
    const database = system.databases.get(target.machine)!
    database.failing = random.pick(['before', 'after'] as const)
    clients.send(target.shard, 4)
    const hasFailed = await run.within(300, () => database.failing === undefined)
    database.failing = undefined
    if (hasFailed) {
      const error = await system.cluster.clock.settle(machines.broker(target.machine).failed)
      // A displaced process has failed before.
      assert(/LevelDB/.test(error.message) || machines.running(target.id).length > 1, `failed with ${error}`)
    }
    await restart(context, target)
  },
  /** All replicas of a server share one queue of writes. Sometimes a second disk hangs too. */
  hangDisk(context, { machine, shard }) {
    const { system, clients, random } = context
    for (const one of random.chance(0.8) ? [machine] : [machine, random.pick([...system.servers.keys()])])
      endHangLater(context, system.databases.get(one)!.hang(random.pick(['before', 'after'] as const)))
    clients.send(shard, 4)
  },
  /** A group has been sent when the leader's write of it fails, although the next write would succeed. */
  async damageReplica(context, target) {
    const { run, system, clients } = context
    const { damaged } = system.storages.get(target.machine)!.disturbances
    damaged.add(keyOf(system.partitions[target.shard]!))
    void clients.write(target.shard)
    await run.pass(60)
    damaged.clear()
    clients.send(target.shard, 4)
    await run.pass(300)
    await restart(context, target)
  },
  /** A leader has sent a group, and dies before its own write of it, or just after. */
  async crashDuringSync({ run, system, machines, clients, random }, { id, machine, shard }) {
    system.storages.get(machine)!.disturbances.hang(keyOf(system.partitions[shard]!), 'apply')
    clients.send(shard, 4)
    await run.pass(random.between(10, 100))
    await machines.stop(machine, false)
    await machines.start(id)
  },
  /** The clients' next requests arrive long after their connections were reset. */
  async delayAttempts({ run, system, clients, random }, { shard }) {
    system.wires.stragglers = random.pick([1, 2, 6])
    for (let count = 0; count < 3; count++) void clients.write(shard)
    await run.pass(100)
    // The receipts expire before those requests arrive.
    if (random.chance(0.5)) system.clocks.advanceAll(100_000)
    clients.send(shard, 4)
  },
  wrongClock({ system, random }, { machine }) {
    const end = random.chance(0.5) ? machine : `client-${random.upTo(3)}`
    system.clocks.set(end, random.pick([-dayMs, -70_000, 0, 70_000, dayMs]))
  },
  lowDisks({ system, random }, { machine }) {
    for (const one of random.chance(0.7) ? [machine] : ids)
      Object.assign(system.databases.get(one) ?? {}, { isLow: true })
  },
}
