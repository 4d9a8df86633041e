import { isInstance } from '@quorate/base/internal'
import { isPlainObject } from '../../schema/codecs/plain-value.ts'

/** A copy of a value, and what tells it from other values in JSON. */
export type Copy = readonly [value: unknown, identity: unknown]

/** Notes which fields of a value are read. */
interface Watch {
  /** Stands for the value. It has getters, because `structuredClone` refuses a proxy. */
  readonly watched: unknown
  /** What has been read. The identity of an object is a list of its fields, each with its own identity. */
  readonly read: () => Copy
}

/** @param path - of `given`, for the error at a field that the copy lacks */
export function watch(given: unknown, path: string): Watch {
  if (!isPlainObject(given)) return { watched: given, read: () => copyOf(given) }
  const own = { ...given }
  const all = Object.keys(own)
  const watched = { ...own }
  const fields = new Map<string, Watch>()
  for (const field of all)
    Object.defineProperty(watched, field, {
      get() {
        if (!fields.has(field)) fields.set(field, watch(own[field], `${path}.${field}`))
        return fields.get(field)!.watched
      },
      set(value: unknown) {
        own[field] = value
        fields.delete(field)
      },
    })
  const get = (copy: object, field: string | symbol): unknown => {
    if (field in copy || !all.includes(field as string)) return Reflect.get(copy, field)
    throw new TypeError(`evolve has read ${path}.${String(field)}, which the entity's tags do not read`)
  }
  const read = (): Copy => {
    const copies = Array.from(fields, ([field, inner]) => [field, inner.read()] as const)
    const copy = Object.fromEntries(copies.map(([field, [value]]) => [field, value]))
    return [new Proxy(Object.freeze(copy), { get }), copies.map(([field, [, identity]]) => [field, identity])]
  }
  return { watched, read }
}

/** An instance of a class is passed on as it is, and only its tags tell it from another. */
function copyOf(given: unknown): Copy {
  if (typeof given === 'bigint') return [given, `${given}n`]
  if (isInstance(given, Date)) return [new Date(given), given.getTime()]
  const isPlain = isPlainObject(given)
  if (!isPlain && !Array.isArray(given)) return [given, typeof given === 'object' ? null : given]
  const fields = Object.entries(given).map(([field, item]) => [field, copyOf(item)] as const)
  const copy = isPlain
    ? Object.fromEntries(fields.map(([field, [value]]) => [field, value]))
    : fields.map(([, [value]]) => value)
  return [Object.freeze(copy), fields.map(([field, [, identity]]) => [field, identity])]
}

/** A copy that later changes of `given` do not reach. Fields that `tags` does not read may have cycles. */
export function snapshotOf(given: unknown, copies: Map<unknown, object> = new Map()): unknown {
  if (isInstance(given, Date)) return new Date(given)
  if (!isPlainObject(given) && !Array.isArray(given)) return given
  if (copies.has(given)) return copies.get(given)
  const copy = Array.isArray(given) ? [...given] : { ...given }
  copies.set(given, copy)
  for (const [field, item] of Object.entries(copy)) Reflect.set(copy, field, snapshotOf(item, copies))
  return copy
}
