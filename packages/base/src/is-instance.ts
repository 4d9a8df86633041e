/**
 * `instanceof` for built-in classes such as `Error`, `Promise` and `Date` that also accepts instances from another realm.
 * Jest runs modules in a realm of their own, but Node.js creates its errors and results in the main one.
 *
 * @internal
 */
export function isInstance<Instance>(
  value: unknown,
  type: (abstract new (...args: never[]) => Instance) & { readonly name: string },
): value is Instance {
  try {
    if (value instanceof type) return true
    return (
      typeof value === 'object' && value !== null && !(value instanceof Object) && inherits(value, type.name)
    )
  } catch {
    // A revoked proxy has no prototype to ask for.
    return false
  }
}

function inherits(value: object, className: string): boolean {
  const prototype = Object.getPrototypeOf(value) as {
    readonly constructor?: { readonly name?: unknown }
  } | null
  return prototype !== null && (prototype.constructor?.name === className || inherits(prototype, className))
}
