import { KafkaProtocolError } from '@quorate/kafka-protocol'
import type { Field } from '@quorate/kafka-protocol/codec'
import { type Dialect, int16 } from '@quorate/kafka-protocol/internal'

/** The key and value of a record as they are stored. */
export interface EncodedRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
}

/** One type of record. Keys and values start with a 16-bit number: the record type in a key, and the version in a value. */
interface Layout {
  readonly key: Field
  readonly keyDialect: Dialect
  readonly value: Field
  readonly valueDialect: Dialect
}

/** A null value is a tombstone. */
interface TypedRecord {
  readonly type: string
  readonly key: unknown
  readonly value: unknown
}

export interface RecordCodec<Record> {
  readonly encode: (record: Record) => EncodedRecord
  /**
   * Decodes a record, or returns `undefined` for a type that this version does not know.
   *
   * @throws KafkaProtocolError for a malformed record, or an unknown version of a known type
   */
  readonly decode: (record: EncodedRecord) => Record | undefined
}

/** The codec of an internal topic, from the layouts of its types of record. */
export function recordCodec<Record extends TypedRecord>(layouts: {
  readonly [Type in Record['type']]: Layout
}): RecordCodec<Record> {
  const byKeyType = new Map(
    Object.entries<Layout>(layouts).map(([type, layout]) => [layout.keyDialect.version, { type, layout }]),
  )
  return {
    encode({ type, key, value }) {
      const layout = layouts[type as Record['type']]
      return {
        key: withPrefix(layout.key, key, layout.keyDialect),
        value: value === null ? null : withPrefix(layout.value, value, layout.valueDialect),
      }
    },
    decode({ key, value }) {
      const known = key === null ? undefined : byKeyType.get(prefixOf(key))
      if (key === null || known === undefined) return undefined
      const { type, layout } = known
      if (value !== null && prefixOf(value) !== layout.valueDialect.version)
        throw new KafkaProtocolError(
          'UNSUPPORTED_VERSION',
          `unknown version ${prefixOf(value)} of a ${type} record`,
        )
      return {
        type,
        key: layout.key.decode(key.subarray(2), layout.keyDialect),
        value: value && layout.value.decode(value.subarray(2), layout.valueDialect),
      } as Record
    },
  }
}

function withPrefix(field: Field, value: unknown, dialect: Dialect): Buffer {
  return Buffer.concat([int16.encode(dialect.version, dialect), ...field.encodePieces(value, dialect)])
}

function prefixOf(encoded: Uint8Array): number {
  return int16.decode(encoded, { version: 0, isFlexible: false })
}
