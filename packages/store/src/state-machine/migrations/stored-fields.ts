import type { TypedField } from '../../schema/types/part-types.ts'
import type { PartHandler } from '../parts/part-handler.ts'
import { MigratingTableHandler } from './migrating-table-handler.ts'

/** A field of a definition, in one version of its part. */
export interface StoredField extends TypedField {
  readonly handler: PartHandler
  /** The record id. */
  readonly id: string
  /** How many migrations come before it. */
  readonly version: number
  readonly position: number
  /** The record id, the version and the position, as in `10.3/0/2`. */
  readonly key: string
  /** For messages. */
  readonly path: string
  readonly isKey: boolean
  /** False for the earlier version of a table or an event, whose transforms never run. */
  readonly isWritten: boolean
}

/** The fields of a part, in each of its versions. */
export function storedFieldsOf(handler: PartHandler): StoredField[] {
  const { slot, shape } = handler
  const id = slot.ids.join('.')
  const versions = handler instanceof MigratingTableHandler ? handler.versions : [handler]
  return versions.flatMap(({ types }, version) =>
    types.fields.map((field, position) => ({
      ...field,
      handler,
      id,
      version,
      position,
      key: `${id}/${version}/${position}`,
      path: field.name === '' ? slot.name : `${slot.name}.${field.name}`,
      isKey: shape.kind === 'table' && position < shape.key,
      isWritten: version === versions.length - 1 && !('readAs' in slot.part),
    })),
  )
}
