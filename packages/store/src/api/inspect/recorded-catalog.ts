import { isPlainObject } from '@quorate/base/internal'
import { ByteReader, UnreadableBytesError } from '../../schema/bytes/byte-reader.ts'
import { carried, type FieldsCodec } from '../../schema/codecs/fields.ts'
import type { Shape } from '../../schema/codecs/shape.ts'
import { fieldsOf } from '../../schema/evolution/peer-schema.ts'
import { typeIdOf } from '../../state-machine/events/event-catalog.ts'
import type { TypeId } from '../../state-machine/events/taggers.ts'
import { decodeRecordedSchema } from '../../state-machine/migrations/recorded-schema.ts'
import { bare, innerOf, type VersionedEvent } from '../transfer/event-json.ts'

/** Names and decodes events by the recorded schema, without the application's code. */
export class RecordedCatalog {
  readonly #events = new Map<
    TypeId,
    { readonly type: string; readonly shape: Shape; readonly codec: FieldsCodec }
  >()

  constructor(schema: string) {
    for (const [typeId, part] of Object.entries(decodeRecordedSchema(schema).outline))
      if (part.kind === 'event')
        this.#events.set(typeId, {
          type: part.name,
          shape: { fields: part.fields },
          codec: fieldsOf(part.fields),
        })
  }

  typeIdsOf(name: string): readonly TypeId[] | undefined {
    const ids = [...this.#events].flatMap(([typeId, { type }]) => (type === name ? typeId : []))
    return ids.length === 0 ? undefined : ids
  }

  /** Undefined if the schema does not describe all of the event. */
  decode(record: Uint8Array): Pick<VersionedEvent, 'type' | 'recordId' | 'data'> | undefined {
    const recordId = typeIdOf(record)
    const event = this.#events.get(recordId)
    if (event === undefined) return undefined
    const from = new ByteReader().reset(record)
    try {
      from.beginRecord()
      const count = from.array() - 2
      from.skip()
      from.skip()
      return { type: event.type, recordId, data: completed(event.codec.read(from, count), event.shape) }
    } catch (error) {
      if (error instanceof UnreadableBytesError) return undefined
      throw error
    }
  }
}

/** A record leaves out the values that equal their default. @throws UnreadableBytesError */
function completed(value: unknown, shape: Shape | undefined): unknown {
  if (value === undefined && typeof shape === 'object' && 'default' in shape) return shape.default
  const own = bare(shape)
  if (Array.isArray(value)) return value.map((item, index) => completed(item, innerOf(own, index)))
  if (!isPlainObject(value)) return value
  if (carried in value) throw new UnreadableBytesError('they have fields that the schema lacks')
  const declared =
    typeof own === 'object' && 'fields' in own ? own.fields.map(([name]) => name) : Object.keys(value)
  const entries = declared.map((name) => [name, completed(value[name], innerOf(own, name))] as const)
  return Object.fromEntries(entries.filter(([name, item]) => item !== undefined || name in value))
}
