import { z } from 'zod'
import type { Readiness, StoreStatus } from '../status.ts'
import { messageType } from './message-type.ts'

const version = z.literal(1)
const count = z.number().nonnegative()

/** The version of a readiness that also says where the node's log comes from. */
const originVersion = 2

const readiness = z.object({
  version: version.or(z.literal(originVersion)),
  directoryId: z.string(),
  offset: count,
  ready: z.boolean(),
  unreachable: z.array(z.int()).optional(),
  quorumId: z.string().optional(),
  restoredAt: count.optional(),
})

/** It passes on the fields and the codes that a later release adds. */
const status = z.looseObject({
  version,
  nodeId: z.int(),
  role: z.string(),
  leaderId: z.int().optional(),
  ready: z.boolean(),
  offset: count,
  indexedOffset: count.optional(),
  projections: z.array(z.looseObject({ name: z.string(), offset: count })),
  members: z.array(
    z.looseObject({
      id: z.int(),
      address: z.string().optional(),
      isVoter: z.boolean(),
      isLeader: z.boolean(),
      offset: count.optional(),
      ready: z.boolean().optional(),
    }),
  ),
  spareVoters: count.optional(),
  rewriteRemaining: count,
  purge: z.looseObject({ stepsRemaining: count, unpurgedSinceMs: count.optional() }),
  freeBytes: count.optional(),
  archive: z.looseObject({ lineage: z.string().optional(), offset: count, lagMs: count }).optional(),
  problems: z.array(
    z.looseObject({
      code: z.string(),
      sinceMs: z.number(),
      message: z.string(),
      details: z.record(z.string(), z.unknown()),
    }),
  ),
})

export function encodeStatusQuestion(kind: 'status' | 'readiness'): Uint8Array {
  return Uint8Array.of(messageType[kind])
}

/** Requests the readiness with `quorumId` and `restoredAt`. An older release responds without them. */
export function encodeOriginQuestion(): Uint8Array {
  return Uint8Array.of(messageType.readiness, originVersion)
}

/** Encodes a readiness in the version that `question` asks for. */
export function encodeReadiness(
  { quorumId, restoredAt, ...rest }: Readiness,
  question: Uint8Array,
): Uint8Array {
  if ((question[1] ?? 0) < originVersion) return encodeStatus(rest)
  return Buffer.from(JSON.stringify({ version: originVersion, ...rest, quorumId, restoredAt }))
}

/** Encodes version 1 of the response to either question. */
export function encodeStatus(response: StoreStatus | Readiness): Uint8Array {
  return Buffer.from(JSON.stringify({ version: version.value, ...response }))
}

/** @throws Error */
export function decodeStatus(bytes: Uint8Array): StoreStatus {
  const { version: _, ...known } = status.parse(JSON.parse(Buffer.from(bytes).toString()))
  return known as unknown as StoreStatus
}

/** @throws Error */
export function decodeReadiness(bytes: Uint8Array): Readiness {
  return readiness.parse(JSON.parse(Buffer.from(bytes).toString()))
}
