import { raceSignal } from '@quorate/base/internal'
import { type Controller, controller } from '@quorate/controller'
import { openStore, Refusal, type Store } from '@quorate/store'
import type { ClusterAccess } from './cluster-access.ts'
import type { ClusterClient } from './pages.ts'

/**
 * Follows the metadata of a cluster as an anonymous in-memory observer. Resolves once it has caught up.
 *
 * @throws STORE_NOT_AUTHORIZED, STORE_UNREACHABLE, STORE_NO_LEADER, or the signal's reason
 */
export async function followCluster(
  client: Pick<ClusterClient, 'view' | 'execute'> & { readonly access: ClusterAccess },
  signal: AbortSignal,
): Promise<Store<Controller>> {
  const { clusterId, members } = await client.view()
  if (client.access.transport !== undefined) await raceSignal(assertMayFetch(client), signal)
  const voters = members.flatMap(({ id, address, isVoter }) =>
    isVoter && address !== undefined ? [[id, address] as const] : [],
  )
  const peers = Object.fromEntries(voters)
  const store = await openStore(controller, { clusterId, peers, ...client.access })
  try {
    await store.barrier({ signal })
    return store
  } catch (error) {
    await store.close()
    throw error
  }
}

/**
 * An observer retries a refused fetch forever, which looks like a missing leader. This request needs the same permission,
 * clusterAction, and cannot change anything: it names no partitions.
 */
async function assertMayFetch({ execute }: Pick<ClusterClient, 'execute'>): Promise<void> {
  try {
    await execute.alterPartition({ brokerId: 0, brokerEpoch: 0, topics: [] })
  } catch (error) {
    if (!(error instanceof Refusal)) throw error
  }
}
