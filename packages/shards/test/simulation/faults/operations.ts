import type { Faults } from '../../../../broker/test/shards/simulation/faults/fault.ts'
import { type Context, ids } from '../context.ts'

const maxShards = 4

/** What operators and the controllers do beside the load. */
export const operations: Faults<Context> = {
  exportShard: ({ run, clients, random }) => void run.watch(clients.backUp(random.pick(clients.shards))),
  async importIntoNewShard({ run, system, clients, random, someServers }) {
    const target = system.partitions.length
    if (target === maxShards) return
    const topic = { name: system.topicName, count: target + 1, assignments: [{ brokerIds: someServers() }] }
    await run.settle(system.execute.createPartitions({ topics: [topic] }))
    if (system.partitions.length > target) void run.watch(clients.backUp(random.pick(clients.shards), target))
  },
  async killController({ run, system: { cluster }, random }) {
    const id = cluster.active
    if (id === undefined) return
    await cluster.kill(id)
    await run.pass(random.between(0, 1_000))
    await cluster.start(id)
    await run.until('the controllers elect no leader', () => cluster.active !== undefined)
    // The simulation reads the metadata from the controllers' images.
    await run.settle(cluster.process(id).store.barrier())
  },
  async crashAll({ run, system, machines, random }) {
    // Of two processes of one id, only the later survives a crash.
    for (const [machine, { broker }] of system.servers)
      if (machines.running(broker.id).length > 1 && system.machineOf(broker.id) !== machine)
        await machines.stop(machine, false)
    await system.kill(...system.servers.keys())
    await run.pass(random.between(0, random.pick([0, 3_000])))
    for (const id of random.shuffled(ids)) if (random.chance(0.85)) await machines.start(id)
  },
}
