import { inspect } from 'node:util'
import { errorText, isInstance } from '@quorate/base/internal'
import { immutableDate, immutableMap, immutableSet } from '../../schema/bytes/immutable.ts'

/** Each sealed object, with the instances of classes that it is or contains. */
const known = new WeakMap<object, Instances>()

/** Freezing does not reach the private fields of an instance. */
export interface Instances {
  /** The name of one's class, if there is any. */
  readonly name: string | undefined
  /** Those that have getters, which show a change. */
  readonly watched: readonly object[]
  /** Whether there is a function outside of them. */
  readonly hasFunction: boolean
}

const none: Instances = { name: undefined, watched: [], hasFunction: false }
const builtIn: ReadonlySet<unknown> = new Set([undefined, 'Object', 'Array', 'Map', 'Set', 'Date'])
const getters = new WeakMap<object, readonly PropertyKey[]>()

/** Makes `value` deeply read-only, so that no reader can change a cached state. It visits each object once. @throws TypeError */
export function sealed<T>(value: T): T {
  if (typeof value !== 'object' || value === null || known.has(value)) return value
  if (ArrayBuffer.isView(value) || isInstance(value, ArrayBuffer))
    throw new TypeError(
      "an entity's state cannot have bytes, which cannot be frozen; use a string or an array",
    )
  known.set(value, none)
  try {
    return frozen(value)
  } catch (error) {
    known.delete(value)
    throw error
  }
}

/** @param state - is sealed */
export function instancesIn(state: unknown): Instances {
  return typeof state === 'function' ? { ...none, hasFunction: true } : (known.get(state as object) ?? none)
}

/** What the getters of `instance` return now, as text. */
export function appearanceOf(instance: object): string {
  const values = gettersOf(Object.getPrototypeOf(instance) as object).map((name) => {
    try {
      return Reflect.get(instance, name) as unknown
    } catch (error) {
      return errorText(error)
    }
  })
  return inspect(values, { depth: 8, maxArrayLength: null, maxStringLength: null })
}

function frozen<T extends object>(value: T): T {
  if (isInstance(value, Date)) return immutableDate(value)
  const prototype = Object.getPrototypeOf(value) as object | null
  const isCollection = isInstance(value, Map) || isInstance(value, Set)
  let name =
    isCollection || builtIn.has(prototype?.constructor?.name) ? undefined : prototype!.constructor.name
  const watched = new Set<object>(name !== undefined && gettersOf(prototype).length > 0 ? [value] : [])
  const isPlain = name === undefined
  let hasFunction = false
  const seal = (item: unknown): void => {
    if (typeof item !== 'object' && typeof item !== 'function') return
    const inner = instancesIn(sealed(item))
    name ??= inner.name
    hasFunction ||= isPlain && inner.hasFunction
    for (const each of inner.watched) watched.add(each)
  }
  if (isCollection) value.forEach((item: unknown, key: unknown) => [seal(item), seal(key)])
  else for (const item of Array.isArray(value) ? value : Object.values(value)) seal(item)
  if (name !== undefined || hasFunction) known.set(value, { name, watched: [...watched], hasFunction })
  if (isInstance(value, Map)) return immutableMap(value)
  return isInstance(value, Set) ? immutableSet(value) : Object.freeze(value)
}

function gettersOf(prototype: object | null): readonly PropertyKey[] {
  if (prototype === null || builtIn.has(prototype.constructor?.name)) return []
  return getters.getOrInsertComputed(prototype, () => {
    const own = Reflect.ownKeys(prototype).filter(
      (key) => Reflect.getOwnPropertyDescriptor(prototype, key)!.get,
    )
    return [...own, ...gettersOf(Object.getPrototypeOf(prototype) as object | null)]
  })
}
