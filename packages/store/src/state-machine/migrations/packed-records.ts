import { ByteReader } from '../../schema/bytes/byte-reader.ts'
import type { ValueCheck } from '../../schema/packed/value-check.ts'
import { TypeTable } from '../../schema/record.ts'
import type { Schema } from '../../schema/zod/walk.ts'
import type { DataHandler } from '../parts/data-handler.ts'

/** Finds the first stored record of each event or fold whose packed values contradict their types. It runs no upcast. */
export class PackedRecords {
  /** The record ids that are still being checked. */
  readonly typeIds: Set<string> = new Set()
  readonly #types = new TypeTable<{ id: string; handler: DataHandler; checks: [string, ValueCheck][] }>()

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

  /** Yields once for each of the records that follow offset `after`: a problem, if there is one. @throws UnreadableBytesError */
  *check(records: Uint8Array, after: number): Generator<string | undefined, void, undefined> {
    const from = new ByteReader().reset(records)
    for (let offset = after + 1; !from.isAtEnd; offset++) yield this.#checkNext(from, offset)
  }

  #checkNext(from: ByteReader, offset: number): string | undefined {
    from.beginRecord()
    const count = from.array() - 2
    const type = this.#types.read(from)
    from.number()
    if (type === undefined || !this.typeIds.has(type.id)) {
      for (let i = 0; i < count; i++) from.skip()
      return undefined
    }
    const data = type.handler.fields.read(from, count)
    for (const [name, check] of type.checks) {
      const problem = check(data[name])
      if (problem === undefined) continue
      this.typeIds.delete(type.id)
      return `${type.handler.slot.name}.${name}${problem} (at offset ${offset})`
    }
    return undefined
  }
}
