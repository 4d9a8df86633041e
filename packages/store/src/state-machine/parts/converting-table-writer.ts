import type { FieldNames, Key } from '../../schema/definition/parts.ts'
import type { Ordered, Range } from '../../schema/definition/tables.ts'
import { Marked } from '../../schema/definition/marked.ts'
import { schemasAt } from '../../schema/zod/conversions.ts'
import type { Provenance } from '../conversion/provenance.ts'
import { originOf, trackRow, untracked, withoutReads } from '../conversion/tracked.ts'
import type { AnyRow } from '../image/row-indexes.ts'
import type { Access } from './part-handler.ts'
import { type TableInfo, TableWriter } from './table-writer.ts'

/** A table with transforms, inside a command. It returns tracked rows, so that a write can tell stored values from input. */
export class ConvertingTableWriter extends TableWriter {
  readonly #provenance: Provenance

  constructor(access: Access, table: TableInfo, provenance: Provenance) {
    super(access, table)
    this.#provenance = provenance
  }

  override get(key: Key): AnyRow | undefined {
    this.#provenance.seeKey(key)
    return this.#tracked(super.get(key))
  }
  override where(fields: AnyRow): Iterable<AnyRow> {
    const stored = Object.entries(fields).map(([name, value]) => [name, untracked(value)] as const)
    return this.#allTracked(super.where(Object.fromEntries(stored)))
  }
  override range(range: Range<Key>): Iterable<AnyRow> {
    return this.#allTracked(super.range(range))
  }
  override prefix(prefix: Key, text?: string): Iterable<AnyRow> {
    return this.#allTracked(super.prefix(prefix, text))
  }
  override first(): AnyRow | undefined {
    return this.#tracked(super.first())
  }
  override last(): AnyRow | undefined {
    return this.#tracked(super.last())
  }
  override by(index: FieldNames): Ordered<Key, AnyRow> {
    const ordered = super.by(index)
    return {
      range: (range) => this.#allTracked(ordered.range(range)),
      prefix: (prefix, text) => this.#allTracked(ordered.prefix(prefix, text)),
      first: () => this.#tracked(ordered.first()),
      last: () => this.#tracked(ordered.last()),
      [Symbol.iterator]: () => this.#allTracked(ordered)[Symbol.iterator](),
    }
  }
  override [Symbol.iterator](): Iterator<AnyRow> {
    return this.range({})[Symbol.iterator]()
  }

  override set(row: AnyRow): void {
    withoutReads(() => {
      const from = originOf(row)
      if (from?.containers[0] !== this.table.records.schema) return super.set(row)
      // An unchanged field without a transform is not parsed again either: a refinement may depend on the time.
      const isStored = (name: string): boolean =>
        !this.#converts(name) && name in from.stored && Object.is(row[name], from.stored[name])
      this.writeRow(row, isStored)
    })
  }

  override patch(key: Key, fields: AnyRow): void {
    this.#provenance.seeKey(key)
    withoutReads(() => super.patch(key, fields))
  }

  override edit(key: Key): object {
    this.#provenance.seeKey(key)
    const read = new Set<string | symbol>()
    let copied: string | symbol | undefined
    return new Proxy(super.edit(key), {
      get: (editor, name) => {
        if (!this.#converts(name)) return Reflect.get(editor, name)
        if (copied !== name) read.add(name)
        copied = undefined
        // This writes what was assigned so far, so the value is a stored one.
        return (this.get(key) ?? (editor as AnyRow))[name as string]
      },
      set: (editor, name, value) => {
        const isEdited = read.delete(name) && !(value instanceof Marked)
        return Reflect.set(editor, name, isEdited ? new Marked(value, 'edited') : value)
      },
      // A spread asks for each descriptor before it reads the value.
      getOwnPropertyDescriptor: (editor, name) => Reflect.getOwnPropertyDescriptor(editor, (copied = name)),
    })
  }

  #converts(name: string | symbol): boolean {
    return typeof name === 'string' && schemasAt([this.table.records.schema], name).length > 0
  }

  #tracked(row: AnyRow | undefined): AnyRow | undefined {
    return row && trackRow(row, this.table.records.schema)
  }

  #allTracked(rows: Iterable<AnyRow>): Iterable<AnyRow> {
    return { [Symbol.iterator]: () => this.#eachTracked(rows) }
  }

  *#eachTracked(rows: Iterable<AnyRow>): Generator<AnyRow, void, undefined> {
    for (const row of rows) yield this.#tracked(row) as AnyRow
  }
}
