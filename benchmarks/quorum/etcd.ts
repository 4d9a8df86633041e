import { once } from 'node:events'
import { join } from 'node:path'
import { freeAddresses, type Loadable, loadableBy, startPeer } from './go-peer.ts'

/** Starts three members of the built program, and its client as a fourth process. */
export async function startEtcd(binary: string, directory: string): Promise<Loadable> {
  const clients = (await freeAddresses(3)).join(',')
  const peers = (await freeAddresses(3)).join(',')
  const members = [0, 1, 2].map((index) =>
    startPeer(binary, { index, directory: join(directory, String(index)), clients, peers }),
  )
  // The first line says that the member takes requests.
  await Promise.all(members.map((member) => once(member.stdout, 'data')))
  const client = startPeer(binary, { clients })
  return loadableBy(client, [client, ...members])
}
