import { z } from 'zod'
import { maxFormerIds } from '../../state-machine/system/former-ids.ts'
import { messageType } from './message-type.ts'

/** The most voters that a node names, and that a client remembers. */
export const maxVoters = 32

/** A question of version 1 has no byte after its type. Releases before 0.13 may ask in every version: see `refuseOlderCaller`. */
const withVoters = 2
/** Version 3 is the question for a mark, on a shared log. */
const withStore = 4
const withOffset = 5
/** It extends version 4. */
const withTakeover = 6
/** It extends version 6. */
const withBound = 7
/** It extends version 7. */
const withFormerIds = 8

const leader = z.strictObject({
  term: z.int().nonnegative(),
  leaderId: z.int().nonnegative(),
  address: z.string().min(1).max(255),
  /** Their addresses. Only a question of version 2 gets them, and never on a client listener. */
  voters: z.array(z.string()).max(maxVoters).optional(),
  /** A command would make the node at `address` replace the leader, which it cannot reach. Only a question of version 6 gets it. */
  takesOver: z.boolean().optional(),
  /** `address` is only the one that this client listener has bound, so the client keeps the one it dialled. Only a question of version 7 gets it. */
  isBound: z.boolean().optional(),
})

/** The leader, as a node knows it. */
export type KnownLeader = z.output<typeof leader>

const located = z.object({
  /** The id of the quorum, or of the directory of a store without one. Absent on a node that has not joined a quorum yet. */
  storeId: z.string().optional(),
  /** Of a member of a quorum. It was the `storeId` if the quorum has grown from this node's directory. */
  directoryId: z.string().optional(),
  restoredAt: z.int().nonnegative(),
  ready: z.boolean(),
  isObserver: z.boolean(),
  /** Present if `moveStore` has ended the quorum's store. */
  hasMoved: z.boolean().optional(),
  /** See `Follower.formerIds`. Only a question of version 8 gets them. */
  formerIds: z.array(z.string()).max(maxFormerIds).optional(),
  /** The offset of the node's image. Only a question of version 5 gets it. */
  offset: z.int().nonnegative().optional(),
  leader: leader.optional(),
})

/** A node's store and its leader. Only a response of version 4 has `restoredAt`, or names a store without a leader. */
export type Located = Partial<z.output<typeof located>>

/** Asks a node for the leader. */
export function encodeLeaderQuestion(): Uint8Array {
  return Uint8Array.of(messageType.leader)
}

/** Asks a node for the leader, the voters and its store. */
export function encodeLocateQuestion(): Uint8Array {
  return Uint8Array.of(messageType.leader, withFormerIds)
}

/** The same, and for its offset. */
export function encodeProgressQuestion(): Uint8Array {
  return Uint8Array.of(messageType.leader, withOffset)
}

/** Whether `message` is one of those two questions. */
export function asksForStore(message: Uint8Array): boolean {
  return message[0] === messageType.leader && (message[1] ?? 1) >= withStore
}

/** Whether the sender of a question can read `voters`. */
export function asksForVoters(question: Uint8Array): boolean {
  return (question[1] ?? 1) >= withVoters
}

/** Whether the sender of a question can read `takesOver`. */
export function asksForTakeover(question: Uint8Array): boolean {
  return (question[1] ?? 1) >= withTakeover
}

/** Whether the sender of a question can read `isBound`. */
export function asksForBound(question: Uint8Array): boolean {
  return (question[1] ?? 1) >= withBound
}

/** The response; undefined if no leader is known. */
export function encodeLeader(known: KnownLeader | undefined): Uint8Array {
  return Buffer.from(JSON.stringify(known ?? null))
}

/** @returns undefined if the node knows no leader @throws Error */
export function decodeLeader(bytes: Uint8Array): KnownLeader | undefined {
  return leader.nullable().parse(JSON.parse(Buffer.from(bytes).toString())) ?? undefined
}

/** Turns a response of an earlier version into one of version 4 or later. */
export function encodeLocated(
  [, version = 1]: Uint8Array,
  earlier: Uint8Array,
  node: Omit<z.output<typeof located>, 'leader'>,
): Uint8Array {
  const known = decodeLeader(earlier)
  const offset = version === withOffset ? node.offset : undefined
  const formerIds = version >= withFormerIds ? node.formerIds : undefined
  return Buffer.from(JSON.stringify({ ...node, formerIds, offset, leader: known }))
}

/** A node whose log backend names no store responds as to version 1. @throws Error */
export function decodeLocated(bytes: Uint8Array): Located {
  const json = JSON.parse(Buffer.from(bytes).toString()) as object | null
  if (json !== null && 'restoredAt' in json) return located.parse(json)
  return { leader: decodeLeader(bytes) }
}
