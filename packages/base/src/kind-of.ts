/** The type of a value, for a message. */
export function kindOf(value: unknown): string {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'an array'
  if (typeof value === 'number' || typeof value === 'bigint' || typeof value === 'boolean') return `${value}`
  if (typeof value !== 'object') return value === undefined ? 'undefined' : `a ${typeof value}`
  if (Symbol.iterator in value && 'next' in value) return 'an iterator'
  const { name } = (value.constructor ?? Object) as { name?: unknown }
  return typeof name === 'string' && name !== 'Object' && name !== '' ? name : 'an object'
}
