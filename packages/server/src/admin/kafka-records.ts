import { type Controller, type KRaftRecord, toKRaft } from '@quorate/controller'
import { isSecret } from '@quorate/controller/internal'
import type { RecordOf } from '@quorate/store'

/** The placeholder for a sensitive value. */
const hidden = '(hidden)'

/**
 * A metadata record as Kafka has it, which can be written as JSON. What Kafka has no record for keeps its own name. Passwords, and
 * what proves them, are not shown.
 */
export function kafkaRecord(record: RecordOf<Controller>): KRaftRecord {
  const { type, data } = toKRaft(record) ?? { type: record.type, data: ownData(record) }
  if (record.type === 'configs' && 'set' in record && isSecret(record.set.resourceType, record.set.name))
    return { type, data: { ...data, value: hidden } }
  const shown = Object.entries(data).map(
    ([name, value]) => [name, value instanceof Uint8Array ? hidden : value] as const,
  )
  return { type, data: Object.fromEntries(shown) }
}

function ownData(record: RecordOf<Controller>): KRaftRecord['data'] {
  if ('delete' in record) return { deleted: record.delete }
  const said: unknown = 'set' in record ? record.set : record.data
  return typeof said === 'object' && said !== null ? { ...said } : { value: said }
}
