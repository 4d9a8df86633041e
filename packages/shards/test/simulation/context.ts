import type { FaultContext } from '../../../broker/test/shards/simulation/faults/fault.ts'
import { restoreMinimum } from '../../../broker/test/shards/simulation/faults/minimum.ts'
import { ids } from '../../../broker/test/shards/simulation/machines.ts'
import type { Clients } from './clients.ts'
import type { Disk } from './disk.ts'
import type { Profile } from './profile.ts'
import type { Lists } from './system.ts'

export { ids }

/** The parts of one seed. */
export interface Context extends FaultContext<Lists> {
  readonly clients: Clients
  readonly profile: Profile
  readonly counts: Readonly<Record<string, number>>
  /** An earlier copy of each machine's disk. */
  readonly oldDisks: Map<number, Disk>
}

/** Ends the faults of processes, links and single replicas, except that a displaced process keeps running. */
export async function repair(context: Context): Promise<void> {
  const { system, machines, clients, slow, profile } = context
  system.cluster.network.heal()
  system.isolated.clear()
  system.firewall.clear()
  slow.clear()
  for (const { disturbances } of system.storages.values()) disturbances.repair()
  for (const database of system.databases.values()) {
    database.isLow = false
    database.release()
  }
  clients.onlyRead = undefined
  if (profile.minimum === 2) await restoreMinimum(context)
  for (const id of ids) await machines.start(id)
}
