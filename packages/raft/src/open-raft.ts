import { checkOptions, type RaftOptions } from './options.ts'
import { RaftDriver } from './driver/raft-driver.ts'
import type { RaftNode } from './raft-node.ts'

/**
 * Starts a Raft node on its log. The node replays the committed records, then votes, follows or leads. With `snapshots`, the
 * state machine first loads the newest one.
 *
 * @throws RAFT_OPTIONS_INVALID, RAFT_SNAPSHOT_MISSING (the log starts after the end of every snapshot)
 * @example
 * ```ts
 * import { openRaft } from '@quorate/raft'
 * import { memoryQuorum } from '@quorate/raft/testing'
 *
 * const quorum = memoryQuorum() // logs and a network in memory, for three voters
 * const stateMachine = { apply: console.log, leadership: () => undefined }
 * const nodes = [1, 2, 3].map((id) => openRaft({ ...quorum.node(id), stateMachine }))
 * for await (const { leaderId } of nodes[0]!.roles()) if (leaderId !== undefined) break
 * const leader = nodes.find(({ id }) => id === nodes[0]!.leadership.leaderId)!
 * console.log((await leader.submit(Buffer.from('hello'))).status) // committed
 * await Promise.all(nodes.map((node) => node.close()))
 * ```
 */
export function openRaft(options: RaftOptions): RaftNode {
  return new RaftDriver(checkOptions(options))
}
