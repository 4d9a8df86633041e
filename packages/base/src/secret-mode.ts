import { propertyOf } from './thrown-text.ts'

/** The key of the {@link SecretMode} of `tcp()`. It is no part of the `Transport` port, which others implement. */
export const secretMode: unique symbol = Symbol.for('quorate.secretMode')

/** What the option `secret`, or else QUORATE_SECRET, says about a transport. */
export interface SecretMode {
  /** It has `none` among its entries: any client that reaches a listener may use it. */
  readonly trustsNetwork: boolean
  /** The program has passed the option, so the variable has no effect. */
  readonly isExplicit: boolean
  /** Its listeners admit only the holders of a secret. */
  readonly requiresSecret: boolean
}

/** Undefined for every transport but `tcp()`. */
export function secretModeOf(transport: object | undefined): SecretMode | undefined {
  return transport && (Reflect.get(transport, secretMode) as SecretMode | undefined)
}

const mismatches = new WeakSet<object>()

/** Marks the error of a connection whose sides have different secrets, or of which one has neither a secret nor TLS. */
export function asSecretMismatch<Failure extends Error>(error: Failure): Failure {
  mismatches.add(error)
  return error
}

/** That error, if it is `error` or its cause. Unlike a refused certificate, it is a mistake of configuration that no retry cures. */
export function secretMismatchOf(error: unknown): Error | undefined {
  return [error, propertyOf(error, 'cause')].find((each): each is Error => mismatches.has(each as object))
}
