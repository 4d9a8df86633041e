import assert from 'node:assert/strict'
import { errorCode } from '@quorate/base'
import type { Counters } from '../../counters.ts'
import type { FaultContext, Faults } from './fault.ts'

/** A running server erases one replica. */
export const erasures: Faults<FaultContext<Counters>> = {
  erase({ run, system, machines, risk }, { id, machine, shard }) {
    let isErased = false
    if (!risk.take(id, () => isErased)) return
    const broker = machines.broker(machine)
    const partition = system.partitions[shard]!
    // A write on a hung disk still uses the replica, which must not be erased until that has ended.
    const suspend = (): Promise<void> =>
      broker.suspend(partition, { hasLostData: true }).catch((error: unknown) => {
        if (errorCode(error) !== 'BROKER_SHARD_BUSY' || !system.hasHung(machine)) throw error
        return suspend()
      })
    const erased = suspend().then(() => {
      system.disks.get(machine)!.counters.delete(shard)
      broker.resume(partition)
      isErased = true
    })
    void run.watch(erased)
  },
}

/** Losses of one server's disk. */
export const losses: Faults = {
  async loseDisk({ machines, risk }, { id, machine }) {
    if (!risk.take(id, () => machines.isServing(id))) return
    await machines.stop(machine, false)
    await machines.start(id, { isWiped: true })
  },
  /** An operator unregisters a server, and starts its disk under another id by mistake. */
  async misplaceDisk({ run, system, machines, risk }, { id, machine }) {
    // The controller does not trust the data of a server that has been unregistered.
    if (!risk.take(id, () => machines.isServing(id))) return
    await machines.stop(machine, false)
    await run.settle(system.cluster.process(1).store.attempt.unregisterBroker({ brokerId: id }))
    system.disks.set(19, system.disks.get(machine)!)
    const isRefused = await system.start(19).then(
      () => false,
      (error: unknown) => errorCode(error) === 'BROKER_STORAGE_MISMATCH',
    )
    assert(isRefused, 'a server has opened the disk of another')
  },
}
