/**
 * Turns shared secrets into the credentials of ordinary mutual TLS 1.3: every holder derives the same authority, and issues itself a
 * certificate. Releases interoperate only while the labels, the curve and the names stay the same; see docs/formats/secret.md.
 */
import { createECDH, createPrivateKey, hkdfSync, type KeyObject } from 'node:crypto'
import type { TlsCredentials } from '../tls/credentials.ts'
import { authorityCertificate, holderCertificate } from './certificate.ts'

/** What the holder of one secret presents. */
export interface Holder {
  /** A client asks for this name, so that a listener with several secrets presents the certificate that the client trusts. */
  readonly serverName: string
  readonly credentials: Required<Omit<TlsCredentials, 'passphrase'>>
}

/** No host has this name (RFC 6761). */
const domain = 'quorate.invalid'

/** The holder of `secret`, which trusts only its own authority. */
export function holderOf(secret: string): Holder {
  const bytesFor = (use: string, length: number): Buffer =>
    Buffer.from(hkdfSync('sha256', Buffer.from(secret, 'hex'), '', `quorate secret 1 ${use}`, length))
  const authority = { name: bytesFor('name', 8).toString('hex'), key: keyOf(bytesFor('authority', 32)) }
  const holder = { name: 'quorate', key: keyOf(bytesFor('holder', 32)) }
  return {
    serverName: `${authority.name}.${domain}`,
    credentials: {
      authorities: authorityCertificate(authority),
      certificate: holderCertificate(holder, `*.${domain}`, authority),
      key: holder.key.export({ type: 'pkcs8', format: 'pem' }),
    },
  }
}

function keyOf(scalar: Buffer): KeyObject {
  // Without its first bit, the number is below the order of the curve.
  scalar[0]! &= 0x7f
  const curve = createECDH('prime256v1')
  curve.setPrivateKey(scalar)
  const point = curve.getPublicKey()
  const key = {
    kty: 'EC',
    crv: 'P-256',
    d: scalar.toString('base64url'),
    x: point.toString('base64url', 1, 33),
    y: point.toString('base64url', 33),
  }
  return createPrivateKey({ format: 'jwk', key })
}
