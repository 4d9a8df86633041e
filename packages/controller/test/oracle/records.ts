import assert from 'node:assert/strict'
import type { RecordOf } from '@quorate/store'
import type { Controller } from '../../src/definition.ts'
import { fromKRaft, type KRaftRecord, toKRaft } from '../../src/records/kraft-record.ts'
import { entityKey, entityOf, type EntityPart } from '../../src/state/quotas.ts'
import type { KafkaRecord } from './kafka.ts'

/** What changes nothing. Kafka's only transaction here is the one that it begins with, which is never aborted. */
const markers = new Set(['BEGIN_TRANSACTION_RECORD', 'END_TRANSACTION_RECORD', 'NO_OP_RECORD'])

/**
 * What Kafka wrote, as we would have.
 *
 * @param offset - where the first of them stands
 */
export function translated(records: readonly KafkaRecord[], offset: number): readonly RecordOf<Controller>[] {
  return records.flatMap((record, i) =>
    markers.has(record.type) ? [] : fromKRaft(parsed(record), offset + i)!,
  )
}

/** Holds that Kafka's records come out of our log as they went in. */
export function assertLossless(theirs: readonly KafkaRecord[], read: readonly RecordOf<Controller>[]): void {
  assert.deepEqual(read.map(toKRaft), theirs.filter(({ type }) => !markers.has(type)).map(parsed))
}

function parsed({ type, data }: KafkaRecord): KRaftRecord {
  const fields = Object.entries(data).map(([name, value]): [string, unknown] => {
    // The parts of an entity are a set, which Kafka writes in the order of a hash table.
    if (name === 'entity') return [name, entityOf(entityKey(value as readonly EntityPart[]))]
    const isBytes = ['salt', 'storedKey', 'serverKey'].includes(name)
    return [name, isBytes ? new Uint8Array(Buffer.from(value as string, 'base64')) : value]
  })
  const words = type.split('_').map((word) => word.charAt(0) + word.slice(1).toLowerCase())
  return { type: words.join(''), data: Object.fromEntries(fields) }
}
