import { type Cancel, type Clock, type Logger, sleep } from '@quorate/base'
import type { BrokerStateName } from '@quorate/broker'
import type { Controller } from '@quorate/controller'
import type { QuorumView, Store } from '@quorate/store'

/** The parts of a node that determine its readiness. */
export interface NodeParts {
  readonly store: Pick<Store<Controller>, 'barrier' | 'members'>
  /** Present with the role controller: resolves when it is registered. */
  readonly introduced: Promise<void> | undefined
  /** Present with the role broker. */
  readonly broker: BrokerPart | undefined
  /** The controllers in this node's configuration. */
  readonly controllerIds: readonly number[]
  readonly clock: Clock
  readonly logger: Logger
}

/** The part of a broker that readiness depends on. */
interface BrokerPart {
  readonly state: BrokerStateName
  readonly brokerEpoch: number | undefined
  ready(options: { readonly signal: AbortSignal }): Promise<void>
}

/** Milliseconds until the first warning: enough for an election and a registration. The interval then doubles. */
const firstReportMs = 3_000
const longestReportMs = 60_000

/** Milliseconds between attempts to reach the quorum. */
const retryMs = 100

/**
 * Resolves when a controller is a registered voter that has caught up, and a broker is unfenced. Until then it logs what is missing,
 * first after 3 seconds and then at growing intervals of up to a minute.
 *
 * @throws the signal's reason, or what `introduced` and `ready` of the broker throw
 */
export async function untilReady(node: NodeParts, signal: AbortSignal): Promise<void> {
  const { broker, controllerIds, introduced, logger, store } = node
  const stopReporting = reportWhatIsMissing(node)
  try {
    if (introduced !== undefined) {
      await untilInQuorum(node, signal)
      await introduced
    }
    await broker?.ready({ signal })
  } finally {
    stopReporting()
  }
  const difference = differenceOfVoters(controllerIds, store.members.view())
  if (difference !== undefined) logger.warn({}, difference)
}

/** Why a node is not ready. Returns `undefined` if there is no leader, because Raft logs the reason for that. */
export function whatIsMissing(
  isController: boolean,
  quorum: Pick<QuorumView, 'directoryId' | 'leaderId' | 'members' | 'nodeId'>,
  broker: Pick<BrokerPart, 'brokerEpoch' | 'state'> | undefined,
): string | undefined {
  const { leaderId } = quorum
  if (leaderId === undefined) return undefined
  if (isController && !isVoter(quorum)) return whyNoVoter(quorum)
  if (broker === undefined || broker.state === 'running') {
    return `controller ${leaderId} has not confirmed that it is the active controller`
  }
  if (broker.brokerEpoch === undefined) return 'the active controller has not registered this broker'
  return broker.state === 'starting'
    ? 'this broker is still catching up with the metadata log'
    : 'the active controller has not unfenced this broker'
}

function whyNoVoter({
  directoryId,
  members,
  nodeId,
}: Pick<QuorumView, 'directoryId' | 'members' | 'nodeId'>): string {
  const voters = members.filter(({ isVoter: votes }) => votes)
  const { address = 'HOST:PORT' } = members.find(({ id }) => id === nodeId) ?? {}
  const command = `quorate quorum add-voter ${nodeId} ${address}`
  const before = voters.find(({ id }) => id === nodeId)?.directoryId
  return before === undefined
    ? `this controller does not vote: the voters are ${voters.map(({ id }) => id).join(', ')}. To make it a voter: ${command}`
    : `this controller does not vote: voter ${nodeId} has the directory ${before}, and this node ${directoryId}. If the other disk is lost: ${command}`
}

/** A warning if the voters differ from the configured controllers. The log takes precedence, which the operator may not expect. */
export function differenceOfVoters(
  controllerIds: readonly number[],
  { members }: Pick<QuorumView, 'members'>,
): string | undefined {
  const voters = members.filter((member) => member.isVoter).map(({ id }) => id)
  const given = controllerIds.toSorted((a, b) => a - b)
  if (voters.length === 0 || String(voters) === String(given)) return undefined
  return `the voters are ${voters.join(', ')}, but this node is configured with the controllers ${given.join(', ')}: correct "controllers", or add and remove voters`
}

/** Resolves when the node has applied everything that was committed before the call. @throws the signal's reason */
export async function untilCurrent(
  { clock, store }: Pick<NodeParts, 'clock' | 'store'>,
  signal: AbortSignal,
): Promise<void> {
  while (!(await hasReadCommitted(store, signal))) await sleep(clock, retryMs, signal)
}

async function untilInQuorum({ clock, store }: NodeParts, signal: AbortSignal): Promise<void> {
  while (!((await hasReadCommitted(store, signal)) && isVoter(store.members.view())))
    await sleep(clock, retryMs, signal)
}

function isVoter({ directoryId, members, nodeId }: Pick<QuorumView, 'directoryId' | 'members' | 'nodeId'>) {
  return members.some((own) => own.id === nodeId && own.directoryId === directoryId && own.isVoter)
}

async function hasReadCommitted(store: NodeParts['store'], signal: AbortSignal): Promise<boolean> {
  try {
    await store.barrier({ signal })
    return true
  } catch {
    signal.throwIfAborted()
    return false
  }
}

function reportWhatIsMissing({ broker, clock, introduced, logger, store }: NodeParts): Cancel {
  let cancel: Cancel
  const schedule = (delayMs: number): void => {
    cancel = clock.setTimer(delayMs, () => {
      const missing = whatIsMissing(introduced !== undefined, store.members.view(), broker)
      if (missing !== undefined) logger.warn({}, `not ready: ${missing}`)
      schedule(Math.min(2 * delayMs, longestReportMs))
    })
  }
  schedule(firstReportMs)
  return () => cancel()
}
