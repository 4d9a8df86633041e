import { generate } from 'selfsigned'

/** Who gets a certificate, and for how long. */
interface Holder {
  readonly name: string
  /** Attributes of the subject, in the certificate's order. @default O=Example, then CN with `name` */
  readonly subject?: Readonly<Record<string, string>>
  /** @default yesterday */
  readonly from?: Date
  /** @default tomorrow */
  readonly until?: Date
  /** Host names that it is for. @default `name` followed by `.example` */
  readonly hosts?: readonly string[]
  /** IP addresses that it is for. @default 127.0.0.1 */
  readonly addresses?: readonly string[]
}

type KeyPair = Readonly<Record<'privateKey' | 'publicKey', string>>
type Usage = 'serverAuth' | 'clientAuth' | 'codeSigning'

/** Signs certificates. */
export interface Authority {
  /** Its own certificate. */
  readonly certificate: string
  readonly keyPair: KeyPair
  /**
   * An intermediate authority that this one has signed, which expires after `days`.
   *
   * @param keyPair - of a renewed or cross-signed one
   * @param usages - its extended key usage. Without them, it has no limit
   */
  delegate(name: string, days: number, keyPair?: KeyPair, usages?: readonly Usage[]): Promise<Authority>
  /** A certificate for `holder` with its key, and this authority as the one that is believed. */
  issue(holder: Holder): Promise<Record<'certificate' | 'key' | 'authorities', string>>
}

const dayMs = 24 * 60 * 60 * 1_000

function inDays(days: number): Date {
  return new Date(Date.now() + days * dayMs)
}

/** Makes an authority of its own, which expires after `days`. */
export function makeAuthority(name = 'Test authority', days = 10): Promise<Authority> {
  return signedBy(undefined, name, days)
}

async function signedBy(
  ca: { key: string; cert: string } | undefined,
  name: string,
  days: number,
  keyPair?: KeyPair,
  usages?: readonly Usage[],
): Promise<Authority> {
  const limit = usages && Object.fromEntries(usages.map((usage) => [usage, true]))
  const own = await generate([{ name: 'commonName', value: name }], {
    keyType: 'ec',
    algorithm: 'sha256',
    notBeforeDate: inDays(-10),
    notAfterDate: inDays(days),
    ...(ca && { ca }),
    ...(keyPair && { keyPair }),
    extensions: [
      { name: 'basicConstraints', cA: true, critical: true },
      { name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true },
      ...(limit ? [{ name: 'extKeyUsage', ...limit } as const] : []),
    ],
  })
  return {
    certificate: own.cert,
    keyPair: { privateKey: own.private, publicKey: own.public },
    delegate: (...intermediate) => signedBy({ key: own.private, cert: own.cert }, ...intermediate),
    async issue({
      name: holder,
      from = inDays(-1),
      until = inDays(1),
      hosts = [`${holder}.example`],
      addresses = ['127.0.0.1'],
      subject = { O: 'Example', CN: holder },
    }) {
      const issued = await generate(
        Object.entries(subject).map(([shortName, value]) => ({ shortName, value })),
        {
          keyType: 'ec',
          algorithm: 'sha256',
          notBeforeDate: from,
          notAfterDate: until,
          ca: { key: own.private, cert: own.cert },
          extensions: [
            { name: 'basicConstraints', cA: false },
            { name: 'extKeyUsage', serverAuth: true, clientAuth: true },
            {
              name: 'subjectAltName',
              altNames: [
                ...hosts.map((value) => ({ type: 2, value }) as const),
                ...addresses.map((ip) => ({ type: 7, ip }) as const),
              ],
            },
          ],
        },
      )
      return { certificate: issued.cert, key: issued.private, authorities: own.cert }
    },
  }
}
