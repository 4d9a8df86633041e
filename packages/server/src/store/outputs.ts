import { rowsResponse, tablesResponse } from '@quorate/store/internal'
import { z } from 'zod'

const [offset, timeMs] = [z.int().nonnegative(), z.number()]

/** The documented fields of `StoreStatus`. A later release may add more. */
const status = z.looseObject({
  nodeId: z.int(),
  release: z.string().optional(),
  role: z.string(),
  leaderId: z.int().optional(),
  ready: z.boolean(),
  offset,
  spareVoters: z.int().optional(),
  members: z.array(z.looseObject({ id: z.int(), isVoter: z.boolean(), isLeader: z.boolean() })),
  problems: z.array(z.looseObject({ code: z.string(), sinceMs: timeMs, message: z.string() })),
})

const consumer = z.looseObject({
  name: z.string(),
  state: z.string(),
  position: offset,
  lagMs: z.number().optional(),
  pending: z.int(),
  parked: z.array(offset),
  failure: z.looseObject({ offset, timeMs, code: z.string(), message: z.string().optional() }).optional(),
})

/** `consumer` is the entry after the change, and is absent after `remove` or without the right to list. */
const changed = z.strictObject({
  name: z.string(),
  skipped: offset.optional(),
  consumer: consumer.optional(),
})

const backup = z.strictObject({
  file: z.string(),
  offset,
  createdAtMs: timeMs,
  clusterId: z.string().optional(),
  bytes: z.int(),
  checksum: z.string(),
})

const point = z.strictObject({ offset, timeMs })

/** The `--json` output of each command for stores. */
export const storeOutputs = {
  'store archive': z.array(
    z.strictObject({
      id: z.string(),
      parent: z.string().optional(),
      bases: z.array(point),
      gaps: z.array(z.strictObject({ after: point, resumesAt: point.optional() })),
      end: point,
    }),
  ),
  'store backup': backup,
  'store consumers discard': changed,
  'store consumers list': z.array(consumer),
  'store consumers pause': changed,
  'store consumers remove': changed,
  'store consumers replay': changed,
  'store consumers resume': changed,
  'store consumers seek': changed,
  'store consumers skip': changed,
  'store purge': z.strictObject({ durationMs: z.int() }),
  'store recover': z.strictObject({
    nodeId: z.int(),
    previousVoters: z.array(z.int()),
    previousEpoch: z.int(),
    epoch: z.int(),
    offset,
  }),
  'store restore': z.strictObject({
    restoredAt: offset,
    point: point.extend({ lineage: z.string() }).optional(),
  }),
  'store rows': z.union([tablesResponse, rowsResponse.omit({ next: true })]),
  'store status': z.strictObject({
    mayStopOne: z.boolean(),
    nodes: z.array(
      z.strictObject({
        address: z.string(),
        status: status.optional(),
        error: z.strictObject({ code: z.string(), message: z.string() }).optional(),
      }),
    ),
  }),
  'store verify': backup,
} as const
