import { ByteReader, UnreadableBytesError } from '../../schema/bytes/byte-reader.ts'
import type { ValueCheck } from '../../schema/packed/value-check.ts'
import { TypeTable } from '../../schema/record.ts'
import type { Schema } from '../../schema/zod/walk.ts'
import type { DataHandler } from '../parts/data-handler.ts'

/** A stored record that contradicts the types of its event or fold. */
export interface Misfit {
  readonly id: string
  /** The name of the event or fold. */
  readonly type: string
  readonly offset: number
  /** It names the field. */
  readonly message: string
}

interface Checked {
  readonly id: string
  readonly handler: DataHandler
  readonly checks: readonly (readonly [field: string, ValueCheck])[]
}

/** Checks some fields of stored events and folds against their types. It runs no upcast. */
export class RecordCheck {
  /** The record ids that are still being checked. */
  readonly typeIds: Set<string> = new Set()
  /** The offset of the last record that it has seen. */
  reached = 0
  readonly #types = new TypeTable<Checked>()

  constructor(
    handlers: readonly DataHandler[],
    checkOf: (id: string, field: number, schema: Schema) => ValueCheck | undefined,
  ) {
    for (const handler of handlers) {
      const id = handler.slot.ids.join('.')
      const checks = handler.fields.fields.flatMap(({ name, schema }, field): [string, ValueCheck][] => {
        const check = checkOf(id, field, schema!)
        return check === undefined ? [] : [[name, check]]
      })
      if (checks.length === 0) continue
      this.typeIds.add(id)
      this.#types.add(handler.slot.ids, { id, handler, checks })
    }
  }

  /** Yields once for each of the records that follow offset `after`. @throws UnreadableBytesError */
  *check(records: Uint8Array, after: number): Generator<Misfit | undefined, void, undefined> {
    const from = new ByteReader().reset(records)
    for (let offset = after + 1; !from.isAtEnd; offset++) {
      const misfit = this.#checkNext(from, offset)
      this.reached = offset
      yield misfit
    }
  }

  #checkNext(from: ByteReader, offset: number): Misfit | undefined {
    const start = from.at
    from.beginRecord()
    const count = from.array() - 2
    const type = this.#types.read(from)
    from.number()
    if (type === undefined || !this.typeIds.has(type.id)) {
      for (let i = 0; i < count; i++) from.skip()
      return undefined
    }
    const problem = problemIn(type, from, count)
    if (problem === undefined) return undefined
    from.at = start
    from.beginRecord()
    from.skip()
    const { name } = type.handler.slot
    return { id: type.id, type: name, offset, message: name + problem }
  }
}

/** A misfit as warnings and refusals name it. */
export function describeMisfit({ message, offset }: Misfit): string {
  return `${message} (at offset ${offset})`
}

function problemIn({ handler, checks }: Checked, from: ByteReader, count: number): string | undefined {
  let data: Readonly<Record<string, unknown>>
  try {
    data = handler.fields.read(from, count)
  } catch (error) {
    if (!(error instanceof UnreadableBytesError)) throw error
    const fields = checks.map(([name]) => name).join(', ')
    return ` cannot be read since the change of ${fields}: ${error.message}`
  }
  for (const [name, check] of checks) {
    const problem = check(data[name])
    if (problem !== undefined) return `.${name}${problem}`
  }
  return undefined
}
