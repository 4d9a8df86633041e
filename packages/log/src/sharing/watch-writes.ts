/**
 * abstract-level tells only a write's caller of its failure. So this module wraps the methods that it documents for implementers,
 * through which the writes of a database and of all its sublevels reach LevelDB. A wrapper changes no argument and no result.
 */

/** What abstract-level has for its implementers. */
interface Watched {
  readonly hooks?: object
  _chainedBatch?(): { readonly db: Watched; close(): Promise<void> }
}

type Method = (this: object, ...given: unknown[]) => unknown
type OnWrite = (writing: Promise<unknown>) => void

/** Our wrappers that call a method of the database's class, and none of the caller's code. */
const plainWrappers = new WeakSet<object>()
/** By the `hooks` of a database, which a proxy passes on. */
const watchers = new WeakMap<object, OnWrite>()
const watchedBatchClasses = new WeakSet<object>()

/** Calls `onWrite` whenever a write to `root` starts. Call it once, while `root` is open. It ignores what is not an abstract-level database. */
export function watchWrites(root: Watched, onWrite: OnWrite): void {
  if (root.hooks === undefined || root['_chainedBatch'] === undefined) return
  for (const name of ['_put', '_del', '_batch', '_clear']) wrap(root, name, () => onWrite)
  watchers.set(root.hooks, onWrite)

  // A chained batch that already exists can be reached only through its class.
  const batch = root['_chainedBatch']()
  const prototype = Reflect.getPrototypeOf(batch)!
  void batch.close()
  if (watchedBatchClasses.has(prototype)) return
  watchedBatchClasses.add(prototype)
  wrap(prototype, '_write', (each) => watchers.get((each as typeof batch).db.hooks!))
}

/** Whether `method` only reports the calls of a class's own method. */
export function isPlainWrapper(method: object): boolean {
  return plainWrappers.has(method)
}

function wrap(object: object, name: string, watcherOf: (receiver: object) => OnWrite | undefined): void {
  const own = Object.hasOwn(object, name) ? (Reflect.get(object, name) as Method) : undefined
  const prototype = Reflect.getPrototypeOf(object) as Record<string, Method>
  const value: Method = function (...given) {
    // The caller may patch the class later.
    const result = (own ?? prototype[name]!).apply(this, given)
    watcherOf(this)?.(Promise.resolve(result))
    return result
  }
  if (own === undefined) plainWrappers.add(value)
  Object.defineProperty(object, name, { value, configurable: true, writable: true })
}
