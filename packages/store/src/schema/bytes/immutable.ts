/**
 * `Object.freeze` does not stop the methods of a Date, a Set or a Map. These functions hide the mutating methods behind
 * properties that are not enumerable. A subclass would be cheaper, but `deepStrictEqual` would tell it from an ordinary value.
 */
function blocking(kind: string, methods: readonly string[]): <T extends object>(value: T) => T {
  const refuse = (): never => {
    throw new TypeError(`a stored ${kind} is read-only; copy it with new ${kind}(value), and write the copy`)
  }
  // One shared accessor lives in the hidden class, and takes no memory in each value.
  const descriptor = { get: () => refuse }
  return (value) => {
    for (const method of methods) Reflect.defineProperty(value, method, descriptor)
    return Object.freeze(value)
  }
}

const dateSetters = Object.getOwnPropertyNames(Date.prototype).filter((name) => name.startsWith('set'))

export const immutableDate = blocking('Date', dateSetters)
export const immutableSet = blocking('Set', ['add', 'delete', 'clear'])
export const immutableMap = blocking('Map', ['set', 'delete', 'clear', 'getOrInsert', 'getOrInsertComputed'])
