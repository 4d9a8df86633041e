/**
 * Decides which keys of an entity share a state. A key is often the whole input of a command, so keys with equal tags share one,
 * unless they differ in a field that `evolve` has read.
 *
 * The first read of a field renames every key of the entity. A state under a current name has therefore never depended on any other
 * field, and one that has is not found again. For this to hold, a reader must pass its own key to `evolve`, and must look its state up
 * again after a wait.
 */
import { inspect } from 'node:util'
import { isPlainObject } from '@quorate/base/internal'
import { unstorableIn } from '../../schema/codecs/storable.ts'
import { type Copy, type Fields, snapshotOf, watchKey } from './key-reads.ts'

/** `evolve` may compute the name of a field, and each new one loads every state again. With more, all fields count. */
const maxFields = 16

/** `inspect` does not go through the traps of a proxy, but calls this method of its target with the proxy. */
const inspectable = {
  [inspect.custom](this: object): object {
    return { ...this }
  },
}

/** The fields of its keys that the `evolve` functions of one entity have read. */
export class UsedFields {
  /** Grows with each change; 0 until the first read. */
  version = 0
  /** Undefined if all count. */
  #fields: Set<string> | undefined = new Set()

  has(field: string): boolean {
    return this.#fields?.has(field) ?? true
  }

  add(field: string): void {
    if (this.has(field)) return
    if (this.#fields!.add(field).size > maxFields) this.#fields = undefined
    this.version += 1
  }

  addAll(): void {
    if (this.#fields !== undefined) this.version += 1
    this.#fields = undefined
  }
}

/** One key of an entity. */
export class EntityKey {
  readonly tags: readonly string[]
  readonly #tagsOf: (key: unknown) => readonly string[]
  readonly #used: UsedFields
  #given: unknown
  /** What `tagsOf` reads of the key. For an object, it is not found out until `evolve` reads a key. */
  #copy: Copy | undefined
  #value: unknown
  #named: { readonly name: string; readonly version: number } | undefined

  /** @throws what `tagsOf` throws */
  constructor(given: unknown, tagsOf: (key: unknown) => readonly string[], used: UsedFields) {
    this.#given = given
    this.#tagsOf = tagsOf
    this.#used = used
    const watching = isPlainObject(given) && used.version === 0 ? undefined : watchKey(given)
    this.tags = [...tagsOf(watching === undefined ? given : watching.watched)]
    this.#copy = watching?.read()
  }

  /** False for an instance of a class. Nothing shows what is read of it, so no state may be cached under its name. */
  get isCacheable(): boolean {
    const given = this.#given
    return typeof given !== 'object' || isPlainObject(given) || Array.isArray(given) || !unstorableIn(given)
  }

  /** Equal for keys that share a state. */
  get name(): string {
    const { version } = this.#used
    if (this.#named?.version !== version) this.#named = { name: this.#nameIn(version), version }
    return this.#named.name
  }

  /** What `evolve` gets: a frozen copy of the fields that `tagsOf` reads. */
  get value(): unknown {
    if (isPlainObject(this.#given)) return (this.#value ??= this.#reportingObject())
    return Array.isArray(this.#given) ? (this.#value ??= this.#reportingArray()) : this.#read()[0]
  }

  /** Call this before a wait, during which the caller may change the object that it has passed. */
  detach(): void {
    if (this.#copy === undefined) this.#given = snapshotOf(this.#given)
  }

  #nameIn(version: number): string {
    const isArray = Array.isArray(this.#given)
    // Nothing shows whether a function has read a string, a number or a date.
    if (!isArray && !isPlainObject(this.#given)) return JSON.stringify([this.tags, this.#read()[1]])
    const fields = version === 0 ? [] : Object.values(this.#read()[1] as Fields)[0]!
    const length = isArray ? (this.#read()[0] as unknown[]).length : null
    return JSON.stringify([this.tags, version, length, fields.filter(([field]) => this.#used.has(field))])
  }

  #read(): Copy {
    if (this.#copy !== undefined) return this.#copy
    const { watched, read } = watchKey(this.#given)
    this.#tagsOf(watched)
    return (this.#copy = read())
  }

  #reportingArray(): unknown {
    const items = this.#read()[0] as readonly unknown[]
    const array = [...items]
    for (const [index, item] of items.entries())
      Object.defineProperty(array, index, {
        get: () => (this.#used.add(String(index)), assertVisible({ [index]: item }), item),
      })
    return Object.freeze(array)
  }

  #reportingObject(): unknown {
    const target = Object.create(inspectable) as object
    /** Notes a read of one field, or of all. A frozen proxy must agree with its target, so the latter fills that. */
    const use = (field?: string | symbol): object => {
      if (typeof field === 'string') this.#used.add(field)
      else this.#used.addAll()
      const copy = this.#read()[0] as object
      assertVisible(
        field === undefined ? copy : { [field]: Object.hasOwn(copy, field) && Reflect.get(copy, field) },
      )
      if (field === undefined && Object.isExtensible(target))
        Object.freeze(Object.assign(Object.setPrototypeOf(target, Object.prototype) as object, copy))
      return field === undefined ? target : copy
    }
    return new Proxy(target, {
      get: (_, field) => Reflect.get(use(field), field),
      has: (_, field) => Reflect.has(use(field), field),
      getPrototypeOf: () => Object.prototype,
      ownKeys: () => Reflect.ownKeys(use()),
      getOwnPropertyDescriptor: (_, field) => Reflect.getOwnPropertyDescriptor(use(), field),
      isExtensible: () => Reflect.isExtensible(use()),
      preventExtensions: () => Reflect.preventExtensions(use()),
      defineProperty: (_, field, descriptor) => Reflect.defineProperty(use(), field, descriptor),
      deleteProperty: () => false,
      set: () => false,
      setPrototypeOf: () => false,
    })
  }
}

/** @throws TypeError if the name of a key cannot tell one of these fields from another value */
function assertVisible(fields: object): void {
  const error = unstorableIn(fields)
  if (error === undefined) return
  const remedy = 'keys that differ in it would share a state, so convert it to plain data'
  throw new TypeError(`evolve has read key.${error.path.join('.')}: ${error.message}; ${remedy}`)
}
