import { type Check, checked, fields, flag, integer, list, optional, text } from '@quorate/base'
import { BrokerError } from '../../errors.ts'
import { type DiskStamp, maxStamps } from '../../stamps/stamps.ts'

/** Says whose data a disk has. It is plain JSON. */
export interface DiskLabel {
  /** Random for each empty disk, and for each older copy of a disk. The controller trusts that a server which returns with the same id has all its data. */
  readonly directoryId: string
  readonly brokerId: number
  readonly clusterId: string
  /** The store's `restoredAt`. */
  readonly restoredAt: number
  /** Opaque. It tells the store from a new one with the same cluster id. A label from a `ControllerChannel` lacks it. */
  readonly storeId?: string | undefined
  /** Opaque. They tell this disk from its older copies. */
  readonly stamps?: readonly DiskStamp[] | undefined
  /** The disk began as an older copy of another. */
  readonly isCopy?: boolean | undefined
}

/** Keeps a {@link DiskLabel} with the shards, so that neither can be lost without the other. */
export interface LabelStorage {
  /** Returns `undefined` for an empty disk. */
  read(): DiskLabel | undefined | Promise<DiskLabel | undefined>
  /** Replaces the whole label atomically. It must be durable when it returns or resolves. */
  write(label: DiskLabel): unknown
}

/** A column that was added to a table of labels is null. */
const added =
  <Value>(check: Check<Value>): Check<Value | undefined> =>
  (given, path, flaws) =>
    optional(check)(given ?? undefined, path, flaws)

const labelCheck = optional(
  fields({
    directoryId: text(249),
    brokerId: integer(0),
    clusterId: text(1_000),
    restoredAt: integer(0),
    storeId: added(text(100)),
    stamps: added(list(fields({ incarnationId: text(100), count: integer(0) }), { min: 1, max: maxStamps })),
    isCopy: added(flag),
  }),
)

/** @throws BROKER_STORAGE_MISMATCH if the label is invalid, the error of `read` */
export async function readLabel(storage: LabelStorage): Promise<DiskLabel | undefined> {
  return checked(labelCheck, await storage.read(), (flaws) => mismatch(`has an invalid label: ${flaws}`, {}))
}

/** The refusal of a disk. */
export function mismatch(reason: string, details: Record<string, unknown>): BrokerError {
  return new BrokerError('BROKER_STORAGE_MISMATCH', `this disk ${reason}`, details)
}
