/** Stores with default options. */
import {
  type Complete,
  connectStore,
  type Definition,
  openStore,
  type Store,
  type StoreClient,
} from '@quorate/store'
import type { World } from '../world.ts'

const peers = { 1: 'node-1:7000', 2: 'node-2:7000', 3: 'node-3:7000' }

export interface Quorum<D extends Definition> {
  /** Nodes 1 to 3. Node 1 leads. */
  readonly voters: readonly [Store<D>, Store<D>, Store<D>]
  /** Opens a node on its directory, on the host `node-ID`. Ids above 3 can join. */
  readonly open: (id: number) => Promise<Store<D>>
  readonly observe: (host?: string) => Promise<Store<D>>
  /** @param only - its one peer @default all voters */
  readonly connect: (only?: keyof typeof peers) => StoreClient<D>
}

export async function openQuorum<D extends Definition>(
  world: World,
  definition: D & Complete<D>,
  options: { readonly history?: 'permanent' } = {},
): Promise<Quorum<D>> {
  const on = (host: string) => ({ ...world.ports(host), transport: world.transport(host), peers })
  const openOn = async (host: string, own: object = {}): Promise<Store<D>> =>
    world.watch(
      await openStore<D>(definition, { ...on(host), ...options, ...own, raft: { metrics: world.metrics } }),
    )
  const open = (id: number): Promise<Store<D>> => {
    const host = `node-${id}`
    return openOn(host, {
      id,
      path: world.path(host),
      ...(id > 3 && { start: 'join', listen: `${host}:7000` }),
    })
  }
  const voters = [await open(1), await open(2), await open(3)] as const
  const [first] = voters
  // Chance decides the first election. A fixed leader keeps that out of the counts.
  while (!(await first.status()).ready) await world.sleep(500)
  await world.sleep(6 * world.setting.roundTripMs)
  if ((await first.status()).role !== 'leader') await first.members.transferLeadership(1)
  await world.sleep(1_000 + 6 * world.setting.roundTripMs)
  await first.barrier()
  return {
    voters,
    open,
    observe: (host = 'observer') => openOn(host),
    connect: (only) =>
      world.own(connectStore<D>(definition, { ...on('client'), ...(only && { peers: [peers[only]] }) })),
  }
}

/** The client of a single voter with permanent history. It is for programs that take minutes, where followers would cost most of the CPU time. */
export async function clientOfOneVoter<D extends Definition>(
  world: World,
  definition: D & Complete<D>,
): Promise<StoreClient<D>> {
  const on = (host: string) => ({
    ...world.ports(host),
    transport: world.transport(host),
    peers: { 1: peers[1] },
  })
  const own = {
    id: 1,
    path: world.path('node-1'),
    history: 'permanent',
    raft: { metrics: world.metrics },
  } as const
  await world.watch(await openStore<D>(definition, { ...on('node-1'), ...own })).barrier()
  return world.own(connectStore<D>(definition, on('client')))
}
