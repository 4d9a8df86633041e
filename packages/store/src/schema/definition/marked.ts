/** A value of which the command has said whether it is converted already. */
export class Marked {
  readonly value: unknown
  /** `edited`: it was assigned to a field of `edit()` after the field was read. */
  readonly kind: 'stored' | 'input' | 'edited'

  constructor(value: unknown, kind: Marked['kind']) {
    this.value = value
    this.kind = kind
  }
}

/**
 * Tells a command's write that `value` is in its stored form, so that no transform runs on it. The rules that follow the
 * transform still apply. Use it only as the value of a field that has a transform.
 *
 *     tx.items.patch(id, { price: asStored(item.price + 1) })
 */
export function asStored<T>(value: T): T {
  return new Marked(value, 'stored') as T
}

/**
 * Tells a command's write that `value` is input, so that the field's transforms run on it. Use it only as the value of a field
 * that has a transform.
 *
 *     tx.items.patch(id, { price: asInput(item.price / 100 + 1) })
 */
export function asInput<T>(value: T): T {
  return new Marked(value, 'input') as T
}
