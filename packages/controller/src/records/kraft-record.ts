import type { RecordOf } from '@quorate/store'
import type { Controller } from '../definition.ts'
import { type Data, translations } from './translations.ts'
import { balancerResource } from '../state/balancer-rows.ts'

/** A metadata record of Apache Kafka 4.1 (KIP-631), in its latest version. Tagged fields with default values may be absent. */
export interface KRaftRecord {
  /** The name of its schema, such as `PartitionChangeRecord`. */
  readonly type: string
  /** Its fields, in camel case. Ids are base64url strings, and bytes are a Uint8Array. */
  readonly data: Data
}

/**
 * Converts a store record to the equivalent KRaft record, secrets included. {@link fromKRaft} reverses it, except that KRaft
 * cannot express the failure of a broker's last log directory.
 *
 * @returns undefined for records that KRaft does not have: `clusterId`, `sweeps`, `turns`, `silences`, `emptyReplicas`, and those of the balancer or an application
 */
export function toKRaft(record: RecordOf<Controller>): KRaftRecord | undefined {
  if (
    record.type === 'configs' &&
    ('set' in record ? record.set.resourceType : record.delete[0]) === balancerResource
  )
    return undefined
  const found = translations.find(({ part, action }) => part === record.type && action in record)
  if (found === undefined) return undefined
  const said = (record as Data)[found.action]
  return { type: found.type, data: found.theirs?.(said as never) ?? (said as Data) }
}

/**
 * Converts a KRaft record to the equivalent store record. Its fields are validated when it is written, not here.
 *
 * @param offset - the record's offset in its log, which a registering broker must reach before it is unfenced
 * @returns undefined for a NoOpRecord
 * @throws TypeError for any other type without an equivalent. That includes transaction markers: the caller must buffer the
 *   records between them
 */
export function fromKRaft({ type, data }: KRaftRecord, offset: number): RecordOf<Controller> | undefined {
  if (type === 'NoOpRecord') return undefined
  const found = translations.find((one) => one.type === type && (one.fits?.(data) ?? true))
  if (found === undefined) throw new TypeError(`fromKRaft: ${type} has no equivalent record`)
  return {
    type: found.part,
    [found.action]: found.ours?.(data, offset) ?? data,
  } as unknown as RecordOf<Controller>
}
