import { type Clock, errorCode, sleep } from '@quorate/base'
import type { RaftNode } from '@quorate/raft'
import { StoreError } from '../../errors.ts'

/** What the start of a node waits for. */
export interface ReplayOptions {
  /** Resolves when this node leads, and has therefore applied its whole log. */
  readonly leads: Promise<void>
  /** False for a node without a network, which must be the only voter. */
  readonly hasPeers: boolean
  /** Whether it has the address of another node. */
  readonly knowsOthers: boolean
  readonly clock: Clock
  /** Milliseconds that a sole voter with peers waits for its own election. */
  readonly timeoutMs: number
}

const pollMs = 10

/**
 * Resolves when the state machine has everything that this node knows to be committed without asking another node.
 *
 * @throws the error that stopped the node; STORE_DIRECTORY_INVALID if a node that is alone can never lead
 */
export async function replay(raft: RaftNode, options: ReplayOptions): Promise<void> {
  const stop = new AbortController()
  const failed = raft.failed.then((error) => Promise.reject(error))
  const replayed = options.hasPeers
    ? replayMember(raft, options, stop.signal)
    : Promise.race([options.leads, assertAlone(raft, options.clock, stop.signal).then(() => failed)])
  try {
    await Promise.race([failed, replayed])
  } catch (error) {
    // `failed` has the cause.
    throw errorCode(error) === 'RAFT_FAILED' ? await raft.failed : error
  } finally {
    stop.abort()
  }
}

async function replayMember(
  raft: RaftNode,
  { leads, knowsOthers, clock, timeoutMs }: ReplayOptions,
  signal: AbortSignal,
): Promise<void> {
  const { isSkipping, highWatermark } = raft.status()
  // A node that stopped while it was joining has no state until the leader names a snapshot.
  if (isSkipping === true) return
  await raft.applied(highWatermark)
  if (!knowsOthers) assertOwnDirectory(raft)
  const { voters, directoryId, appliedOffset, endOffset } = raft.status()
  const isSoleVoter = voters.length === 1 && voters[0]?.directoryId === directoryId
  if (isSoleVoter && appliedOffset < endOffset) await Promise.race([leads, sleep(clock, timeoutMs, signal)])
}

/** Resolves when the node has loaded its voters, and is the only one. */
async function assertAlone(raft: RaftNode, clock: Clock, signal: AbortSignal): Promise<void> {
  await raft.applied(raft.status().highWatermark, { signal })
  while (raft.status().voters.length === 0) await sleep(clock, pollMs, signal)
  if (raft.status().voters.some(({ id }) => id !== raft.id)) throw ofQuorum()
  assertOwnDirectory(raft)
}

/** The error for a directory that cannot be opened alone. */
export function ofQuorum(): StoreError {
  const message = 'this directory belongs to a member of a quorum: open it with `id` and `peers`'
  return new StoreError('STORE_DIRECTORY_INVALID', message)
}

/** A sole voter that has another directory id than its log would never get a leader. */
function assertOwnDirectory(raft: RaftNode): void {
  const { voters, directoryId } = raft.status()
  const [{ id, directoryId: expected = directoryId } = {}] = voters
  if (voters.length > 1 || id !== raft.id || expected === directoryId) return
  const message =
    `store.json has the directoryId "${directoryId}", but the only voter in the log has "${expected}": ` +
    'correct the file, or restore a backup with restoreStore'
  throw new StoreError('STORE_DIRECTORY_INVALID', message, { directoryId, expected })
}
