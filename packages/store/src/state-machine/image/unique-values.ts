import { inspect } from 'node:util'
import type { Key } from '../../schema/definition/parts.ts'
import { absent, indexPart, unordered } from './key-order.ts'

type Row = Readonly<Record<string, unknown>>

/** Whether a unique index applies to a row. As in SQL, any number of rows may have an absent value. */
export function hasAll(fields: readonly string[], row: Row): boolean {
  return fields.every((name) => {
    const part = indexPart(row[name])
    return part !== absent && part !== unordered
  })
}

/** `email 'a@example.com'`, for a message. */
export function describeValues(fields: readonly string[], row: Row): string {
  return fields.map((name) => `${name} ${inspect(row[name], { maxStringLength: 80 })}`).join(', ')
}

/** Another row with the same values in a unique index. */
export interface Duplicate {
  readonly fields: readonly string[]
  readonly key: Key
}

/** Says that a stored row has a duplicate. */
export function describeDuplicate({ fields, key }: Duplicate, row: Row): string {
  return `${describeValues(fields, row)} must be unique, and row ${JSON.stringify(key)} has it too`
}

/** The message of a unique violation, up to where it names the other row. */
export function withoutOtherKey(message: string): string {
  return message.replace(/ must be unique, and row .*/s, ' must be unique, and another row already has it')
}

/** Finds duplicates among rows that are not in an index yet. */
export class UniqueValues {
  readonly #indexes: readonly { readonly fields: readonly string[]; readonly keys: Map<string, Key> }[]

  constructor(unique: readonly (readonly string[])[]) {
    this.#indexes = unique.map((fields) => ({ fields, keys: new Map() }))
  }

  /** @returns the problem, if an earlier row has the same values */
  add(key: Key, row: Row): string | undefined {
    for (const { fields, keys } of this.#indexes) {
      if (!hasAll(fields, row)) continue
      const parts = fields.map((name) => indexPart(row[name]))
      const values = parts.map((part) => (typeof part === 'string' ? JSON.stringify(part) : part)).join()
      const other = keys.get(values)
      if (other !== undefined) return describeDuplicate({ fields, key: other }, row)
      keys.set(values, key)
    }
    return undefined
  }
}
