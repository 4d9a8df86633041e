import type { LogDatabase } from '../database.ts'
import { isPlainWrapper } from './watch-writes.ts'

/** What abstract-level and classic-level have besides the calls of a {@link LogDatabase}. */
export interface Level extends LogDatabase {
  readonly parent?: Level | null
  readonly prefix?: unknown
  readonly hooks?: { readonly prewrite?: { readonly noop?: boolean } }
  readonly location?: unknown
  readonly status?: unknown
  on?(event: 'closed', listener: () => void): unknown
  listenerCount?(event: 'write'): number
}

/**
 * Whether a batch goes from `database` to `root` and its disk without running the caller's code. A hook, a listener or a wrapper
 * must get each log's batch separately, because it may reject or delay just that one.
 */
export function isUnobserved(database: Level, root: Level): boolean {
  const { status, hooks, parent } = database
  if (status !== 'open' || hooks?.prewrite?.noop !== true || database.listenerCount?.('write') !== 0)
    return false
  // abstract-level defines both methods, and an implementation overrides only `_batch`.
  if (!isOriginal(database, 'batch', 1) || !isOriginal(database, '_batch', 2)) return false
  return database === root || (parent !== undefined && parent !== null && isUnobserved(parent, root))
}

/** Whether exactly `definitions` classes of `object` define the method, and neither a property of the caller nor a proxy replaces it. */
function isOriginal(object: object, method: string, definitions: number): boolean {
  const owners: object[] = []
  for (let each = Reflect.getPrototypeOf(object); each !== null; each = Reflect.getPrototypeOf(each))
    if (Object.hasOwn(each, method)) owners.push(each)
  if (owners.length !== definitions) return false
  const current = Reflect.get(object, method) as object
  return current === Reflect.get(owners[0]!, method) || isPlainWrapper(current)
}
