import { z } from 'zod'
import type { Readiness, StoreStatus } from '../status.ts'
import { messageType } from './message-type.ts'

const version = z.literal(1)
const count = z.number().nonnegative()

/** The version of a readiness that says where the node's log comes from. */
const originVersion = 2
/** The version of a readiness with which voters watch each other. */
const watchVersion = 3

/** It passes on the fields and the codes that a later release adds. */
const ownStatus = z.looseObject({
  nodeId: z.int(),
  release: z.string().optional(),
  role: z.string(),
  leaderId: z.int().optional(),
  ready: z.boolean(),
  offset: count,
  indexedOffset: count.optional(),
  projections: z.array(z.looseObject({ name: z.string(), offset: count })),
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
      cause: z.looseObject({ code: z.string(), nodeId: z.int() }).optional(),
    }),
  ),
})

const status = ownStatus.extend({
  version,
  members: z.array(
    z.looseObject({
      id: z.int(),
      address: z.string().optional(),
      isVoter: z.boolean(),
      isLeader: z.boolean(),
      offset: count.optional(),
      ready: z.boolean().optional(),
      status: ownStatus.optional(),
    }),
  ),
  spareVoters: count.optional(),
})

const readiness = z.object({
  version: z.literal([originVersion, watchVersion]),
  directoryId: z.string(),
  offset: count,
  ready: z.boolean(),
  quorumId: z.string().optional(),
  restoredAt: count.optional(),
  isSteady: z.boolean().optional(),
  doubts: z.array(z.int()).optional(),
  timeMs: z.number().optional(),
  startedMs: z.number().optional(),
  status: ownStatus.optional(),
})

export function encodeStatusQuestion(): Uint8Array {
  return Uint8Array.of(messageType.status)
}

/** Requests the readiness with `quorumId` and `restoredAt`. */
export function encodeOriginQuestion(): Uint8Array {
  return Uint8Array.of(messageType.readiness, originVersion)
}

/** Requests the whole readiness. */
export function encodeWatchQuestion(): Uint8Array {
  return Uint8Array.of(messageType.readiness, watchVersion)
}

/** Encodes a readiness in the version that `question` asks for. */
export function encodeReadiness(all: Readiness, [, asked = 0]: Uint8Array): Uint8Array {
  if (asked >= watchVersion) return Buffer.from(JSON.stringify({ version: watchVersion, ...all }))
  const { directoryId, offset, ready, quorumId, restoredAt } = all
  return Buffer.from(
    JSON.stringify({ version: originVersion, directoryId, offset, ready, quorumId, restoredAt }),
  )
}

export function encodeStatus(response: StoreStatus): Uint8Array {
  return Buffer.from(JSON.stringify({ version: version.value, ...response }))
}

/** @throws Error */
export function decodeStatus(bytes: Uint8Array): StoreStatus {
  const { version: _, ...known } = status.parse(JSON.parse(Buffer.from(bytes).toString()))
  return known as unknown as StoreStatus
}

/** @throws Error */
export function decodeReadiness(bytes: Uint8Array): Readiness {
  return readiness.parse(JSON.parse(Buffer.from(bytes).toString())) as unknown as Readiness
}
