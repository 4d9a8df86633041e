import type { RecordOf } from '@quorate/store'
import type { Controller } from '../definition.ts'
import { type Data, translations } from './translations.ts'

/** A metadata record of Apache Kafka 4.1 (KIP-631), in its newest version. Tagged fields that say nothing may be absent. */
export interface KRaftRecord {
  /** As its schema is called: `PartitionChangeRecord`. */
  readonly type: string
  /** Its fields, with a small first letter. Ids are base64url, bytes are a Uint8Array. */
  readonly data: Data
}

/**
 * The record of KRaft's that says the same, secrets included. {@link fromKRaft} gives the record back, with one exception: KRaft
 * cannot say that the last log directory of a broker has failed.
 *
 * @returns undefined for what KRaft keeps no record of: `clusterId`, `sweeps`, `turns`, `silences`
 */
export function toKRaft(record: RecordOf<Controller>): KRaftRecord | undefined {
  const found = translations.find(({ part, action }) => part === record.type && action in record)
  if (found === undefined) return undefined
  const said = (record as Data)[found.action]
  return { type: found.type, data: found.theirs?.(said as never) ?? (said as Data) }
}

/**
 * Our record that says the same. Its fields are not checked here, but where it is written.
 *
 * @param offset - where it stands in its log: a broker is let in once it has read its registration
 * @returns undefined for a NoOpRecord
 * @throws TypeError for any other type without a counterpart. The markers of transactions are among those: whoever reads KRaft's
 *   log has to hold back what stands between them
 */
export function fromKRaft({ type, data }: KRaftRecord, offset: number): RecordOf<Controller> | undefined {
  if (type === 'NoOpRecord') return undefined
  const found = translations.find((one) => one.type === type && (one.fits?.(data) ?? true))
  if (found === undefined) throw new TypeError(`fromKRaft: no record here says what a ${type} does`)
  return {
    type: found.part,
    [found.action]: found.ours?.(data, offset) ?? data,
  } as unknown as RecordOf<Controller>
}
