import { once } from 'node:events'
import { join } from 'node:path'
import { freeAddresses, type Loadable, loadableBy, startPeer } from './go-peer.ts'

/** Starts three voters of the built program as three processes. The leader runs the loads, and proposes to itself. */
export async function startHashicorpRaft(binary: string, directory: string): Promise<Loadable> {
  const addresses = (await freeAddresses(3)).join(',')
  const voters = [0, 1, 2].map((index) =>
    startPeer(binary, { index, directory: join(directory, String(index)), addresses }),
  )
  // The first line says that the voter leads.
  const leader = await Promise.race(voters.map((voter) => once(voter.stdout, 'data').then(() => voter)))
  return loadableBy(leader, voters)
}
