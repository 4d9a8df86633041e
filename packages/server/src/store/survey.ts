import { errorCode, sleep } from '@quorate/base'
import type { StoreClient, StoreStatus } from '@quorate/store'
import { clusterProblems, type NodeProblem } from '@quorate/store/internal'
import type { Address } from '@quorate/transport'
import type { Waiting } from '../admin/waiting.ts'
import { ServerError } from '../errors.ts'

/** What one address has responded. */
interface NodeReport {
  readonly address: Address
  readonly status?: StoreStatus
  readonly error?: { readonly code: string; readonly message: string }
}

/** The status of every node of a store. */
export interface Survey {
  readonly mayStopOne: boolean
  readonly nodes: readonly NodeReport[]
}

type Client = Pick<StoreClient<{}>, 'status'>

const pollMs = 500

/**
 * Asks each of `addresses`, which relay the status of the other members. It asks a member itself only if none has relayed its status.
 *
 * @throws what `client.status` throws, if none responds
 */
export async function survey(client: Client, addresses: readonly Address[]): Promise<Survey> {
  const failures: unknown[] = []
  const ask = (address: Address): Promise<NodeReport> =>
    client.status(address).then(
      (status) => ({ address, status }),
      (error: unknown) => {
        failures.push(error)
        return { address, error: { code: errorCode(error) ?? 'INTERNAL', message: (error as Error).message } }
      },
    )
  const given = await Promise.all([...new Set(addresses)].map(ask))
  const statuses = given.flatMap(({ status }) => status ?? [])
  // A refusal says more than a node that is down.
  if (statuses.length === 0)
    throw (
      failures.find((error) => errorCode(error) !== 'STORE_UNREACHABLE' || (error as Error).cause) ??
      failures[0]
    )
  const others = new Map<Address, StoreStatus | undefined>()
  for (const { members, spareVoters } of statuses)
    for (const { id, address, offset, status } of members) {
      const isNew = address !== undefined && statuses.every(({ nodeId }) => nodeId !== id)
      if (isNew && offset !== undefined && !addresses.includes(address) && others.get(address) === undefined)
        others.set(address, status && { ...status, members, spareVoters: spareVoters! })
    }
  const more = Array.from(others, async ([address, status]) => (status ? { address, status } : ask(address)))
  const nodes = [...given, ...(await Promise.all(more))]
  return { mayStopOne: mayStopOne(nodes), nodes }
}

/** The status that knows the members best: the leader's, or else any. */
export function bestStatus(nodes: readonly NodeReport[]): StoreStatus {
  const statuses = nodes.flatMap(({ status }) => status ?? [])
  return statuses.find(({ role }) => role === 'leader') ?? statuses[0]!
}

/** The problems of all nodes. */
export function problemsIn(nodes: readonly NodeReport[]): NodeProblem[] {
  return clusterProblems(nodes.flatMap(({ status }) => status ?? []))
}

/** On a quorum, all working voters have to agree, because each may have seen a fault that the others have not heard of yet. A log backend has only the given nodes. */
function mayStopOne(nodes: readonly NodeReport[]): boolean {
  const statuses = nodes.flatMap(({ status }) => status ?? [])
  if (statuses[0]!.spareVoters === undefined)
    return (
      nodes.every(({ status }) => status?.ready === true) &&
      new Set(statuses.map(({ nodeId }) => nodeId)).size > 1
    )
  const working = statuses.filter(({ role, ready }) => role === 'leader' || (role === 'follower' && ready))
  return (working.length > 0 ? working : statuses).every(({ spareVoters = 0 }) => spareVoters > 0)
}

/**
 * Repeats {@link survey} until one more node may stop.
 *
 * @throws NO_SPARE_NODE; a refusal of the client, at once
 */
export async function untilSpare(
  client: Client,
  addresses: readonly Address[],
  timeoutMs: number,
  waiting: Waiting,
): Promise<Survey> {
  const { clock, signal, report } = waiting
  for (const dueMs = clock.now() + timeoutMs; ; await sleep(clock, pollMs, signal)) {
    const found = await survey(client, addresses).catch((error: unknown) => {
      const isDown = errorCode(error) === 'STORE_UNREACHABLE' && (error as Error).cause === undefined
      if (!isDown) throw error
    })
    if (found?.mayStopOne === true) return found
    const [why, isFinal] = found === undefined ? ['no node responds', false] : obstacleIn(found)
    if (isFinal || clock.now() >= dueMs)
      throw new ServerError(
        'NO_SPARE_NODE',
        `no node may stop: ${why}`,
        'Do not stop a node unless the service may pause; see quorate store status',
      )
    report(`waiting: ${why}`)
  }
}

/** The problems that keep a ready voter from counting. */
const voterFaults: ReadonlySet<string> = new Set([
  'STORE_CERTIFICATE_EXPIRED',
  'STORE_CLUSTER_SPLIT',
  'STORE_DISK_STALLED',
  'STORE_EVENT_LOOP_BLOCKED',
  'STORE_NODE_BEHIND',
  'STORE_NODE_FLAPPING',
  'STORE_VOTER_AWAY',
])

function obstacleIn({ nodes }: Survey): readonly [why: string, isFinal: boolean] {
  const { members, spareVoters } = bestStatus(nodes)
  const voters = members.filter(({ isVoter }) => isVoter)
  if (spareVoters !== undefined && voters.length < 3)
    // More voters may be about to join, unless the store has no peers.
    return [
      `a majority needs all of its ${voters.length} voters`,
      voters.length === 1 && voters[0]!.address === undefined,
    ]
  const late =
    spareVoters === undefined
      ? nodes.filter(({ status }) => status?.ready !== true).map(({ address }) => address)
      : voters.filter(({ ready }) => ready !== true).map(({ id }) => `node ${id}`)
  if (late.length > 0) return [`${late.join(' and ')} ${late.length > 1 ? 'are' : 'is'} not ready`, false]
  if (spareVoters === undefined) return ['--bootstrap names only one process', true]
  const first = problemsIn(nodes).find(({ code }) => voterFaults.has(code))
  return [
    first?.message ?? 'the voters have not all been ready and in contact with each other for some seconds',
    false,
  ]
}
