import { type Clock, type Logger, sleep } from '@quorate/base'
import { limitRepeats, raceSignal } from '@quorate/base/internal'
import { controller } from '@quorate/controller'
import { connectStore, type NodeView } from '@quorate/store'
import type { Address } from '@quorate/transport'
import { RefusedError, ServerError } from '../errors.ts'
import type { NodeOptions } from './options.ts'

const requestTimeoutMs = 2_000
const retryMs = 250

/**
 * Asks the nodes at `addresses` for the voters, and repeats that until one of them responds.
 *
 * @throws BOOTSTRAP_UNREACHABLE after `initialRegistrationTimeoutMs`, INCONSISTENT_CLUSTER_ID, or the signal's reason
 */
export async function findControllers(
  addresses: readonly Address[],
  { id, clusterId, transport, credentials, signal, initialRegistrationTimeoutMs = 60_000 }: NodeOptions,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): Promise<Readonly<Record<number, Address>>> {
  await using client = connectStore(controller, {
    peers: addresses,
    clock,
    commandTimeoutMs: requestTimeoutMs,
    ...(transport && { transport }),
    ...(credentials && { credentials }),
  })
  const limited = limitRepeats(logger, clock)
  for (const deadline = clock.now() + initialRegistrationTimeoutMs; ; await sleep(clock, retryMs, signal)) {
    const results = await raceSignal(
      Promise.allSettled(addresses.map((address) => client.view(address))),
      signal,
    )
    const views = results.map((result) => (result.status === 'fulfilled' ? result.value : undefined))
    const foreign = views.findIndex((view) => view !== undefined && view.clusterId !== clusterId)
    if (foreign >= 0)
      throw new RefusedError(
        'INCONSISTENT_CLUSTER_ID',
        `${addresses[foreign]} belongs to another cluster than ${clusterId}`,
      )
    const voters = votersOf(views, addresses)
    if (id in voters)
      throw new ServerError(
        'CONFIG_INVALID',
        `node ${id} is a controller of this cluster`,
        'Give this broker another node ID',
      )
    if (Object.keys(voters).length > 0) return voters
    const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason as Error] : []))
    const problem = `no controller has responded at ${addresses.join(', ')}: ${errors[0]?.message ?? 'the quorum has no voters yet'}`
    if (clock.now() >= deadline)
      throw new ServerError(
        'BOOTSTRAP_UNREACHABLE',
        problem,
        'Start the controllers, or correct their addresses',
        { cause: errors[0] },
      )
    limited.warn({}, problem)
  }
}

/** The view of the latest term names the voters. An address that has just worked is better than the one in a view, which may be `localhost`. */
function votersOf(
  views: readonly (NodeView | undefined)[],
  addresses: readonly Address[],
): Record<number, Address> {
  const [latest] = views.filter((view) => view !== undefined).toSorted((a, b) => b.term - a.term)
  return Object.fromEntries(
    (latest?.members ?? []).flatMap(({ id, address, isVoter }) => {
      const reached = addresses[views.findIndex((view) => view?.nodeId === id)] ?? address
      return isVoter && reached !== undefined ? [[id, reached]] : []
    }),
  )
}
