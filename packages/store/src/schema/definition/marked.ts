/* oxlint-disable typescript/no-unnecessary-type-parameters -- `Expected` is inferred from the place of the call */
import { isInstance } from '@quorate/base/internal'
import { maxDepth } from '../bytes/byte-reader.ts'

/** A value of which the program has said whether it is input or output. */
export class Marked {
  readonly value: unknown
  readonly kind: 'stored' | 'input'

  constructor(value: unknown, kind: Marked['kind']) {
    this.value = value
    this.kind = kind
  }

  /** Its type hides the wrapper, so `asInput(1) + 1` compiles. It must not become the text `[object Object]1`. */
  [Symbol.toPrimitive](): never {
    throw new TypeError('the result of asInput() or asStored() can only be written or passed to a command')
  }
}

/**
 * Says that `value`, in the input of a command, is an output already, so that no transform runs on it. The rules that follow the
 * transform still apply. It wraps a field that has a transform, a part of such a field, or the whole input.
 *
 *     await store.execute.put({ id, price: asStored(item.price) })
 *
 * The result has the type that its place expects.
 */
export function asStored<T, Expected = T>(value: T): Expected {
  return new Marked(value, 'stored') as Expected
}

/**
 * Says that `value`, in a write to a part with `writes: 'output'` or in a call of another command, is input, so that the transforms
 * run on it. It wraps a field that has a transform, a part of such a field, or the whole row or input.
 *
 *     tx.items.patch(id, { price: asInput(9.99) })
 *
 * The result has the type that its place expects. An event's `changes` cannot use it.
 */
export function asInput<T, Expected = T>(value: T): Expected {
  return new Marked(value, 'input') as Expected
}

/** Whether a value is or contains a {@link Marked}. */
export function hasMarks(value: unknown, path?: object[]): boolean {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return false
  if (value instanceof Marked) return true
  path ??= []
  // The codec refuses a value that is too deep or holds itself.
  if (path.length > 2 * maxDepth || path.includes(value)) return false
  const isCollection = !Array.isArray(value) && (isInstance(value, Set) || isInstance(value, Map))
  path.push(value)
  for (const item of isCollection ? value : Object.values(value)) if (hasMarks(item, path)) return true
  path.pop()
  return false
}
