import { type Clock, errorCode, type Logger, sleep } from '@quorate/base'
import { limitRepeats } from '@quorate/base/internal'
import type { NodeId, RaftNode } from '@quorate/raft'
import type { Address } from '@quorate/transport'
import { decodeView, encodeViewQuestion } from '../../protocol/messages/view-message.ts'
import { votes } from '../../protocol/quorum-view.ts'

/** Dependencies of {@link checkPeers}. */
export interface CheckPeersOptions {
  readonly raft: RaftNode
  /** The `peers` option. */
  readonly peers: Readonly<Record<NodeId, Address>>
  readonly ask: (to: NodeId, request: Uint8Array) => Promise<Uint8Array>
  /** The node requests its promotion to voter by itself. */
  readonly joinsAutomatically: boolean
  readonly intervalMs: number
  /** Ends the message of a split while this node is an observer that `peers` does not list. */
  readonly advice?: () => string | undefined
  /** Gets the message for each peer that belongs to another quorum, for as long as it does. */
  readonly splits: Map<NodeId, string>
  readonly clock: Clock
  readonly logger: Logger
  readonly signal: AbortSignal
}

/**
 * Reports two mistakes that leave a cluster working but unsafe: this node is listed in `peers` and is not a voter, or a listed
 * peer belongs to another quorum.
 *
 * @returns when every check has had a result, or `signal` has aborted
 */
export async function checkPeers(given: CheckPeersOptions): Promise<void> {
  const options = { ...given, logger: limitRepeats(given.logger, given.clock) }
  const { raft, peers, joinsAutomatically, intervalMs, clock, signal } = options
  const others = Object.keys(peers)
    .map(Number)
    .filter((id) => id !== raft.id)
  let checks = others.map((id) => () => checkQuorum(id, options))
  if (!joinsAutomatically) checks.push(() => checkVoter(options))
  while (checks.length > 0) {
    await sleep(clock, intervalMs, signal).catch(() => undefined)
    if (signal.aborted) return
    // A peer that is down, or a quorum without a leader, is checked again.
    const isFinal = (error: unknown): boolean => errorCode(error) === 'RPC_NOT_AUTHORIZED'
    const isDone = await Promise.all(checks.map((check) => check().catch(isFinal)))
    checks = checks.filter((_, index) => !isDone[index])
  }
}

/**
 * For a node that `peers` does not list: while it has no leader, reports peers of another quorum. An observer that has outlived a
 * restore would otherwise serve its old state in silence.
 */
export async function watchPeers(given: CheckPeersOptions): Promise<void> {
  const options = { ...given, logger: limitRepeats(given.logger, given.clock) }
  const { raft, peers, intervalMs, clock, signal } = options
  for (;;) {
    await sleep(clock, intervalMs, signal).catch(() => undefined)
    if (signal.aborted) return
    // A peer that is down is checked again.
    if (raft.status().leaderId !== undefined) options.splits.clear()
    else await Promise.allSettled(Object.keys(peers).map((id) => checkQuorum(Number(id), options)))
  }
}

/** The message of STORE_NOT_A_VOTER. */
export function notAVoter(id: NodeId): string {
  return (
    `node ${id} is listed in \`peers\` but is not a voter on this directory, so it adds no fault tolerance. ` +
    'Call `members.join()`, run `quorate quorum add-voter`, or, if this directory has never voted, open it with `autoJoin: true`. If it was removed on purpose, take it out of `peers`'
  )
}

async function checkVoter({ raft, logger, signal }: CheckPeersOptions): Promise<boolean> {
  // The local log names the current voters only once it has caught up.
  await raft.read({ signal })
  if (!votes(raft.status())) logger.warn({ code: 'STORE_NOT_A_VOTER', nodeId: raft.id }, notAVoter(raft.id))
  return true
}

async function checkQuorum(
  peer: NodeId,
  { raft, peers, ask, splits, logger, advice }: CheckPeersOptions,
): Promise<boolean> {
  const own = raft.status().quorumId
  if (own === undefined) return false
  const { quorumId } = decodeView(await ask(peer, encodeViewQuestion()))
  if (quorumId === undefined || quorumId === own) splits.delete(peer)
  if (quorumId === undefined) return false
  if (quorumId === own) return true
  const ending = advice?.()
  const message =
    `the cluster is split: node ${raft.id} belongs to quorum ${own} and node ${peer} (${peers[peer]}) to quorum ${quorumId}. ` +
    "Both may accept writes. Keep one side, and reopen the other nodes on empty directories with `start: 'join'`" +
    (ending === undefined ? '' : `. ${ending}`)
  splits.set(peer, message)
  logger.error(
    { code: 'STORE_CLUSTER_SPLIT', nodeId: raft.id, peer, quorumId: own, peerQuorumId: quorumId },
    message,
  )
  return false
}
