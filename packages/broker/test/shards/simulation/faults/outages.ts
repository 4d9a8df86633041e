import type { FaultContext, Faults, Target } from './fault.ts'

/** The requests of a machine take effect, and it does not learn of that. */
function deafen({ system: { cluster } }: FaultContext, { machine }: Pick<Target, 'machine'>): void {
  for (const id of cluster.controllerIds) cluster.network.block(`controller-${id}`, `broker-${machine}`)
}

/** Failures of processes and links that lose no data. */
export const outages: Faults = {
  kill: ({ machines }, { machine }) => machines.stop(machine, false),
  async restart({ machines, random }, { id, machine }) {
    await machines.stop(machine, random.chance(0.5))
    await machines.start(id)
  },
  cutFromControllers: ({ system }, { machine }) => system.cluster.cutOff(machine),
  cutFromServers: ({ system }, { machine }) => system.isolated.add(machine),
  deafen,
  slowPublisher: ({ slow }, { machine }) => slow.add(machine),
  /** A leader does not learn that a follower has joined the ISR, and then loses that follower. */
  async admitUnnoticed(context, { id, machine, shard }) {
    const { run, system, machines } = context
    const { leader, isr } = system.partitions[shard]!
    const [leading] = machines.running(leader)
    if (id === leader || !isr.includes(id) || leading === undefined) return
    await machines.stop(machine, true)
    await machines.start(id)
    const { store } = system.cluster.process(leading)
    await run.within(1_000, () => store.image.brokers.get(id)?.fenced === false)
    deafen(context, { machine: leading })
    await run.pass(700)
    system.isolated.add(machine)
    await run.pass(500)
  },
  failOver: ({ system: { cluster } }) => cluster.controllerIds.length > 1 && cluster.failOver(),
  suspend({ system, machines, random }, { machine, shard }) {
    const broker = machines.broker(machine)
    const partition = system.partitions[shard]!
    void broker.suspend(partition)
    system.cluster.clock.setTimer(random.pick([0, 100, 2_000]), () => broker.resume(partition))
  },
}
