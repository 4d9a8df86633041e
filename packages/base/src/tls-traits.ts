import type { X509Certificate } from 'node:crypto'

/** The key of the {@link TlsTraits} of `tcp({ tls })`. They are no part of the `Transport` port, which others implement. */
export const tlsTraits: unique symbol = Symbol.for('quorate.tlsTraits')

/** Which clients the listeners of a transport admit. */
export interface TlsTraits {
  readonly requiresCertificate: boolean
  /** Whether the first certificate of `chain` is from the current authorities. A handshake must have verified it and its key. */
  trusts(chain: readonly X509Certificate[]): boolean
}

/** Undefined for every transport but `tcp({ tls })`. */
export function tlsTraitsOf(transport: object | undefined): TlsTraits | undefined {
  return transport && (Reflect.get(transport, tlsTraits) as TlsTraits | undefined)
}
