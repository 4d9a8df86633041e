import type { TlsCredentials } from '@quorate/transport-tcp'
import { generate } from 'selfsigned'

/** A certificate that is its own authority, for both sides. */
export async function makeCredentials(): Promise<TlsCredentials> {
  const { cert, private: key } = await generate([{ name: 'commonName', value: 'benchmark' }], {
    keyType: 'ec',
    algorithm: 'sha256',
    extensions: [{ name: 'subjectAltName', altNames: [{ type: 7, ip: '127.0.0.1' }] }],
  })
  return { certificate: cert, key, authorities: cert }
}
