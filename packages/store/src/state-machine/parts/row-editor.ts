import { hasMarks } from '../../schema/definition/marked.ts'
import type { AnyRow } from '../image/row-indexes.ts'

/** What an editor must know of its row. */
export interface EditedRow {
  /** The newest row. @throws STORE_ROW_MISSING */
  current(): AnyRow
  /** Whether the field can be assigned. */
  has(field: string): boolean
  /** Calls `settle` before anything else is read or written. */
  postpone(settle: () => void): void
  write(row: AnyRow, assigned: ReadonlySet<string>): void
}

/** Shows the newest row, and takes assignments: those that come without anything between them are written as one row. */
export function editorOf(row: EditedRow): object {
  let draft: Record<string | symbol, unknown> | undefined
  let assigned = new Set<string>()
  const current = (): object => draft ?? row.current()
  const settle = (): void => {
    const written = draft as AnyRow
    draft = undefined
    row.write(written, assigned)
  }
  current()
  return new Proxy(
    {},
    {
      get(_, name) {
        // What `asInput` wraps has its stored value only once it is written.
        const isMarked = draft !== undefined && assigned.has(name as string) && hasMarks(draft[name])
        return Reflect.get(isMarked ? row.current() : current(), name)
      },
      set(_, name, value) {
        if (typeof name !== 'string' || !row.has(name))
          throw new TypeError(`'${String(name)}' is not a field that can be assigned`)
        if (draft === undefined) {
          draft = { ...row.current() }
          assigned = new Set()
          row.postpone(settle)
        }
        draft[name] = value
        assigned.add(name)
        return true
      },
      deleteProperty() {
        throw new TypeError('assign undefined to leave out a field')
      },
      has: (_, name) => Reflect.has(current(), name),
      ownKeys: () => Reflect.ownKeys(current()),
      getOwnPropertyDescriptor(_, name) {
        const descriptor = Reflect.getOwnPropertyDescriptor(current(), name)
        // A proxy may not report a property that its target lacks as non-configurable.
        return descriptor && { ...descriptor, configurable: true, writable: true }
      },
    },
  )
}
