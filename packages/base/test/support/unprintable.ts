import { inspect } from 'node:util'

function refuse(): never {
  throw new Error('not printable')
}

function revokedProxy(): object {
  const { proxy, revoke } = Proxy.revocable({}, {})
  revoke()
  return proxy
}

const throwing = { get: refuse }

/** Values that a user's code can throw, and for which `String`, a template, a property or `instanceof` throws in turn. */
export const unprintable: Readonly<Record<string, unknown>> = {
  'an object without a prototype': Object.create(null),
  'an error whose message is a symbol': Object.assign(new Error(), { message: Symbol('why') }),
  'an error whose message has no prototype': Object.assign(new Error(), { message: Object.create(null) }),
  'an error whose getters throw': Object.defineProperties(new Error(), {
    stack: throwing,
    message: throwing,
    name: throwing,
    code: throwing,
    cause: throwing,
  }),
  'an object whose conversions throw': { toString: refuse, [inspect.custom]: refuse },
  'a revoked proxy': revokedProxy(),
}
