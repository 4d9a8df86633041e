import type { FieldNames, Key } from '../../schema/definition/parts.ts'
import type { Ordered, Range } from '../../schema/definition/tables.ts'
import { Marked } from '../../schema/definition/marked.ts'
import { schemasAt } from '../../schema/zod/conversions.ts'
import type { AnyRow } from '../image/row-indexes.ts'
import type { Access } from '../parts/part-handler.ts'
import { type TableInfo, TableWriter } from '../parts/table-writer.ts'
import { callSite, mayBeOneFunction } from './call-site.ts'
import { patchedWith } from './convert-once.ts'
import { Edited } from './edited.ts'
import type { Provenance } from './provenance.ts'
import { originOf, untracked, withoutReads } from './tracked.ts'

/**
 * A table with transforms, in a command that uses the inference. It returns tracked rows, so that a write can tell stored values
 * from input. A table with `writes: 'output'` needs that too if the command may pass its values to a part without the option.
 */
export class WatchedTableWriter extends TableWriter {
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
      if (this.takesOutput || from?.containers[0] !== this.table.records.schema) return super.set(row)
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
    const { tracker } = this.#provenance
    const editor = super.edit(key) as AnyRow
    const read = new Map<
      string | symbol,
      { readonly value: unknown; readonly site: NodeJS.CallSite | undefined }
    >()
    let copied: string | symbol | undefined
    let isAssigned = false
    const get = (_: object, name: string | symbol): unknown => {
      if (!this.#converts(name)) return tracker.earliest(Reflect.get(editor, name))
      // Reading a table writes what was assigned so far, so the value is a stored one.
      const draft = isAssigned ? { ...editor } : {}
      const stored = super.get(key)
      for (const [field, value] of Object.entries(draft))
        tracker.keepIdentity(value instanceof Edited ? value.value : value, stored?.[field])
      const value = (this.#tracked(stored) ?? editor)[name as string]
      if (copied !== name) read.set(name, { value, site: isNumeric(value) ? callSite(get) : undefined })
      copied = undefined
      isAssigned = false
      return value
    }
    const set = (_: object, name: string | symbol, value: unknown): boolean => {
      const before = read.get(name)
      read.delete(name)
      isAssigned = true
      if (before === undefined || value instanceof Marked || this.takesOutput)
        return Reflect.set(editor, name, value)
      const isByReader = mayBeOneFunction(before.site, before.site && callSite(set))
      return Reflect.set(editor, name, new Edited(value, before.value, isByReader))
    }
    return new Proxy(editor, {
      get,
      set,
      // A spread asks for each descriptor before it reads the value.
      getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(editor, (copied = name)),
    })
  }

  protected override patched(row: Record<string | symbol, unknown>, fields: AnyRow): AnyRow {
    if (this.table.converting !== undefined && !this.takesOutput) row[patchedWith] = fields
    return row
  }

  #converts(name: string | symbol): boolean {
    return typeof name === 'string' && schemasAt([this.table.records.schema], name).length > 0
  }

  #tracked(row: AnyRow | undefined): AnyRow | undefined {
    return row && this.#provenance.tracker.trackRow(row, this.table.records.schema)
  }

  #allTracked(rows: Iterable<AnyRow>): Iterable<AnyRow> {
    return { [Symbol.iterator]: () => this.#eachTracked(rows) }
  }

  *#eachTracked(rows: Iterable<AnyRow>): Generator<AnyRow, void, undefined> {
    for (const row of rows) yield this.#tracked(row) as AnyRow
  }
}

function isNumeric(value: unknown): boolean {
  return typeof value === 'number' || typeof value === 'bigint'
}
