/*
 * msgpackr converts what MessagePack has no type for: a Map to an object, a URL to a string, a function to undefined. Its only hook
 * for that, `addExtension`, would affect every other user of msgpackr in the process. So the sender walks a value before it packs it.
 */
import { isInstance, isPlainObject, kindOf } from '@quorate/base/internal'
import { MAX_DEPTH } from './message-pack-guard.ts'

const minBigInt = -(2n ** 63n)
const maxBigInt = 2n ** 64n - 1n

/** A value that would not arrive as it was sent. The walk adds the path on its way back, so that valid data pays nothing for it. */
class Fault {
  readonly problem: string
  path = ''

  constructor(problem: string) {
    this.problem = problem
  }

  inside(step: string | number): this {
    this.path = (typeof step === 'number' ? `[${step}]` : `.${step}`) + this.path
    return this
  }
}

/**
 * Checks that an element of an envelope is plain data.
 *
 * @param name - the start of the path in the error's message
 * @returns what to pack: `value`, or a copy if it holds bytes of another realm
 * @throws TypeError with the path and the kind of the first value that would arrive as something else
 */
export function plainData(value: unknown, name: string): unknown {
  const sent = visit(value, 1)
  if (sent instanceof Fault) throw new TypeError(`${name}${sent.path}: ${sent.problem}`)
  return sent
}

/** The fields of an error's details that {@link plainData} accepts. */
export function plainFields(details: unknown): Record<string, unknown> {
  const fields: Record<string, unknown> = {}
  if (typeof details !== 'object' || details === null || Symbol.iterator in details) return fields
  // A getter has no `value`, and is left out because it may throw.
  for (const [name, field] of Object.entries(Object.getOwnPropertyDescriptors(details))) {
    if (field.enumerable && 'value' in field && !(visit({ [name]: field.value }, 1) instanceof Fault))
      fields[name] = field.value
  }
  return fields
}

/**
 * @param depth - the number of containers around `value`, including the envelope
 * @returns what to pack, or a Fault
 */
function visit(value: unknown, depth: number): unknown {
  if (depth > MAX_DEPTH) return new Fault(`it is nested deeper than ${MAX_DEPTH} levels, or contains itself`)
  if (typeof value !== 'object' || value === null) return visitPrimitive(value)
  if (Array.isArray(value)) return visitArray(value, depth)
  if (value instanceof Uint8Array) return value
  if (isPlainObject(value)) return visitObject(value, depth)
  // msgpackr would write the bytes of another realm as an object with a field for each.
  if (isInstance(value, Uint8Array)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
  const kind = kindOf(value)
  return notPlain(kind === 'an object' ? 'an object that inherits from another' : kind)
}

function visitPrimitive(value: unknown): unknown {
  if (typeof value === 'function' || typeof value === 'symbol') return notPlain(kindOf(value))
  if (typeof value === 'bigint' && (value < minBigInt || value > maxBigInt))
    return new Fault('a bigint of more than 64 bits cannot be sent')
  return value
}

function visitArray(array: readonly unknown[], depth: number): unknown {
  // In every realm, `Array.prototype` is an array, and the prototype of a subclass is not.
  if (array.constructor !== Array && !Array.isArray(Object.getPrototypeOf(array) ?? []))
    return notPlain('a subclass of Array')
  let copy: unknown[] | undefined
  for (let index = 0; index < array.length; index++) {
    const item = array[index]
    if (isSimple(item) && depth < MAX_DEPTH) continue
    const sent =
      item === undefined && !(index in array) ? notPlain('a hole in an array') : visit(item, depth + 1)
    if (sent === item) continue
    if (sent instanceof Fault) return sent.inside(index)
    copy ??= [...array]
    copy[index] = sent
  }
  return copy ?? array
}

function visitObject(object: Readonly<Record<string, unknown>>, depth: number): unknown {
  // Such as the result of a table's `range`. It would arrive as `{}`.
  if (Symbol.iterator in object) return notPlain('an iterable object')
  let copy: Record<string, unknown> | undefined
  for (const name in object) {
    // msgpackr's decoder renames it.
    if (name === '__proto__') return new Fault(`'__proto__' is not allowed as a property name`)
    const item = object[name]
    if ((isSimple(item) && depth < MAX_DEPTH) || !Object.hasOwn(object, name)) continue
    const sent = visit(item, depth + 1)
    if (sent === item) continue
    if (sent instanceof Fault) return sent.inside(name)
    copy ??= { ...object }
    copy[name] = sent
  }
  return copy ?? object
}

/** Most values are of these types. Skipping them without a call of `visit` keeps the walk cheap. */
function isSimple(value: unknown): boolean {
  return typeof value === 'number' || typeof value === 'string' || typeof value === 'boolean'
}

function notPlain(kind: string): Fault {
  return new Fault(`${kind} cannot be sent; convert it to plain data`)
}
