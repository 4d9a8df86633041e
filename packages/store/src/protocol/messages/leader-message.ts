import { z } from 'zod'
import { messageType } from './message-type.ts'

const leader = z.strictObject({
  term: z.int().nonnegative(),
  leaderId: z.int().nonnegative(),
  address: z.string().min(1).max(255),
})

/** The leader, as a node knows it. */
export type KnownLeader = z.output<typeof leader>

/** Asks a node for the leader. */
export function encodeLeaderQuestion(): Uint8Array {
  return Uint8Array.of(messageType.leader)
}

/** The response; undefined if no leader is known. */
export function encodeLeader(known: KnownLeader | undefined): Uint8Array {
  return Buffer.from(JSON.stringify(known ?? null))
}

/** @returns undefined if the node knows no leader @throws Error */
export function decodeLeader(bytes: Uint8Array): KnownLeader | undefined {
  return leader.nullable().parse(JSON.parse(Buffer.from(bytes).toString())) ?? undefined
}
