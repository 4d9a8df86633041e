import { sleep } from '@quorate/base'
import { commandTimeoutMs } from '../../../support/cluster.ts'
import { sessionTimeoutMs } from '../../sharded-system.ts'
import { twinOf } from '../machines.ts'
import type { Faults } from './fault.ts'
import { elect } from './moves.ts'

/** Faults in which a process can take the leaderships of another process of its id for its own. */
export const successors: Faults = {
  /** Metadata disks stall as a server restarts, so that its registration resolves before the images have it. */
  async restartWithLaggingImages(context, { id, machine, shard }) {
    const { run, system, random, machines, clients, risk } = context
    const { cluster } = system
    if (machines.running(id).length > 1) return
    if (random.chance(0.7)) {
      clients.pause(3 * commandTimeoutMs)
      elect(context, shard, id)
      await run.pass(300)
    }
    const isWiped = random.chance(0.7) && risk.take(id, () => machines.isServing(id))
    await machines.stop(machine, false)
    // An empty disk registers only after the old session. Its barrier precedes the write of its label, so that write must outlast it.
    if (isWiped) await run.pass(random.between(0.4, 0.8) * sessionTimeoutMs)
    system.labelling = () => sleep(cluster.clock, random.between(0.3, 0.7) * sessionTimeoutMs)
    await machines.start(id, { isWiped })
    const { store } = cluster.process(machine)
    await run.within(200, () => store.offset >= cluster.process(1).store.offset, 1)
    const stalled = [...system.servers.keys()].filter((other) => other === machine || random.chance(0.75))
    const releases = stalled.map((other) => cluster.stallDisk(other))
    await run.pass(random.between(1, 2) * commandTimeoutMs)
    for (const release of releases) release()
    system.labelling = () => undefined
    clients.pause(0)
  },
  /** An operator replaces a frozen machine by one with an empty or a cloned disk. The first then wakes, and both keep running. */
  async replaceFrozen(context, { id, machine, shard }) {
    const { run, system, random, machines, clients, risk } = context
    if (!risk.take(id, () => machines.isServing(id))) return
    const successor = twinOf(machine)
    const wake = system.cluster.freeze(machine)
    await run.pass(random.between(10, 1_000))
    const disk = system.disks.get(machine)!
    if (random.chance(0.5)) {
      // Whichever registers last outdates the other.
      if (disk.label !== undefined) disk.old = { id: disk.label.directoryId, isEvident: false }
      system.disks.set(successor, structuredClone(disk))
    } else system.disks.delete(successor)
    await system.start(successor, { id })
    // An earlier fault may have cut off that machine.
    system.cluster.reconnect(successor)
    // Within its session the first process could still acknowledge writes, which would make the clone an outdated disk.
    await run.pass(sessionTimeoutMs)
    await run.until('a successor does not register', () => system.machineOf(id) === successor)
    if (random.chance(0.7)) {
      await run.within(1_000, () => system.partitions[shard]!.isr.includes(id))
      clients.pause(random.between(0, 6_000))
      elect(context, shard, id)
    }
    wake()
  },
}
