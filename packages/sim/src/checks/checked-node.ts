import type { Epoch, Offset } from '@quorate/base'
import type { NodeId, Voter } from '@quorate/raft'
import type { ExpectedLog } from './expected-log.ts'
import { isMember } from './voters.ts'

/** What the checks see of a node: its disk from outside, and which of its processes runs. */
export interface CheckedNode {
  readonly id: NodeId
  /** The id of its current disk. */
  readonly directoryId: string
  /** How many processes were started on the node. */
  readonly starts: number
  readonly disk: {
    readonly appended: ExpectedLog
    readonly durable: ExpectedLog
    /** The newest complete snapshot. */
    readonly snapshots: { readonly latest: { readonly endOffset: Offset } | undefined }
    readonly hardState:
      | {
          readonly epoch: Epoch
          readonly vote?: { readonly id: NodeId } | undefined
          readonly highWatermark?: Offset
        }
      | undefined
  }
}

/** A disk that was replaced, as it was then. What it acknowledged may reach the leader later, and counts. */
export interface LostDisk {
  readonly id: NodeId
  readonly directoryId: string
  readonly durable: ExpectedLog
}

/** Whether `voter` is this node with its current disk. */
export function isSame(voter: Voter, { id, directoryId }: Pick<CheckedNode, 'id' | 'directoryId'>): boolean {
  return isMember([voter], id, directoryId)
}

/** A voter by its id, and its directory if that is known. */
export function nameOf({ id, directoryId }: Voter): string {
  return directoryId === undefined ? String(id) : `${id}/${directoryId}`
}

/** Voters, for the reader of a violation. */
export function namesOf(voters: readonly Voter[]): string {
  return voters.map(nameOf).join(' ') || 'no voters'
}
