/** The checkpoint of the log `owner`. See docs/formats/broker.md. */
import { array, bool, int16, int32, int64, string, struct } from '@quorate/kafka-protocol/internal'
import type { DiskHistory } from '../../stamps/stamps.ts'

/** Whose a storage is, and which processes have used it. */
export interface Owner {
  readonly clusterId: string
  readonly brokerId: number
  readonly incarnationIds: readonly string[]
  /** Absent if release 0.13 or earlier has written the record. */
  readonly history?: DiskHistory
}

const dialect = { version: 1, isFlexible: false }
const version = int16.default(dialect.version)
const ownerFormat = struct({ version, clusterId: string, brokerId: int32, incarnationIds: array(string) })
/** It follows the owner, where release 0.13 ignores it. */
const historyFormat = struct({
  version,
  id: string,
  isCopy: bool,
  stamps: array(struct({ incarnationId: string, count: int64 })),
})

export function encodeOwner({ history, ...owner }: Required<Owner>): Uint8Array {
  return Buffer.concat([ownerFormat.encode(owner, dialect), historyFormat.encode(history, dialect)])
}

/** @throws Error for another version */
export function decodeOwner(bytes: Uint8Array): Owner {
  const owner = known(ownerFormat.decode(bytes, dialect))
  const rest = bytes.subarray(ownerFormat.encode(owner, dialect).byteLength)
  return rest.byteLength === 0 ? owner : { ...owner, history: known(historyFormat.decode(rest, dialect)) }
}

function known<Value extends { readonly version: number }>(value: Value): Value {
  if (value.version === dialect.version) return value
  throw new Error(
    `the storage has version ${value.version}, but this release reads version ${dialect.version}`,
  )
}
