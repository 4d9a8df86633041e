import type { FaultContext, Faults } from './fault.ts'

/** Asks for another leader: `preferred` if it is a replica, and otherwise any. */
export function elect({ run, system, random }: FaultContext, shard: number, preferred?: number): void {
  const { replicas, removingReplicas } = system.partitions[shard]!
  const order = random
    .shuffled(replicas.filter((id) => !removingReplicas.includes(id)))
    .toSorted((a, b) => Number(b === preferred) - Number(a === preferred))
  void run.watch(
    system
      .move(shard, order)
      .then(() => system.execute.electLeaders({ election: 'preferred', topicPartitions: null })),
  )
}

/** An operator's reassignments and elections. */
export const moves: Faults = {
  move: ({ run, system, random, someServers }, { shard }) =>
    void run.watch(system.move(shard, random.chance(0.8) ? someServers() : null)),
  elect: (context, { shard }) => elect(context, shard),
  deposeUnnoticed(context, { machine, shard }) {
    context.clients.onlyRead = machine
    context.system.cluster.cutOff(machine)
    elect(context, shard)
  },
  async moveAwayAndBack({ run, system, risk, slow }, { id, machine, shard }) {
    const { replicas } = system.partitions[shard]!
    if (!system.isHealed || risk.cause !== undefined || replicas.length < 3 || !replicas.includes(id)) return
    slow.add(machine)
    const others = replicas.filter((other) => other !== id)
    await run.settle(system.move(shard, others))
    await run.pass(50)
    await run.settle(system.move(shard, [...replicas]))
  },
}
