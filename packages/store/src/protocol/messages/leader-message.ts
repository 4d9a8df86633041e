import { z } from 'zod'
import { messageType } from './message-type.ts'

/** The most voters that a node names, and that a client remembers. */
export const maxVoters = 32

/** A question of version 1 has no byte after its type. An earlier release ignores that byte, and responds as to version 1. */
const withVoters = 2

const leader = z.strictObject({
  term: z.int().nonnegative(),
  leaderId: z.int().nonnegative(),
  address: z.string().min(1).max(255),
  /** Their addresses. Only a question of version 2 gets them, and never on a client listener. */
  voters: z.array(z.string()).max(maxVoters).optional(),
  /** With `voters`. */
  quorumId: z.string().optional(),
})

/** The leader, as a node knows it. */
export type KnownLeader = z.output<typeof leader>

/** Asks a node for the leader. */
export function encodeLeaderQuestion(): Uint8Array {
  return Uint8Array.of(messageType.leader)
}

/** Asks a node for the leader and the voters. */
export function encodeVotersQuestion(): Uint8Array {
  return Uint8Array.of(messageType.leader, withVoters)
}

/** Whether the sender of a question can read `voters`. */
export function asksForVoters(question: Uint8Array): boolean {
  return (question[1] ?? 1) >= withVoters
}

/** The response; undefined if no leader is known. */
export function encodeLeader(known: KnownLeader | undefined): Uint8Array {
  return Buffer.from(JSON.stringify(known ?? null))
}

/** @returns undefined if the node knows no leader @throws Error */
export function decodeLeader(bytes: Uint8Array): KnownLeader | undefined {
  return leader.nullable().parse(JSON.parse(Buffer.from(bytes).toString())) ?? undefined
}
