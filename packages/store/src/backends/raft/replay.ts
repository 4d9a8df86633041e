import { type Clock, sleep } from '@quorate/base'
import type { RaftNode } from '@quorate/raft'
import { StoreError } from '../../errors.ts'

/** What the start of a node waits for. */
export interface ReplayOptions {
  /** Resolves when this node leads, and has therefore applied its whole log. */
  readonly leads: Promise<void>
  /** False for a node without a network, which must be the only voter. */
  readonly hasPeers: boolean
  readonly clock: Clock
  /** Milliseconds that a sole voter with peers waits for its own election. */
  readonly timeoutMs: number
}

/**
 * Resolves when the state machine has everything that this node knows to be committed without asking another node.
 *
 * @throws the error that stopped the node; STORE_DIRECTORY_INVALID if a node without peers finds other voters in its log
 */
export async function replay(raft: RaftNode, options: ReplayOptions): Promise<void> {
  const stop = new AbortController()
  const failed = raft.failed.then((error) => Promise.reject(error))
  const replayed = options.hasPeers
    ? replayMember(raft, options, stop.signal)
    : Promise.race([options.leads, assertAlone(raft, stop.signal).then(() => failed)])
  try {
    // `failed` settles first, with the cause rather than RAFT_FAILED.
    await Promise.race([failed, replayed])
  } finally {
    stop.abort()
  }
}

async function replayMember(
  raft: RaftNode,
  { leads, clock, timeoutMs }: ReplayOptions,
  signal: AbortSignal,
): Promise<void> {
  const { isSkipping, highWatermark } = raft.status()
  // A node that stopped while it was joining has no state until the leader names a snapshot.
  if (isSkipping === true) return
  await raft.applied(highWatermark)
  const { voters, directoryId, appliedOffset, endOffset } = raft.status()
  const isSoleVoter = voters.length === 1 && voters[0]?.directoryId === directoryId
  if (isSoleVoter && appliedOffset < endOffset) await Promise.race([leads, sleep(clock, timeoutMs, signal)])
}

/** Watches the voters until the node stops or `signal` aborts. */
async function assertAlone(raft: RaftNode, signal: AbortSignal): Promise<void> {
  for await (const _ of raft.roles({ signal })) {
    if (raft.status().voters.length <= 1) continue
    const message = 'this directory belongs to a member of a quorum: open it with `id` and `peers`'
    throw new StoreError('STORE_DIRECTORY_INVALID', message)
  }
}
